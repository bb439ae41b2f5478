package media

import (
	"context"
	"errors"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

// uploadSlot is a request's share of the limit on concurrent uploads. The request gives it up during long waits, so that a queue of videos
// doesn't block other files.
type uploadSlot struct {
	limiter *limiter
	cliente ownership.Cliente
	free    func() // nil unless the slot is held
}

// acquire waits for the slot, unless it is already held.
func (s *uploadSlot) acquire(ctx context.Context) (err error) {
	if s.free == nil {
		if s.free, err = s.limiter.acquire(ctx, s.cliente); err != nil {
			return account.ErrMediaBusy
		}
	}
	return nil
}

// release gives up the slot, if it is held.
func (s *uploadSlot) release() {
	if s.free != nil {
		s.free()
		s.free = nil
	}
}

type slotKey struct{}

// slotOf returns the slot of a context from withUploadSlot.
func slotOf(ctx context.Context) *uploadSlot { return ctx.Value(slotKey{}).(*uploadSlot) }

// withUploadSlot waits for an upload slot and calls run. If run finds that another request is uploading the same file, withUploadSlot
// waits for that upload without a slot, and calls run again if it fails. All of this is canceled when the session stops.
func (s *Service) withUploadSlot(ctx context.Context, run func(ctx context.Context) (upload, error)) (upload, error) {
	ctx, cancel := s.conn.UntilStop(ctx)
	defer cancel()
	slot := &uploadSlot{limiter: s.shared.uploads, cliente: s.conn.Hold.Cliente()}
	defer slot.release()
	ctx = context.WithValue(ctx, slotKey{}, slot)
	for {
		if err := slot.acquire(ctx); err != nil {
			return upload{}, s.conn.OrStopped(ctx, err)
		}
		u, err := run(ctx)
		if u.pending != nil {
			slot.release()
			u, err = u.pending.wait(ctx)
		}
		switch {
		case err == nil:
			return u, nil
		case !errors.Is(err, errOtherUploadFailed):
			return upload{}, s.conn.OrStopped(ctx, err)
		}
	}
}
