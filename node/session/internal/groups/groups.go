package groups

import (
	"context"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/fair"
	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/contacts"
	"session-manager/node/session/internal/groupchat"
	"session-manager/node/session/internal/media"
	"session-manager/node/session/internal/resolve"
	"session-manager/node/session/internal/send"
)

// Store stores the group requests that callers may retry under a key.
type Store interface {
	// StoredSend returns the send that is stored under a key, and whether there is one.
	StoredSend(ctx context.Context, key string) (account.Send, bool, error)
	// PutRequest stores a request that isn't a message as a send, before it goes to WhatsApp. It keeps an existing send
	// with the same key.
	PutRequest(ctx context.Context, s account.Send) error
	// PutResult stores the result of such a request in place of Send.MessageID. MarkAcked then marks the request as
	// complete.
	PutResult(ctx context.Context, key, result string) error
	// MarkAcked queues the acknowledgement of a stored send.
	MarkAcked(key string, at time.Time)
}

// Config holds the dependencies of a Service.
type Config struct {
	Store      Store
	Recipients *resolve.Recipients
	Rosters    *resolve.Rosters
	Timers     *resolve.Timers
	Subjects   *resolve.Subjects
	Media      *media.Service
	Contacts   *contacts.Service // caches the pictures of groups
	Sender     *send.Sender      // sends invitations
	Lists      *fair.Pool        // MaxConcurrentLists slots, shared by all accounts of a node
}

// Service runs one account's commands about groups. It is safe for concurrent use.
type Service struct {
	conn       *conn.Conn
	store      Store
	recipients *resolve.Recipients
	rosters    *resolve.Rosters
	timers     *resolve.Timers
	subjects   *resolve.Subjects
	media      *media.Service
	contacts   *contacts.Service
	sender     *send.Sender

	lister    *groupchat.Lister
	keyedLock chan struct{} // capacity 1: held by the keyed request that is in flight
}

// New returns the Service of an account.
func New(c *conn.Conn, cfg Config) *Service {
	s := &Service{
		conn: c, store: cfg.Store, recipients: cfg.Recipients, rosters: cfg.Rosters, timers: cfg.Timers, media: cfg.Media,
		subjects: cfg.Subjects, contacts: cfg.Contacts, sender: cfg.Sender, keyedLock: make(chan struct{}, 1),
	}
	s.lister = groupchat.NewLister(s, cfg.Lists)
	return s
}

// InvalidateList makes the next list of groups query WhatsApp again. Callers that are paging through the last list continue with it.
func (s *Service) InvalidateList() { s.lister.Changed() }

// Reset discards the list of groups and WhatsApp's backoff. Call it when another account is linked, and when the session ends.
func (s *Service) Reset() { s.lister.Reset() }
