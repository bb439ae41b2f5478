package chats

import (
	"cmp"
	"context"
	"slices"
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/ownership"
)

// answerDepth is how many of the latest messages under each of a chat's addresses are searched for a person's answer.
const answerDepth = 50

// Unanswered returns those of a chat's incoming events after which no person has written in it for the account. events must not be empty.
func (r Reader) Unanswered(ctx context.Context, c ownership.Cliente, chat address.Chat, events []account.Event) ([]account.Event, error) {
	candidates, err := r.possibleAnswers(ctx, c, chat, events)
	if err != nil || len(candidates) == 0 {
		return events, err
	}
	messages, err := r.readEvents(ctx, c, candidates)

	events = slices.Clone(events)
	for _, m := range messages {
		if m.IsByPerson() && !m.IsRejected() {
			m.Entry.At, _ = time.Parse(time.RFC3339, m.At) // EventsAt leaves it out
			events = slices.DeleteFunc(events, func(e account.Event) bool { return compareWritten(e, m.Entry) < 0 })
		}
	}
	return events, err
}

// possibleAnswers returns the sequence numbers of a chat's other messages that may have been written after one of the events.
func (r Reader) possibleAnswers(ctx context.Context, c ownership.Cliente, chat address.Chat, events []account.Event) ([]int64, error) {
	addresses, err := r.Addresses(ctx, c, chat)
	if err != nil {
		return nil, err
	}
	since := slices.MinFunc(events, compareWritten).At.UnixMicro()

	var sequences []int64
	for _, jid := range addresses {
		places, err := r.Log.PlacesBefore(ctx, c, jid, afterAll, answerDepth)
		if err != nil {
			return nil, err
		}
		for _, p := range places {
			if p.Position >= since && !slices.ContainsFunc(events, func(e account.Event) bool { return e.Sequence == p.Sequence }) {
				sequences = append(sequences, p.Sequence)
			}
		}
	}
	return sequences, nil
}

// compareWritten orders events by when they were written. WhatsApp's times are whole seconds, so the log's order breaks ties.
func compareWritten(a, b account.Event) int {
	return cmp.Or(cmp.Compare(a.At.Unix(), b.At.Unix()), cmp.Compare(a.Sequence, b.Sequence))
}
