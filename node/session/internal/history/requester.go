package history

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/ownership"
	"session-manager/node/session/internal/addr"
	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/keyed"
	"session-manager/node/session/internal/resolve"
	"session-manager/node/session/internal/send"
)

// LogStore reads the stored messages that a request to the phone refers to. A chat is given as its JIDs.
type LogStore interface {
	// OldestMessages returns up to limit messages of a chat, oldest first. If firstID isn't empty, they start at the message with that ID,
	// and there are none if the chat lacks it. It fails with ErrIndexing while older events are being indexed.
	OldestMessages(ctx context.Context, chat address.Chat, firstID string, limit int) ([]account.PlacedEvent, error)
	// LastMessage returns the sequence number of a chat's newest message, or 0 if there is none.
	LastMessage(ctx context.Context, chat address.Chat) (int64, error)
	// EventAt returns the event with a sequence number, and whether there is one.
	EventAt(ctx context.Context, sequence int64) (account.Event, bool, error)
	// Placeholder returns the event that stands in for an unreadable or view-once message from one of these people, and whether there is
	// one.
	Placeholder(ctx context.Context, id string, people ...string) (account.Event, bool, error)
}

// RequesterConfig holds the dependencies of a Requester.
type RequesterConfig struct {
	Log        LogStore
	Records    keyed.Store
	Storage    StorageLimit
	Keyed      *keyed.Requests
	Recipients *resolve.Recipients
	Sender     *send.Sender
}

// Requester asks one account's phone for older messages, and for copies of unreadable ones. All of its state is in the store. It is safe
// for concurrent use.
type Requester struct {
	conn       *conn.Conn
	log        LogStore
	records    records
	storage    StorageLimit
	keyed      *keyed.Requests
	recipients *resolve.Recipients
	sender     *send.Sender
}

// NewRequester returns the Requester of an account.
func NewRequester(c *conn.Conn, cfg RequesterConfig) *Requester {
	return &Requester{
		conn: c, log: cfg.Log, records: records{cfg.Records}, storage: cfg.Storage, keyed: cfg.Keyed, recipients: cfg.Recipients,
		sender: cfg.Sender,
	}
}

// addresses returns the JIDs under which the event log may have a chat or a person that a caller has named.
func (r *Requester) addresses(ctx context.Context, name string) ([]string, error) {
	jid, err := addr.ParseRecipient(name)
	if err != nil || jid.Server == types.GroupServer {
		return []string{jid.String()}, err
	}
	jids, err := r.recipients.Addresses(ctx, jid)
	return addr.Strings(jids), err
}

// ask sends the message that build returns to the account's phone, under the given ID. It returns when WhatsApp's server has accepted the
// message. Unless the error is ownership.ErrUnknownOutcome or another ownership error, the phone gets nothing.
func (r *Requester) ask(ctx context.Context, id string, build func(context.Context, *whatsmeow.Client) *waE2E.Message) error {
	if err := r.sender.Lock(ctx); err != nil {
		return err
	}
	defer r.sender.Unlock()
	deadline, ok := conn.AttemptDeadline(ctx)
	if !ok {
		return account.ErrBusy
	}
	ctx, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	err := r.conn.RunQuery(ctx, func(ctx context.Context, client *whatsmeow.Client) error {
		// SendPeerMessage does the same, but chooses the ID itself. The ID must be stored before the phone can answer.
		_, err := client.SendMessage(ctx, client.Store.GetJID().ToNonAD(), build(ctx, client), whatsmeow.SendRequestExtra{Peer: true, ID: id})
		return err
	})
	switch {
	case err == nil, conn.IsOwnershipError(err), errors.Is(err, account.ErrStoreUnavailable):
		return err
	case errors.Is(err, whatsmeow.ErrNotConnected), errors.Is(err, whatsmeow.ErrNotLoggedIn):
		return fmt.Errorf("%w: %w", account.ErrNotReady, err)
	case strings.Contains(err.Error(), whatsmeow.ErrNoSession.Error()): // whatsmeow doesn't wrap this error
		return account.ErrNoPhoneSession
	case conn.MessageErrorCode(err) != 0, r.conn.Context().Err() != nil:
		return r.conn.SendError(err)
	}
	return fmt.Errorf("%w: %v", ownership.ErrUnknownOutcome, err)
}

// preferLID returns the JID of a stored message's chat or sender. For a phone number, it returns the LID that the message has or that the
// account has learned since, because phones ignore a request for history that names a person by number.
func preferLID(ctx context.Context, client *whatsmeow.Client, address string, lid *string) types.JID {
	jid, _ := types.ParseJID(address) // valid, because a JID was stored
	if jid.Server != types.DefaultUserServer {
		return jid
	}
	if lid != nil {
		jid, _ = types.ParseJID(*lid)
	}
	return addr.Convert(addr.People(ctx, client), jid, false)
}
