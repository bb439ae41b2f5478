package convert

import (
	"context"
	"errors"
	"fmt"
	"io"

	"session-manager/node/lib/fair"
	"session-manager/node/media/inspect"
	"session-manager/node/media/scrub"
	"session-manager/node/media/spool"
)

// Converter prepares files for sending. It is safe for concurrent use.
type Converter struct {
	Programs Programs
	Spool    *spool.Spool // holds the programs' input and output
	MaxSize  int64        // maximum size of a converted file in bytes
	Dir      string       // a private directory, for the links that heif-convert needs
}

// Mode specifies how much Prepare may change a file.
type Mode int

// The modes.
const (
	IfNeeded Mode = iota // remove private metadata, and convert what phones can't show
	Never                // keep the bytes, and reject what phones can't show
	Strict               // like IfNeeded, but also convert an MP4 with HEVC, and fail if an MP4 can't be converted
)

// ModeOf returns the mode for a request's field convert, which may be absent.
func ModeOf(convert *bool) Mode {
	switch {
	case convert == nil:
		return IfNeeded
	case *convert:
		return Strict
	}
	return Never
}

// Request is a file to prepare.
type Request struct {
	Content *io.SectionReader
	Options inspect.Options
	Mode    Mode
	Holder  fair.Holder // whose share of the spool the files count against

	// Acquire waits until a program may run in a lane, or until ctx ends.
	Acquire func(ctx context.Context, lane Lane) (release func(), err error)
}

// File is a file that is ready to be uploaded. It may read from the request's content, and must be closed.
type File struct {
	Content *io.SectionReader
	Info    inspect.Info
	Skipped error // why a recording that should have been converted is sent as it is; usually nil

	output *spool.File // nil unless the file was converted
}

// IsConverted reports whether a program has produced the file.
func (f *File) IsConverted() bool { return f.output != nil }

// Close deletes the converted file, if any.
func (f *File) Close() {
	if f.output != nil {
		_ = f.output.Close()
	}
}

var (
	// ErrTooLarge means that the converted file would exceed Converter.MaxSize.
	ErrTooLarge = errors.New("the converted file is too large")
	// ErrBusy means that time ran out because other work occupied the machine. A retry may succeed.
	ErrBusy = errors.New("the file couldn't be converted in time")
)

// Prepare returns a file in a form that phones show as the requested type. An inspect.RejectedError or ErrTooLarge means that a retry
// would fail too. ErrBusy and spool.ErrFull are temporary. Other errors are the context's, or problems of this machine.
//
// If ctx has a deadline, programs are stopped some time before it, so that the file can still be uploaded.
func (c *Converter) Prepare(ctx context.Context, r Request) (*File, error) {
	j := c.newJob(ctx, r)
	defer j.dropInput()
	info, err := inspect.File(ctx, r.Content, r.Content.Size(), r.Options)
	var f *File
	switch rejection, isRejected := errors.AsType[inspect.RejectedError](err); {
	case err == nil:
		f, err = j.improve(ctx, info)
	case isRejected && r.Mode != Never:
		f, err = j.convert(ctx, rejection)
	}
	if err != nil {
		return nil, err
	}
	if f.Info.Type.IsVideo() && c.Programs.FFmpeg != "" {
		f.Info.Thumbnail = j.thumbnail(ctx, f)
	}
	return f, nil
}

// Validate returns an inspect.RejectedError if Prepare would reject a file on every node, whatever programs it has. It runs none.
func Validate(ctx context.Context, content *io.SectionReader, opts inspect.Options, mode Mode) error {
	_, err := inspect.File(ctx, content, content.Size(), opts)
	if isRejected(err) && mode != Never {
		_, err = convertible(ctx, content, opts.Type, err)
	}
	return err
}

