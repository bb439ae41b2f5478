package media

import (
	"context"
	"errors"
	"io"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/fair"
	"session-manager/node/media/convert"
	"session-manager/node/media/inspect"
)

// slot is a request's place in a pool, which it may give up and acquire again.
type slot struct {
	pool *fair.Pool
	free func() // nil unless the slot is held
}

// acquire waits for the slot, unless it is already held.
func (s *slot) acquire(ctx context.Context) (err error) {
	if s.free == nil {
		s.free, err = acquire(ctx, s.pool)
	}
	return err
}

// release gives up the slot, if it is held.
func (s *slot) release() {
	if s.free != nil {
		s.free()
		s.free = nil
	}
}

// slots are what a request holds while it sends a file. The request gives them up during long waits, so that a queue of videos doesn't
// block other files.
type slots struct{ fetch, upload slot }

func (s *slots) release() {
	s.upload.release()
	s.fetch.release()
}

type slotsKey struct{}

// slotsOf returns the slots of a context from withSlots.
func slotsOf(ctx context.Context) *slots { return ctx.Value(slotsKey{}).(*slots) }

// withSlots calls run, which acquires the slots that it needs, and releases them afterwards. If run finds that another request is uploading
// the same file, withSlots waits for that upload without a slot, and calls run again if it fails. All of this is canceled when the session
// stops.
func (s *Service) withSlots(ctx context.Context, run func(ctx context.Context) (upload, error)) (upload, error) {
	ctx, cancel := s.conn.UntilStop(withAccount(ctx, s.conn.Hold.Cliente()))
	defer cancel()
	held := &slots{fetch: slot{pool: s.shared.fetches}, upload: slot{pool: s.shared.uploads}}
	defer held.release()
	ctx = context.WithValue(ctx, slotsKey{}, held)
	for {
		u, err := run(ctx)
		if u.pending != nil {
			held.release()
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

// withUploadSlot is like withSlots, but waits for an upload slot before each call of run.
func (s *Service) withUploadSlot(ctx context.Context, run func(ctx context.Context) (upload, error)) (upload, error) {
	return s.withSlots(ctx, func(ctx context.Context) (upload, error) {
		if err := slotsOf(ctx).upload.acquire(ctx); err != nil {
			return upload{}, err
		}
		return run(ctx)
	})
}

// withFile is like withUploadSlot, and passes run a file that has its content, along with the options to inspect it. A file with a URL is
// fetched before the upload slot is acquired, so that a slow server delays no uploads. If f.AutoType is set, withFile updates f.Type.
func (s *Service) withFile(
	ctx context.Context, f *account.File, caption string, run func(context.Context, *account.File, inspect.Options) (upload, error),
) (upload, error) {
	return s.withSlots(ctx, func(ctx context.Context) (upload, error) {
		file, opts := *f, inspectOptions(f)
		if f.URL != "" {
			if err := slotsOf(ctx).fetch.acquire(ctx); err != nil {
				return upload{}, err
			}
			local, err := s.shared.fetch(ctx, f.URL)
			if failed, ok := errors.AsType[*account.FetchError](err); ok && failed.NotFound && time.Now().Before(f.ExpectedBy) {
				failed.Permanent = false
			}
			if err != nil {
				return upload{}, err
			}
			defer local.Close()
			file.Content, file.Size, file.SHA256 = local, local.Size(), local.sum
			opts.SourceName, opts.SourceType = local.name, local.mimetype
		}
		if err := slotsOf(ctx).upload.acquire(ctx); err != nil {
			return upload{}, err
		}

		if f.AutoType {
			programs := s.shared.converter.Programs.For(convert.ModeOf(f.Convert))
			chosen, err := programs.ChooseType(ctx, io.NewSectionReader(file.Content, 0, file.Size), caption != "")
			if err != nil {
				return upload{}, fileError(err)
			}
			opts.Type = chosen
			f.Type = string(chosen)
		}
		return run(ctx, &file, opts)
	})
}
