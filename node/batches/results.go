package batches

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/events/chats"
	"session-manager/node/message"
	"session-manager/node/ownership"
)

// sentEvent is the event of an item's message. An album has no event of its own, so that of its first file stands in.
type sentEvent struct {
	account.IndexedMessage
	messageID string
}

// delivery is an item whose message WhatsApp has accepted for a person.
type delivery struct {
	*Item
	addresses []string // of the person
}

// covers reports whether something that happened at a time after the delivery counts as its result.
func (d *delivery) covers(at time.Time) bool { return at.Sub(d.SentAt) <= account.AnswerWindow }

// addResults sets the Ack, SentAt, AnsweredAt, OptedOutAt and ReplacedBy of items.
func (r *Reader) addResults(ctx context.Context, c ownership.Cliente, items []Item) error {
	if err := r.addReplacements(ctx, c, items); err != nil {
		return err
	}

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

	if err := r.addEvents(ctx, c, items, ids); err != nil {
		return err
	}
	deliveries, err := r.deliveriesOf(ctx, c, items)
	if err != nil || len(deliveries) == 0 {
		return err
	}
	if err := r.addAnswers(ctx, c, deliveries); err != nil {
		return err
	}
	return r.addOptOuts(ctx, c, deliveries)
}

// addEvents sets the event and SentAt of items, whose messages have these IDs.
func (r *Reader) addEvents(ctx context.Context, c ownership.Cliente, items []Item, ids []string) error {
	if _, err := r.Log.CatchUp(ctx, c); err != nil {
		return err
	}
	sent, err := r.Log.SentMessages(ctx, c, ids)
	if err != nil {
		return err
	}

	var firstFiles map[string]string
	if missing := slices.DeleteFunc(slices.Clone(ids), func(id string) bool { return sent[id].Sequence > 0 }); len(missing) > 0 {
		if firstFiles, err = r.Log.FirstAlbumItems(ctx, c, missing); err != nil {
			return err
		}
		files, err := r.Log.SentMessages(ctx, c, slices.Collect(maps.Values(firstFiles)))
		if err != nil {
			return err
		}
		maps.Copy(sent, files)
	}

	for i := range items {
		item := &items[i]
		if item.Ack < account.AckServer {
			continue
		}

		// An item finishes at the end of its turn, or after a failover, so a quick answer can precede that time. It serves only for a
		// message that has expired.
		item.SentAt = item.FinishedAt
		id := cmp.Or(firstFiles[item.MessageID], item.MessageID)
		if m, ok := sent[id]; ok {
			item.event = &sentEvent{IndexedMessage: m, messageID: id}
			item.SentAt = time.UnixMicro(m.Position)
		}
	}
	return nil
}

// deliveriesOf returns the deliveries among items.
func (r *Reader) deliveriesOf(ctx context.Context, c ownership.Cliente, items []Item) ([]delivery, error) {
	var deliveries []delivery
	var names []address.Chat
	for i := range items {
		item := &items[i]
		if item.SentAt.IsZero() || address.IsGroup(item.Chat) {
			continue
		}
		if jids := r.chatNames(item); len(jids) > 0 {
			deliveries = append(deliveries, delivery{Item: item})
			names = append(names, jids)
		}
	}

	addresses, err := chats.Reader{Log: r.Log}.AddressesOfEach(ctx, c, names)
	for i := range addresses {
		deliveries[i].addresses = addresses[i]
	}
	return deliveries, err
}

// maxAnswers is how many messages of a chat are read as possible answers.
const maxAnswers = 6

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
		// If the message's event was pruned, its receipts and answers may be gone too.
		d.mayFollowUp = d.State == account.OutboxSent && d.event != nil

		for _, chat := range d.addresses {
			if lastIncoming[chat] <= d.SentAt.UnixMicro() {
				continue
			}
			d.mayFollowUp = false

			events, err := r.Log.IncomingAfter(ctx, c, chat, d.SentAt.UnixMicro(), maxAnswers)
			if err != nil {
				return err
			}
			d.noteAnswers(events, set.Rules.OptOutKeywords)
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

// noteAnswers records those of the recipient's messages that came in time, and aren't opt-out keywords.
func (d *delivery) noteAnswers(events []account.Event, optOut account.Keywords) {
	for _, e := range events {
		m := message.Parse(e)
		at, err := time.Parse(time.RFC3339, m.At)
		if err != nil || !d.covers(at) || slices.ContainsFunc(m.Answers(), optOut.Match) {
			continue
		}

		d.answers = append(d.answers, e.Sequence)
		if d.AnsweredAt.IsZero() || at.Before(d.AnsweredAt) {
			d.AnsweredAt = at
		}
	}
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
		at := entries[i].CreatedAt
		d.mayFollowUp = d.mayFollowUp && at.IsZero()
		if at.After(d.SentAt) && d.covers(at) {
			d.OptedOutAt = at
		}
	}
	return nil
}
