package eventlog

import (
	"context"
	"math"
	"slices"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/store/database"
	"session-manager/node/store/fence"
)

// This file has the reads that precede a request to the account's phone, or that interpret its answer.

// OldestMessages returns up to limit messages of a chat, which has these addresses, oldest first. If firstID isn't empty, they start at the
// message with that ID, and there are none if the chat lacks it. The error is account.ErrIndexing while older events are being indexed.
func (r *MessageReader) OldestMessages(ctx context.Context, chat address.Chat, firstID string, limit int) ([]account.PlacedEvent, error) {
	var places []account.Place
	events, err := r.readIndexed(ctx, func(ctx context.Context) ([]account.Event, bool, error) {
		complete, err := r.store.index.CatchUp(ctx, r.guard.Hold.Cliente())
		if !complete {
			return nil, false, err
		}
		if places, err = r.oldestPlaces(ctx, chat, firstID, limit); err != nil {
			return nil, false, err
		}
		events, err := r.readableAt(ctx, places)
		return events, true, err
	})
	var list []account.PlacedEvent
	for _, place := range places {
		if i := slices.IndexFunc(events, func(e account.Event) bool { return e.Sequence == place.Sequence }); i >= 0 {
			list = append(list, account.PlacedEvent{Place: place, Payload: events[i].Payload})
		}
	}
	return list, err
}

func (r *MessageReader) oldestPlaces(ctx context.Context, chat address.Chat, firstID string, limit int) ([]account.Place, error) {
	c := r.guard.Hold.Cliente()
	var first account.Place
	if firstID != "" {
		found, err := r.store.index.MessagesWithID(ctx, c, firstID)
		i := slices.IndexFunc(found, func(m account.IndexedMessage) bool { return slices.Contains(chat, m.Chat) })
		if err != nil || i < 0 {
			return nil, err
		}
		first = found[i].Place
	}
	var places []account.Place
	for _, address := range chat {
		found, err := r.store.index.PlacesFrom(ctx, c, address, first, limit)
		if err != nil {
			return nil, err
		}
		places = append(places, found...)
	}
	slices.SortFunc(places, account.Place.Compare)
	if firstID != "" && !slices.Contains(places, first) { // the message belongs to a previous number
		return nil, nil
	}
	return places[:min(len(places), limit)], nil
}

// readableAt returns the messages at these places, except unreadable ones. A request can't refer to those, because a copy may replace them
// before the phone answers.
func (r *MessageReader) readableAt(ctx context.Context, places []account.Place) ([]account.Event, error) {
	sequences := make([]int64, len(places))
	for i, place := range places {
		sequences[i] = place.Sequence
	}
	events, err := r.eventsAt(ctx, sequences)
	return slices.DeleteFunc(events, func(e account.Event) bool { return e.Name == account.EventUndecryptable }), err
}

// maxUnreadable is how far LastMessage looks for a readable message.
const maxUnreadable = 50

// LastMessage returns the sequence number of the newest readable message of a chat, which has these addresses, or 0 if there is none.
func (r *MessageReader) LastMessage(ctx context.Context, chat address.Chat) (int64, error) {
	return fence.Read(ctx, r.guard, func(ctx context.Context) (int64, error) {
		var places []account.Place
		for _, address := range chat {
			found, err := r.store.index.PlacesBefore(ctx, r.guard.Hold.Cliente(), address, account.Place{Position: math.MaxInt64}, maxUnreadable)
			if err != nil {
				return 0, err
			}
			places = append(places, found...)
		}

		slices.SortFunc(places, account.Place.Compare)
		for _, place := range slices.Backward(places) {
			if found, err := r.readableAt(ctx, []account.Place{place}); err != nil || len(found) > 0 {
				return place.Sequence, err
			}
		}
		return 0, nil
	})
}

// EventAt returns the event with a sequence number, and whether the log has it.
func (r *MessageReader) EventAt(ctx context.Context, sequence int64) (account.Event, bool, error) {
	return r.readFirst(ctx, eventsBySequenceSQL, []int64{sequence})
}

// Placeholder returns the event that stands in for a message with this ID from one of these people, and whether there is one. It is
// either message.undecryptable or the notice of a view-once message.
func (r *MessageReader) Placeholder(ctx context.Context, id string, people ...string) (account.Event, bool, error) {
	identities := identitiesOf(database.SafeKey(id), people)
	for i := range identities {
		identities[i] = "?" + identities[i]
	}
	return r.readFirst(ctx, eventsByIdentitySQL, identities)
}

// readFirst returns the first event that a lookup by keys finds.
func (r *MessageReader) readFirst(ctx context.Context, query string, keys any) (account.Event, bool, error) {
	list, err := fence.Read(ctx, r.guard, func(ctx context.Context) ([]account.Event, error) {
		return r.store.readMessages(ctx, query, int64(r.guard.Hold.Cliente()), keys)
	})
	if err != nil || len(list) == 0 {
		return account.Event{}, false, err
	}
	return list[0], true, nil
}
