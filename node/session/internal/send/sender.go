package send

import (
	"context"
	"sync/atomic"
	"time"

	waBinary "go.mau.fi/whatsmeow/binary"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/session/internal/botpause"
	"session-manager/node/session/internal/chatlimit"
	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/keyed"
	"session-manager/node/session/internal/media"
	"session-manager/node/session/internal/newchat"
	"session-manager/node/session/internal/optout"
	"session-manager/node/session/internal/resolve"
)

// Config holds the dependencies of a Sender.
type Config struct {
	Store      Store
	Keyed      *keyed.Requests
	Ratchets   RatchetStore
	Messages   MessageStore
	Reads      ReadStore
	Fence      FailureReporter
	Storage    StorageLimit
	Recipients *resolve.Recipients
	Rosters    *resolve.Rosters
	Timers     *resolve.Timers
	Subjects   *resolve.Subjects
	Limits     *chatlimit.Tracker
	NewChats   *newchat.Gate
	OptOuts    *optout.List
	BotPauses  *botpause.List
	Media      *media.Service
	MinPause   time.Duration // the node's minimum pause between two messages of an account; 0 for none
}

// Sender sends the messages of one account. It is safe for concurrent use.
type Sender struct {
	conn       *conn.Conn
	store      Store
	keyed      *keyed.Requests
	ratchets   RatchetStore
	reads      ReadStore
	fence      FailureReporter
	storage    StorageLimit
	recipients *resolve.Recipients
	rosters    *resolve.Rosters
	timers     *resolve.Timers
	subjects   *resolve.Subjects
	limits     *chatlimit.Tracker
	newChats   *newchat.Gate
	optOuts    *optout.List
	botPauses  *botpause.List
	media      *media.Service
	builder    builder
	minPause   time.Duration

	lock            chan struct{}               // the send lock; capacity 1, held by the message that is being sent
	pendingName     atomic.Pointer[pendingName] // nil unless sends wait for the name of a newly linked device
	staleLIDMessage atomic.Value                // a message ID; see inspectAck
	pacer           pacer
	indicators      indicators
}

// New returns the Sender of an account.
func New(c *conn.Conn, cfg Config) *Sender {
	s := &Sender{
		conn: c, store: cfg.Store, ratchets: cfg.Ratchets, fence: cfg.Fence, recipients: cfg.Recipients, rosters: cfg.Rosters,
		timers: cfg.Timers, limits: cfg.Limits, newChats: cfg.NewChats, optOuts: cfg.OptOuts, media: cfg.Media, minPause: cfg.MinPause,
		storage: cfg.Storage, reads: cfg.Reads, subjects: cfg.Subjects, keyed: cfg.Keyed, botPauses: cfg.BotPauses, lock: make(chan struct{}, 1),
	}
	s.builder = builder{
		conn: c, store: cfg.Messages, recipients: cfg.Recipients, rosters: cfg.Rosters, media: cfg.Media, sends: cfg.Store,
	}
	return s
}

// Build returns the WhatsApp message for a request to a resolved recipient, without sending it. It uploads the request's file, if any.
func (s *Sender) Build(ctx context.Context, client *whatsmeow.Client, to types.JID, m *account.Message) (*waE2E.Message, error) {
	return s.builder.build(ctx, client, to, m)
}

// InspectStanza records what an incoming stanza means for sends. It doesn't block.
func (s *Sender) InspectStanza(n *waBinary.Node) {
	s.inspectForName(n)
	s.inspectAck(n)
}
