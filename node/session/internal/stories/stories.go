// Package stories posts and deletes an account's statuses, and reports their views.
//
// A status reaches only people whom the caller has named. Four things ensure that:
//   - audience.go decides which of them get it;
//   - conn.WithAudience makes whatsmeow use that list, and stops the status if the phone's allow list would replace it;
//   - transmit.go gives each status its own sender key, so that the recipients of one can't decrypt another;
//   - receipts.go lets whatsmeow resend a status only to its recipients.
//
// The recipients are stored before the status is sent, so the next owner can delete it, and counts them against account.MaxStoryAudience.
// A status has no message event, so it appears in no chat.
package stories

import (
	"context"
	"time"

	"go.mau.fi/whatsmeow"

	"session-manager/node/account"
	"session-manager/node/session/internal/chatlimit"
	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/media"
	"session-manager/node/session/internal/newchat"
	"session-manager/node/session/internal/resolve"
	"session-manager/node/session/internal/send"
)

// Store stores the recipients of statuses. story is a key from storyKey, and lids are JIDs without devices.
type Store interface {
	// Story returns what is stored about a status.
	Story(ctx context.Context, story string) (account.StoredStory, error)
	// ReachedContacts returns when a status last reached each contact after since, oldest first. It omits the contacts in except.
	ReachedContacts(ctx context.Context, since time.Time, except []string) ([]time.Time, error)
	// SavedContacts returns those of the JIDs that have a name in a device's address book.
	SavedContacts(ctx context.Context, device string, jids []string) ([]string, error)
	// PutStory adds recipients to a status.
	PutStory(ctx context.Context, story string, lids []string, at time.Time) error
	// DiscardStory undoes PutStory for a status that reached nobody.
	DiscardStory(ctx context.Context, story string) error
	// MarkStoryDeleted sets StoredStory.Deleted. The recipients still count.
	MarkStoryDeleted(ctx context.Context, story string) error
}

// EventStore stores the events that report views.
type EventStore interface {
	// Put stores an event that doesn't belong to a message, unless one with the same name, time and payload is stored.
	Put(ctx context.Context, event string, at time.Time, payload []byte) error
}

// Config holds the dependencies of a Service.
type Config struct {
	Store      Store
	Events     EventStore
	Ratchets   send.RatchetStore
	Fence      send.FailureReporter
	Sender     *send.Sender
	Recipients *resolve.Recipients
	Limits     *chatlimit.Tracker
	NewChats   *newchat.Gate
	Media      *media.Service
}

// Service handles the statuses of one account. It has no state of its own, so a session creates one for each use. It is safe for concurrent
// use.
type Service struct {
	conn *conn.Conn
	cfg  Config
}

// New returns the Service of an account.
func New(c *conn.Conn, cfg Config) *Service { return &Service{conn: c, cfg: cfg} }

// storyKey returns the key under which a status is stored. It includes the author, because the account may be linked to another number
// later, which can't delete the status.
func storyKey(client *whatsmeow.Client, id string) string {
	return client.Store.GetLID().User + "/" + id
}
