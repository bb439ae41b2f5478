package send

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	waBinary "go.mau.fi/whatsmeow/binary"

	"session-manager/node/session/internal/conn"
)

// A newly linked device is READY before it knows the account's name: the phone first sends a key, and then the settings that hold
// the name. Recipients would see "-" as the sender of a message in between, so sends wait until the name has been announced.
//
// The phone can write to the device only after the device has uploaded its prekeys. So the name is on its way if this session makes
// that first upload, or has seen a message from the phone. Otherwise the phone has already had its chance, and sends don't wait.

// nameWait is how long after the login sends wait for the name. Later ones go without it: the phone may be offline, or have no name.
const nameWait = 15 * time.Second

// pendingName is the state of a newly linked device whose name has not been announced yet.
type pendingName struct {
	announced chan struct{} // closed by finish
	finish    func()
	expected  atomic.Bool
}

// ExpectName makes sends wait for the name of a newly linked device.
func (s *Sender) ExpectName() {
	p := &pendingName{announced: make(chan struct{})}
	p.finish = sync.OnceFunc(func() { close(p.announced) })
	s.pendingName.Store(p)
}

// inspectForName records whether an incoming stanza shows that an expected name is on its way.
func (s *Sender) inspectForName(n *waBinary.Node) {
	if p := s.pendingName.Load(); p != nil && (reportsNoPreKeys(n) || n.Tag == "message" && n.Attrs["category"] == "peer") {
		p.expected.Store(true)
	}
}

// reportsNoPreKeys reports whether a stanza says that WhatsApp has none of the device's prekeys. whatsmeow asks during each login.
func reportsNoPreKeys(n *waBinary.Node) bool {
	count, ok := n.GetOptionalChildByTag("count")
	return ok && n.Tag == "iq" && count.Attrs["value"] == "0"
}

// NameAnnounced releases the sends that wait for the name.
func (s *Sender) NameAnnounced() {
	if p := s.pendingName.Swap(nil); p != nil {
		p.finish()
	}
}

// awaitName waits until the name of a newly linked device has been announced, or is overdue. It returns early if the send would
// otherwise run out of time.
func (s *Sender) awaitName(ctx context.Context) {
	p := s.pendingName.Load()
	if p == nil {
		return
	}
	if !p.expected.Load() {
		s.pendingName.CompareAndSwap(p, nil)
		return
	}
	if deadline, ok := ctx.Deadline(); ok {
		var cancel context.CancelFunc
		ctx, cancel = context.WithDeadline(ctx, deadline.Add(-2*conn.MinAttempt-conn.ResponseTime)) // other sends may be waiting, too
		defer cancel()
	}
	select {
	case <-time.After(time.Until(s.conn.Current().ConnectedAt.Add(nameWait))):
		s.pendingName.CompareAndSwap(p, nil) // sends after later logins don't wait again
	case <-p.announced:
	case <-ctx.Done():
	case <-s.conn.Context().Done():
	}
}
