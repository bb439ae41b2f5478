package takeover

import (
	"context"
	"slices"
	"time"

	"session-manager/node/ownership"
	"session-manager/node/store/fence"
)

// Fences is the part of the store that manages fences.
type Fences interface {
	Raise(ctx context.Context, c ownership.Cliente, t ownership.Token, ended []string) (former fence.Fence, settled bool, err error)
	Settle(ctx context.Context, c ownership.Cliente, t ownership.Token, certain bool, fresh time.Duration) (bool, error)
	HasStopped(ctx context.Context, c ownership.Cliente) (bool, error)
	Swap(ctx context.Context, c ownership.Cliente, old, t ownership.Token) error
	MarkStopped(ctx context.Context, c ownership.Cliente, t ownership.Token) error
	DeleteUnpaired(ctx context.Context, c ownership.Cliente, t ownership.Token) error
	Erase(ctx context.Context, c ownership.Cliente, t ownership.Token) error
}

// Delay adds the takeover delay of rule 3c to the store's fences: after the raise, and before anything is read under
// the new fence, no former owner may still run. An owner that etcd vouched for has stopped before its lease ended. Two
// kinds of owner may run without a lease:
//   - An owner that runs on heartbeats notices the raise at its next poll. The new owner raises the fence before it
//     looks for a heartbeat, and the former owner writes its heartbeat before it checks the fence, so at least one of
//     them sees the other.
//   - An owner whose lease was revoked by a peer (rule 9) learns that at its next renewal, or stops at its own
//     deadline.
//
// A former owner that was seen to exit, or that has reported its stop, causes no wait.
type Delay struct {
	Fences
	WasRevoked func(ctx context.Context, incarnation string) (bool, error)
	Exits      interface {
		Ended() []string
		Changed() <-chan struct{}
	}
	PastIncarnations func() []string // earlier incarnations of this node, which have ended
	Process          ownership.Process
	Timing           ownership.Timing
}

// Raise raises the fence to the token and waits until no former owner can run. It calls onWait before each pause of that wait.
// It returns ownership.ErrFenced if the fence is not smaller than the token.
func (d Delay) Raise(ctx context.Context, c ownership.Cliente, t ownership.Token, onWait func()) error {
	former, settled, err := d.Fences.Raise(ctx, c, t, d.ended())
	if err != nil || settled {
		return err
	}
	raised := time.Now()
	notBefore := raised // a former owner whose lease was revoked may run until this time
	if d.wasRevoked(ctx, former.Process) {
		notBefore = raised.Add(d.Timing.RevokedTakeoverDelay())
	}
	timer := time.NewTimer(0)
	defer timer.Stop()
	<-timer.C
	for {
		changed := d.Exits.Changed()
		early := time.Now().Before(notBefore)
		certain := slices.Contains(d.ended(), former.Process.Incarnation) || !early && time.Since(raised) >= d.Timing.TakeoverDelay
		if !certain && early {
			// The store knows about stops, but not about revocations.
			certain, err = d.HasStopped(ctx, c)
		}
		if err == nil && (certain || !early) {
			var settled bool
			settled, err = d.Settle(ctx, c, t, certain, d.Timing.Vouch+d.Timing.Stop)
			if settled {
				return nil
			}
		}
		if err != nil {
			return err
		}
		onWait()
		timer.Reset(d.Timing.TakeoverCheck)
		select {
		case <-changed:
		case <-timer.C:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// ended returns the incarnations known to have ended. It includes "", which stands for no previous owner.
func (d Delay) ended() []string {
	return slices.Concat([]string{"", d.Process.Incarnation}, d.PastIncarnations(), d.Exits.Ended())
}

// wasRevoked reports whether a peer revoked the process's lease. If etcd doesn't respond, it assumes so.
func (d Delay) wasRevoked(ctx context.Context, p ownership.Process) bool {
	ctx, cancel := context.WithTimeout(ctx, d.Timing.RenewTimeout)
	defer cancel()
	revoked, err := d.WasRevoked(ctx, p.Incarnation)
	return revoked || err != nil
}
