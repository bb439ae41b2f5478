package convert

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"time"

	"session-manager/node/media/confine"
	"session-manager/node/media/cpulimit"
	"session-manager/node/media/inspect"
	"session-manager/node/media/spool"
)

// Lane is a class of work with its own queue.
type Lane int

// The lanes.
const (
	Quick     Lane = iota // probes, thumbnails, pictures, stickers, remuxing and short recordings
	LongAudio             // encoding a long recording
	Video                 // encoding a video
)

// Limits of a program.
const (
	maxMemory = 2 << 30         // bytes of address space; a 4K video uses about a quarter
	maxIdle   = 5 * time.Second // a converter never waits for anything but its disk

	// The CPU limits decide whether a file is too expensive, which a retry wouldn't change. slowCPU fits into a request's 5 minutes.
	quickCPU, slowCPU = 30 * time.Second, 200 * time.Second
	// The node's own work gets 3 and 9 times as much of a contended CPU.
	quickNice, slowNice = 5, 10

	maxJobTime = 5 * time.Minute // for a context without a deadline
)

// job is the state of one request.
type job struct {
	*Converter
	Request
	deadline time.Time   // when programs are stopped
	input    *spool.File // a copy of Content that programs can open; nil until it is needed
}

func (c *Converter) newJob(ctx context.Context, r Request) *job {
	available := maxJobTime
	if deadline, ok := ctx.Deadline(); ok {
		available = time.Until(deadline)
	}
	return &job{Converter: c, Request: r, deadline: time.Now().Add(available * 5 / 6)} // the rest is for the upload
}

// inLane calls work while it holds a slot in a lane. Both the wait and the work end at the job's deadline.
func (j *job) inLane(ctx context.Context, lane Lane, work func(ctx context.Context) error) error {
	ctx, cancel := context.WithDeadlineCause(ctx, j.deadline, ErrBusy)
	defer cancel()
	if lane != Quick {
		j.dropInput() // the wait may be long, and the spool is shared
	}
	release, err := j.Acquire(ctx, lane)
	if err == nil {
		defer release()
		err = work(ctx)
	}
	if err != nil && ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return err
}

// openInput returns the file for programs to read. The request's content may be in memory, or part of a file with other contents.
func (j *job) openInput() (*spool.File, error) {
	if j.input != nil {
		return j.input, nil
	}
	f, err := j.Spool.OpenOnDisk(j.Holder)
	if err != nil {
		return nil, err
	}
	if _, err := io.Copy(cpulimit.Writer(j.Holder, f), io.NewSectionReader(j.Content, 0, j.Content.Size())); err != nil {
		_ = f.Close()
		return nil, err
	}
	j.input = f
	return f, nil
}

func (j *job) dropInput() {
	if j.input != nil {
		_ = j.input.Close()
		j.input = nil
	}
}

// command returns a command with the limits of a lane.
func (j *job) command(lane Lane, path string, in *spool.File, args ...string) confine.Command {
	limits := confine.Limits{Memory: maxMemory, FileSize: j.MaxSize, CPU: slowCPU, Idle: maxIdle, Nice: slowNice}
	if lane == Quick {
		limits.CPU, limits.Nice = quickCPU, quickNice
	}
	return confine.Command{Path: path, Args: args, Input: in.Disk(), Limits: limits}
}

// inputArgs returns the arguments with which ffmpeg and ffprobe open their input. options apply to the input too.
func inputArgs(demuxer string, options ...string) []string {
	args := []string{"-v", "error", "-threads", "1", "-max_pixels", strconv.Itoa(maxPixels), "-protocol_whitelist", "file", "-f", demuxer}
	return append(append(args, options...), "-i", confine.InputPath)
}

// ffmpeg returns the command that converts a file. output holds arguments that are separated by spaces.
func (j *job) ffmpeg(lane Lane, in *spool.File, input []string, output string) confine.Command {
	args := append([]string{"-nostdin", "-y", "-filter_threads", "1"}, input...)
	args = append(args, strings.Fields("-map_metadata -1 -map_chapters -1 -fflags +bitexact -threads 1 "+output)...)
	return j.command(lane, j.Programs.FFmpeg, in, append(args, confine.OutputPath)...)
}

// produce runs a command and returns its output file.
func (j *job) produce(ctx context.Context, c confine.Command) (*spool.File, error) {
	out, err := j.Spool.OpenOnDisk(j.Holder)
	if err != nil {
		return nil, err
	}
	c.Output = out.Disk()
	if _, err = run(ctx, c); err == nil {
		err = out.Refresh()
	} else if errors.Is(err, spool.ErrFull) {
		err = j.Spool.DiskFailure(syscall.ENOSPC)
	}
	if err != nil {
		_ = out.Close()
		return nil, err
	}
	return out, nil
}

// run runs a command, and translates its errors to those of Prepare.
func run(ctx context.Context, c confine.Command) ([]byte, error) {
	const advice = "Convert the file before sending it, or send it as a document"
	out, err := confine.Run(ctx, c)
	name := filepath.Base(c.Path)
	switch exit, hasFailed := errors.AsType[*confine.ExitError](err); {
	case err == nil:
		return out, nil
	case errors.Is(err, confine.ErrFileSize):
		return nil, ErrTooLarge
	case errors.Is(err, confine.ErrCPU):
		return nil, rejectf("converting the file takes more than %.0f seconds of CPU time. %s", c.Limits.CPU.Seconds(), advice)
	case errors.Is(err, confine.ErrHung):
		return nil, rejectf("%s stopped responding while it read the file. %s", name, advice)
	case hasFailed && strings.Contains(exit.Stderr, "No space left on device"):
		return nil, spool.ErrFull
	case hasFailed && missingFeature.MatchString(exit.Stderr):
		cause := noise.ReplaceAllString(missingFeature.FindString(exit.Stderr), "")
		return nil, unreadableError{rejectf("this node's %s lacks a codec or an option (%s). %s", name, cause, advice)}
	case hasFailed:
		return nil, unreadableError{rejectf("%s can't convert the file, which may be damaged (%s). %s", name, summarize(exit), advice)}
	}
	return nil, fmt.Errorf("running %s: %w", name, err)
}

// missingFeature matches the errors of a program that was built or installed without something that a conversion needs.
var missingFeature = regexp.MustCompile(
	`(Unknown encoder|Unrecognized option|No such filter|No decoding plugin|Unsupported codec\b).{0,100}`)

// unreadableError wraps the RejectedError for a file that a program has read and failed on.
type unreadableError struct{ error }

func (e unreadableError) Unwrap() error { return e.error }

func isUnreadable(err error) bool {
	_, ok := errors.AsType[unreadableError](err)
	return ok
}

func isRejected(err error) bool {
	_, ok := errors.AsType[inspect.RejectedError](err)
	return ok
}

// noise matches the parts of a program's message that mean nothing to callers: addresses, paths and unprintable characters.
var noise = regexp.MustCompile(`\[[^]]* @ 0x[0-9a-f]+\] |/proc/self/fd/\d+:? ?|[^ -~]`)

// summarize returns the first line of a program's errors, which usually names the cause.
func summarize(exit *confine.ExitError) string {
	line, _, _ := strings.Cut(exit.Stderr, "\n")
	if line = noise.ReplaceAllString(line, ""); line == "" {
		return exit.Status
	}
	return line[:min(len(line), 200)]
}
