package media

import (
	"context"
	"errors"
	"fmt"
	"io"

	"session-manager/node/account"
	"session-manager/node/lib/fair"
	"session-manager/node/media/convert"
	"session-manager/node/media/inspect"
	"session-manager/node/media/spool"
	"session-manager/node/session/internal/metrics"
)

// prepare returns a file in the form in which it is uploaded. ctx must come from withSlots. The caller must close the result.
func (s *Service) prepare(ctx context.Context, f *account.File, opts inspect.Options) (*convert.File, error) {
	request, hasRunProgram := s.convertRequest(ctx, f, opts), false
	request.Acquire = func(ctx context.Context, lane convert.Lane) (func(), error) {
		hasRunProgram = true
		return s.acquireLane(ctx, lane)
	}
	prepared, err := s.shared.converter.Prepare(ctx, request)
	outcomes := s.conn.Node.Metrics.Conversions
	switch {
	case err != nil:
		if hasRunProgram {
			outcomes.WithLabelValues(metrics.ConversionFailed).Inc()
		}
		return nil, fileError(err)
	case prepared.IsConverted():
		outcomes.WithLabelValues(metrics.ConversionDone).Inc()
	case prepared.Skipped != nil:
		outcomes.WithLabelValues(metrics.ConversionSkipped).Inc()
		s.conn.Log.Info("sending a recording without conversion", "reason", prepared.Skipped)
	}
	if err := slotsOf(ctx).upload.acquire(ctx); err != nil {
		prepared.Close()
		return nil, err
	}
	return prepared, nil
}

func (s *Service) convertRequest(ctx context.Context, f *account.File, opts inspect.Options) convert.Request {
	return convert.Request{
		Content: io.NewSectionReader(f.Content, 0, f.Size), Options: opts, Mode: convert.ModeOf(f.Convert), Holder: fair.HolderOf(ctx),
		Acquire: s.acquireLane,
	}
}

// acquireLane waits until the account may run a converter. Before a long wait, it gives up the request's other slots.
func (s *Service) acquireLane(ctx context.Context, lane convert.Lane) (release func(), err error) {
	if lane != convert.Quick {
		slotsOf(ctx).release()
	}
	waiting := s.conn.Node.Metrics.ConversionsWaiting
	waiting.Inc()
	defer waiting.Dec()
	return acquire(ctx, s.shared.lanes[lane])
}

// isOverload reports whether a conversion failed only because the node was busy.
func isOverload(err error) bool {
	return errors.Is(err, convert.ErrBusy) || errors.Is(err, spool.ErrFull)
}

// fileError converts an error of package inspect or convert to one of package account.
func fileError(err error) error {
	switch rejection, isRejected := errors.AsType[inspect.RejectedError](err); {
	case err == nil:
		return nil
	case isRejected:
		return fmt.Errorf("%w: %s", account.ErrFileUnsupported, rejection)
	case errors.Is(err, convert.ErrTooLarge):
		return fmt.Errorf("%w after conversion", account.ErrFileTooLarge)
	case isOverload(err), errors.Is(err, context.Canceled), errors.Is(err, context.DeadlineExceeded):
		return account.MediaBusy(err)
	}
	return fmt.Errorf("%w: %v", account.ErrUploadFailed, err)
}