// WouldChange reports whether Prepare would change a file. It returns the errors of inspect.File.
func (c *Converter) WouldChange(ctx context.Context, r Request) (bool, error) {
	info, err := inspect.File(ctx, r.Content, r.Content.Size(), r.Options)
	if err != nil {
		return false, err
	}
	j := c.newJob(ctx, r)
	defer j.dropInput()
	if j.keepsBytes(info.Type) {
		return false, nil
	}
	if plan, err := j.planImprovement(ctx, info.Type); plan != nil || err != nil && !isUnreadable(err) {
		return true, nil
	}
	if info.Type.IsAudio() {
		return false, nil
	}

	scrubbed, err := scrub.Metadata(r.Content, r.Content.Size())
	if err != nil {
		return false, err
	}
	return differ(r.Content, scrubbed)
}

// keepsBytes reports whether an acceptable file of a type is sent without any change.
func (j *job) keepsBytes(t inspect.Type) bool {
	return j.Mode == Never || t == inspect.Document
}

// improve prepares a file that inspect.File has accepted.
func (j *job) improve(ctx context.Context, info inspect.Info) (*File, error) {
	if j.keepsBytes(info.Type) {
		return &File{Content: j.Content, Info: info}, nil
	}
	plan, skipped := j.planImprovement(ctx, info.Type)
	if plan != nil {
		f, err := j.execute(ctx, plan)
		if err == nil {
			return f, nil
		}
		skipped = err
	}
	if skipped != nil && (j.Mode == Strict || ctx.Err() != nil) {
		return nil, skipped
	}
	if info.Type.IsAudio() { // its tags hold the title and the artist
		return &File{Content: j.Content, Info: info, Skipped: skipped}, nil
	}

	scrubbed, err := scrub.Metadata(j.Content, j.Content.Size())
	if err != nil {
		return nil, fmt.Errorf("removing metadata: %w", err)
	}
	return &File{Content: scrubbed, Info: info, Skipped: skipped}, nil
}

// planImprovement returns the plan for an accepted recording that phones may not play, or nil for any other accepted file.
func (j *job) planImprovement(ctx context.Context, t inspect.Type) (*plan, error) {
	if !t.IsVideo() && !t.IsAudio() || j.Programs.FFmpeg == "" {
		return nil, nil
	}

	from, err := identify(ctx, j.Content)
	if err != nil {
		return nil, err
	}

	var p *plan
	switch {
	case t.IsVideo():
		p, err = j.planVideo(ctx, t, from)
	case from.isDoubtfulAudio(t):
		p, err = j.planAudio(ctx, t, from)
	}
	if p == nil || p.isRedundant {
		return nil, err
	}
	return p, nil
}

// convert converts a file that inspect.File has rejected.
func (j *job) convert(ctx context.Context, rejection inspect.RejectedError) (*File, error) {
	t := j.Options.Type
	from, err := convertible(ctx, j.Content, t, rejection)
	if err != nil {
		return nil, err
	}

	switch {
	case from.demuxer == heif && j.Programs.HEIF == "":
		return nil, rejection + ". To convert such files, this node needs ffmpeg and heif-convert"
	case j.Programs.FFmpeg == "":
		return nil, rejection + ". To convert such files, this node needs ffmpeg"
	}
	var p *plan
	switch {
	case t.IsVideo():
		p, err = j.planVideo(ctx, t, from)
	case t.IsAudio():
		p, err = j.planAudio(ctx, t, from)
	default:
		p, err = j.planPicture(ctx, t, from)
	}
	if err != nil {
		return nil, err
	}
	return j.execute(ctx, p)
}

// differ reports whether two files have different contents.
func differ(a, b *io.SectionReader) (bool, error) {
	if a.Size() != b.Size() {
		return true, nil
	}
	x, y := make([]byte, 64<<10), make([]byte, 64<<10)
	for at := int64(0); at < a.Size(); at += int64(len(x)) {
		n := min(int64(len(x)), a.Size()-at)
		_, errA := io.ReadFull(io.NewSectionReader(a, at, n), x[:n])
		_, errB := io.ReadFull(io.NewSectionReader(b, at, n), y[:n])
		if err := errors.Join(errA, errB); err != nil || string(x[:n]) != string(y[:n]) {
			return true, err
		}
	}
	return false, nil
}
