package history

import (
	"context"
	"errors"
	"strings"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/message"
	"session-manager/node/ownership"
	"session-manager/node/payload"
	"session-manager/node/session/internal/keyed"
)

// pageSize is how many messages a request asks for. WhatsApp Web asks for as many.
const pageSize = 50

// RequestHistory asks the phone for the messages that precede a stored one. The Importer stores the answer, if one comes. Besides the
// errors of a send, it fails with a *HistoryPendingError, ErrNoHistoryAnchor, ErrNoSuchMessage or ErrNoPhoneSession.
func (r *Requester) RequestHistory(ctx context.Context, c *account.RequestHistory) error {
	unlock, err := r.keyed.Lock(ctx, "request history") // the phone answers one request at a time
	if err != nil {
		return err
	}
	defer unlock()

	return r.keyed.Run(ctx, c.Key, c.BodyHash, func(request *keyed.Request) error {
		c.ID = request.MessageID
		earlier, _, err := r.records.get(ctx, c.ID)
		if c.Replayed = request.Duplicate && (request.Acked || !earlier.AnsweredAt.IsZero()); err != nil || c.Replayed {
			return err
		}
		return r.requestHistory(ctx, c, request)
	})
}

// requestHistory stores and sends a request. Only one call runs at a time.
func (r *Requester) requestHistory(ctx context.Context, c *account.RequestHistory, request *keyed.Request) error {
	chat, err := r.addresses(ctx, c.Chat)
	if err != nil {
		return err
	}
	// The turn comes before the anchor, which an answer that is being imported would move.
	previous, unanswered, err := r.checkTurn(ctx, c.ID)
	if err != nil {
		return err
	}
	anchor, position, err := r.findAnchor(ctx, chat, c.Before)
	if err != nil {
		return err
	}
	if err := r.checkRoom(ctx); err != nil {
		return err
	}
	last, err := r.log.LastMessage(ctx, chat)
	if err != nil {
		return err
	}
	if err := request.Put(ctx); err != nil {
		return err
	}
	if err := r.records.put(ctx, c.ID, record{Message: last, Anchor: position, SentAt: time.Now(), Unanswered: unanswered}); err != nil {
		return err
	}
	if err := r.records.setLatest(ctx, c.ID); err != nil {
		return err
	}
	err = r.ask(ctx, c.ID, func(ctx context.Context, client *whatsmeow.Client) *waE2E.Message {
		written, _ := time.Parse(time.RFC3339, anchor.At) // valid, because a time was stored
		return client.BuildHistorySyncRequest(&types.MessageInfo{
			ID: anchor.ID, Timestamp: written,
			MessageSource: types.MessageSource{Chat: preferLID(ctx, client, anchor.Chat, anchor.LID), IsFromMe: anchor.FromMe},
		}, pageSize)
	})
	if err != nil && !errors.Is(err, ownership.ErrUnknownOutcome) && ctx.Err() == nil {
		_ = r.records.setLatest(ctx, previous) // no answer will come; if this write fails, the request times out instead
	}
	return err
}

// checkTurn returns a *HistoryPendingError if the latest request still blocks the one with this ID. Otherwise it returns the ID of that
// latest request, and how many requests in a row have had no answer.
func (r *Requester) checkTurn(ctx context.Context, id string) (latestID string, unanswered int, err error) {
	if latestID, err = r.records.latest(ctx); err != nil || latestID == "" {
		return "", 0, err
	}
	latest, ok, err := r.records.get(ctx, latestID)
	switch remaining := latest.blocksFor(); {
	case !ok, !latest.AnsweredAt.IsZero():
		return latestID, 0, err
	case latestID == id: // a retry
		return latestID, latest.Unanswered, nil
	case remaining > 0:
		return "", 0, &account.HistoryPendingError{Remaining: remaining}
	}
	return latestID, latest.Unanswered + 1, nil
}

// findAnchor returns the message from which the phone should go back, and its position. That is the message with the ID before, or the
// chat's oldest one, or else the next one that the phone accepts. An anchor that is a whole page later would return nothing new.
func (r *Requester) findAnchor(ctx context.Context, chat address.Chat, before string) (*payload.Message, int64, error) {
	stored, err := r.log.OldestMessages(ctx, chat, before, pageSize)
	if err != nil {
		return nil, 0, err
	}
	if len(stored) == 0 && before != "" {
		return nil, 0, account.ErrNoSuchMessage
	}
	for _, event := range stored {
		m := message.Parse(account.Event{Payload: event.Payload})
		if m.Source != payload.SourceAPI && canAnchor(m.ID, m.FromMe) {
			return &m.Message, event.Position, nil
		}
	}
	return nil, 0, account.ErrNoHistoryAnchor
}

// canAnchor reports whether the phone answers a request that starts at a message. It doesn't if one of the account's linked devices wrote
// the message. History doesn't name the device, but the ID shows it: iPhones use "3A" and 18 more characters, and Android uses 21 or 32.
func canAnchor(id string, fromMe bool) bool {
	return !fromMe || len(id) == 20 && strings.HasPrefix(id, "3A") || len(id) == 21 || len(id) == 32
}
