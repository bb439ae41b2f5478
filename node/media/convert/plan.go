package convert

import (
	"context"
	"io"
	"time"

	"session-manager/node/media/inspect"
	"session-manager/node/media/spool"
)

// plan describes how ffmpeg converts a file.
type plan struct {
	target inspect.Type
	lane   Lane
	input  []string // ffmpeg's input arguments
	// attempts holds ffmpeg's output arguments. Each is tried if ffmpeg fails with the previous one, or its result is rejected.
	attempts    []string
	duration    time.Duration // what the result should last; 0 if unknown
	isRedundant bool          // the input is already what the plan would produce
}

// execute runs a plan.
func (j *job) execute(ctx context.Context, p *plan) (f *File, err error) {
	err = j.inLane(ctx, p.lane, func(ctx context.Context) error {
		in, err := j.openInput()
		if err != nil {
			return err
		}
		for _, args := range p.attempts {
			var out *spool.File
			if out, err = j.produce(ctx, j.ffmpeg(p.lane, in, p.input, args)); isUnreadable(err) {
				continue
			} else if err != nil {
				return err
			}
			if f, err = j.finish(ctx, p, out); !isRejected(err) {
				return err
			}
		}
		return err
	})
	return f, err
}

// finish completes and verifies ffmpeg's output. It takes ownership of out.
func (j *job) finish(ctx context.Context, p *plan, out *spool.File) (_ *File, err error) {
	if p.target == inspect.Voice {
		if out, err = j.repack(out); err != nil {
			return nil, err
		}
	}
	f := &File{Content: io.NewSectionReader(out, 0, out.Size()), output: out}
	f.Info, err = inspect.File(ctx, out, out.Size(), inspect.Options{Type: p.target})
	isTimed := p.target != inspect.Image && p.target != inspect.Sticker
	switch got := f.Info.Duration; {
	case isRejected(err):
		err = rejectf("after conversion, %v", err)
	case err == nil && isTimed && got == 0:
		err = rejectf("the file is empty or damaged: none of it can be decoded")
	case err == nil && got < p.duration*9/10-500*time.Millisecond: // headers are often slightly off
		err = rejectf("the file is truncated or damaged: only %.1f of its %.1f seconds can be decoded", got.Seconds(), p.duration.Seconds())
	}
	if err != nil {
		f.Close()
		return nil, err
	}
	return f, nil
}
