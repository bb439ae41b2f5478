package batches

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/events/chats"
	"session-manager/node/ownership"
	"session-manager/node/payload"
)

// delivery is an item whose message WhatsApp has accepted for a person.
type delivery struct {
	*Item
	at        time.Time
	addresses []string // of the person
}

// covers reports whether something that happened at a time after the delivery counts as its result.
func (d *delivery) covers(at time.Time) bool { return at.Sub(d.at) <= account.AnswerWindow }

// addResults sets the Ack, AnsweredAt and OptedOutAt of items.
func (r *Reader) addResults(ctx context.Context, c ownership.Cliente, items []Item) error {
	var ids []string
	for i := range items {
		if id := items[i].MessageID; id != "" {
			ids = append(ids, id)
		}
	}
	if len(ids) == 0 {
		return nil
	}

	acks, err := r.Log.Acks(ctx, c, ids)
	if err != nil {
		return err
	}
	for i := range items {
		item := &items[i]
		item.Ack = acks[item.MessageID]
		if item.State == account.OutboxSent { // the receipt may have been lost in a crash, or have expired
			item.Ack = max(item.Ack, account.AckServer)
		}
	}

	deliveries, err := r.deliveriesOf(ctx, c, items, ids)
	if err != nil || len(deliveries) == 0 {
		return err
	}
	if err := r.addAnswers(ctx, c, deliveries); err != nil {
		return err
	}
	return r.addOptOuts(ctx, c, deliveries)
}

// deliveriesOf returns the deliveries among items, whose messages have these IDs.
func (r *Reader) deliveriesOf(ctx context.Context, c ownership.Cliente, items []Item, ids []string) ([]delivery, error) {
	if _, err := r.Log.CatchUp(ctx, c); err != nil {
		return nil, err
	}
	sent, err := r.Log.SentMessages(ctx, c, ids)
	if err != nil {
		return nil, err
	}

	var deliveries []delivery
	var names []address.Chat
	for i := range items {
		item := &items[i]
		if item.Ack < account.AckServer || address.IsGroup(item.Chat) {
			continue
		}

		// An item finishes at the end of its turn, or after a failover, so a quick answer can precede that time. It serves only for an
		// album, which has no event of its own, and for a message that has expired.
		if m, ok := sent[item.MessageID]; ok {
			deliveries = append(deliveries, delivery{Item: item, at: time.UnixMicro(m.Position)})
			names = append(names, []string{m.Chat})
		} else if jids, err := r.ParseChat(item.To); err == nil && item.State.IsFinal() {
			deliveries = append(deliveries, delivery{Item: item, at: item.FinishedAt})
			names = append(names, jids)
		}
	}

	addresses, err := chats.Reader{Log: r.Log}.AddressesOfEach(ctx, c, names)
	for i := range addresses {
		deliveries[i].addresses = addresses[i]
	}
	return deliveries, err
}

// maxKeywords is how many opt-out keywords in a row are passed in the search for an answer.
const maxKeywords = 5

func (r *Reader) addAnswers(ctx context.Context, c ownership.Cliente, deliveries []delivery) error {
	var all []string
	for _, d := range deliveries {
		all = append(all, d.addresses...)
	}
	lastIncoming, err := r.lastIncoming(ctx, c, all)
	if err != nil {
		return err
	}
	set, err := r.Settings.Settings(ctx, c)
	if err != nil {
		return err
	}

	for _, d := range deliveries {
		for _, chat := range d.addresses {
			if lastIncoming[chat] <= d.at.UnixMicro() {
				continue
			}
			payloads, err := r.Log.IncomingAfter(ctx, c, chat, d.at.UnixMicro(), maxKeywords+1)
			if err != nil {
				return err
			}

			at := firstAnswer(payloads, set.Rules.OptOutKeywords)
			if !at.IsZero() && d.covers(at) && (d.AnsweredAt.IsZero() || at.Before(d.AnsweredAt)) {
				d.AnsweredAt = at
			}
		}
	}
	return nil
}

// lastIncoming returns the position of the last incoming message of each chat that has one.
func (r *Reader) lastIncoming(ctx context.Context, c ownership.Cliente, addresses []string) (map[string]int64, error) {
	rows, err := r.Log.ChatsAt(ctx, c, addresses)
	positions := make(map[string]int64, len(rows))
	for _, row := range rows {
		if row.LastIncoming > 0 {
			positions[row.Chat] = row.LastIncoming
		}
	}
	return positions, err
}

// firstAnswer returns when the first message that isn't an opt-out keyword was written, or the zero time.
func firstAnswer(payloads [][]byte, optOut account.Keywords) time.Time {
	for _, text := range payloads {
		var m payload.Message
		if json.Unmarshal(text, &m) == nil && !slices.ContainsFunc(m.Answers(), optOut.Match) {
			at, _ := time.Parse(time.RFC3339, m.At)
			return at
		}
	}
	return time.Time{}
}

func (r *Reader) addOptOuts(ctx context.Context, c ownership.Cliente, deliveries []delivery) error {
	addresses := make([]address.Chat, len(deliveries))
	for i, d := range deliveries {
		addresses[i] = d.addresses
	}
	entries, err := r.OptOuts.Entries(ctx, c, addresses)
	if err != nil {
		return err
	}

	for i, d := range deliveries {
		if at := entries[i].CreatedAt; at.After(d.at) && d.covers(at) {
			d.OptedOutAt = at
		}
	}
	return nil
}
