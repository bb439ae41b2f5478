// Package server emulates WhatsApp's server. It holds the accounts, linked devices, offline queues, groups, calls,
// connections and active faults, and routes stanzas between devices and phones. Start reading at ServeSocket in
// serve.go and receive in receive.go.
//
// Pairing, messaging and queries share one package because nearly every stanza touches several kinds of state. Routing
// a message, for example, reads the sender's device, the group, the device lists and the faults. Server.mu guards all
// of it, and methods whose names end in Locked require it. The mutex is never held during I/O, and only leaf locks are
// acquired under it.
package server

import (
	"context"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/media"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/socket"
	"session-manager/bench/emulator/stanza"
)

type (
	node  = stanza.Node
	attrs = stanza.Attrs
)

// Server is an emulated WhatsApp server. It is safe for concurrent use.
type Server struct {
	options  Options
	log      *slog.Logger
	identity *socket.Identity
	referee  *referee.Referee
	media    *media.Hosts

	ctx    context.Context // canceled by Close
	cancel context.CancelFunc

	spawnMu sync.RWMutex   // guards stopped; a leaf lock
	stopped bool           // Go starts no more goroutines
	wg      sync.WaitGroup // all goroutines of the server and the phones

	mu       sync.Mutex // guards the fields below
	closed   bool
	accounts map[string]*account // by phone number
	lids     map[string]*account // by LID user
	forms    map[string]*account // by alternative national form of the number
	groups   map[string]*group   // by group user
	orders   map[string]order    // by ID
	hiding   bool                // at least one account hides its phone number
	calls    []*call             // oldest first
	refs     map[string]*pairing // by QR reference
	codes    map[string]*pairing // pairing code requests by phone number
	conns    map[*conn]struct{}
	faults   fault.Set
	channels channelState
	versions Versions
	sequence uint64 // counter for generated IDs
}

// New returns a server that reports to the given referee.
func New(options Options, ref *referee.Referee) (*Server, error) {
	options = options.withDefaults()
	id, err := socket.NewIdentity(options.RootKeySeed, time.Now())
	if err != nil {
		return nil, fmt.Errorf("server identity: %w", err)
	}
	s := &Server{
		options:  options,
		log:      options.Log,
		identity: id,
		referee:  ref,
		accounts: make(map[string]*account),
		lids:     make(map[string]*account),
		forms:    make(map[string]*account),
		groups:   make(map[string]*group),
		orders:   make(map[string]order),
		refs:     make(map[string]*pairing),
		codes:    make(map[string]*pairing),
		conns:    make(map[*conn]struct{}),
		versions: Versions{Current: ClientRevision, LinksFrom: linksFrom},
	}
	s.media = media.New(media.Config{Now: options.Now, Referee: ref, Fault: s.mediaFault, Dir: options.MediaDir})
	s.ctx, s.cancel = context.WithCancel(context.Background())
	return s, nil
}

// RootKey returns the public key that clients must trust (whatsmeow.WACertPubKey).
func (s *Server) RootKey() [32]byte { return s.identity.RootKey() }

// Now returns the time on the server's clock.
func (s *Server) Now() time.Time { return s.options.Now() }

// Close closes all connections and waits for all goroutines.
func (s *Server) Close() {
	s.mu.Lock()
	s.closed = true
	open := make([]*conn, 0, len(s.conns))
	for c := range s.conns {
		open = append(open, c)
	}
	s.faults.Remove(func(*fault.Active) bool { return true })
	s.mu.Unlock()
	s.cancel()
	s.spawnMu.Lock()
	s.stopped = true
	s.spawnMu.Unlock()
	for _, c := range open {
		s.hangUp(c)
	}
	s.wg.Wait()
}

// Go runs f in a goroutine that Close waits for. Once the server is closed it does nothing and returns false.
func (s *Server) Go(f func()) bool {
	s.spawnMu.RLock()
	defer s.spawnMu.RUnlock()
	if s.stopped {
		return false
	}
	s.wg.Go(f)
	return true
}

// Sleep waits for d. It returns false if the server is closed first.
func (s *Server) Sleep(d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-s.ctx.Done():
		return false
	}
}

// nextIDLocked returns a stanza ID that is unique within this server.
func (s *Server) nextIDLocked(prefix string) string {
	s.sequence++
	return fmt.Sprintf("%s-%d", prefix, s.sequence)
}
