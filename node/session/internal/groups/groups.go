package groups

import (
	"session-manager/node/lib/fair"
	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/contacts"
	"session-manager/node/session/internal/groupchat"
	"session-manager/node/session/internal/keyed"
	"session-manager/node/session/internal/media"
	"session-manager/node/session/internal/resolve"
	"session-manager/node/session/internal/send"
)

// Config holds the dependencies of a Service.
type Config struct {
	Keyed      *keyed.Requests
	Recipients *resolve.Recipients
	Rosters    *resolve.Rosters
	Timers     *resolve.Timers
	Subjects   *resolve.Subjects
	Media      *media.Service
	Contacts   *contacts.Service // caches the pictures of groups
	Sender     *send.Sender      // applies the sending rules, and sends invitations
	Outbox     Outbox
	Lists      *fair.Pool // MaxConcurrentLists slots, shared by all accounts of a node
}

// Service runs one account's commands about groups. It is safe for concurrent use.
type Service struct {
	conn       *conn.Conn
	keyed      *keyed.Requests
	recipients *resolve.Recipients
	rosters    *resolve.Rosters
	timers     *resolve.Timers
	subjects   *resolve.Subjects
	media      *media.Service
	contacts   *contacts.Service
	sender     *send.Sender
	outbox     Outbox

	lister *groupchat.Lister
}

// New returns the Service of an account.
func New(c *conn.Conn, cfg Config) *Service {
	s := &Service{
		conn: c, keyed: cfg.Keyed, recipients: cfg.Recipients, rosters: cfg.Rosters, timers: cfg.Timers, media: cfg.Media,
		subjects: cfg.Subjects, contacts: cfg.Contacts, sender: cfg.Sender, outbox: cfg.Outbox,
	}
	s.lister = groupchat.NewLister(s, cfg.Lists)
	return s
}

// InvalidateList makes the next list of groups query WhatsApp again. Callers that are paging through the last list continue with it.
func (s *Service) InvalidateList() { s.lister.Changed() }

// Reset discards the list of groups and WhatsApp's backoff. Call it when another account is linked, and when the session ends.
func (s *Service) Reset() { s.lister.Reset() }
