package main

import (
	"bytes"
	"errors"
	"io"
	"os"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
)

// gatedWriter blocks all writes until open is closed.
type gatedWriter struct {
	open chan struct{}
	mu   sync.Mutex // guards got
	got  bytes.Buffer
}

func (w *gatedWriter) Write(b []byte) (int, error) {
	<-w.open
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.got.Write(b)
}

// When the reader resumes, it gets the queued lines and the number of dropped lines is reported.
func TestAsyncWriterDropsAndCountsExcessLines(t *testing.T) {
	to := &gatedWriter{open: make(chan struct{})}
	var reported uint64
	l := newAsyncWriter(to, func(n uint64) { reported += n })
	line := []byte(strings.Repeat("x", 1023) + "\n")
	const written = 3 * maxQueuedBytes / 1024
	for range written {
		if n, err := l.Write(line); n != len(line) || err != nil {
			t.Fatal(n, err)
		}
	}
	dropped := l.Dropped()
	if dropped < written/3 || dropped > 2*written/3 {
		t.Errorf("%d of %d lines were dropped", dropped, written)
	}
	close(to.open)
	l.Close()
	if got := uint64(to.got.Len() / len(line)); got+dropped != written || reported != dropped {
		t.Errorf("%d lines arrived, %d were dropped and %d reported as dropped; %d were written", got, dropped, reported, written)
	}
	if _, _ = l.Write(line); l.Dropped() != dropped+1 {
		t.Error("a line written after Close was not counted as dropped")
	}
}

type failingWriter struct{}

func (failingWriter) Write([]byte) (int, error) { return 0, errors.New("broken pipe") }

func TestAsyncWriterCountsFailedWrites(t *testing.T) {
	l := newAsyncWriter(failingWriter{}, func(uint64) { t.Error("onDropped was called although no write succeeded") })
	_, _ = io.WriteString(l, "one\n")
	_, _ = io.WriteString(l, "two\n")
	l.Close()
	if l.Dropped() != 2 {
		t.Errorf("%d dropped, want 2", l.Dropped())
	}
}

// fullPipe returns the write end of a full pipe that is never read.
func fullPipe(t *testing.T) (write *os.File) {
	t.Helper()
	read, write, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { read.Close(); write.Close() })
	if err := write.SetWriteDeadline(time.Now().Add(100 * time.Millisecond)); err != nil {
		t.Fatal(err)
	}
	for err == nil { // until the pipe is full
		_, err = write.Write(make([]byte, 4096))
	}
	for err = nil; err == nil; {
		_, err = write.Write([]byte("x"))
		if !errors.Is(err, os.ErrDeadlineExceeded) && err != nil {
			t.Fatal(err)
		}
	}
	return write
}

// brokenPipe returns the write end of a pipe whose read end is closed.
func brokenPipe(t *testing.T) (write *os.File) {
	t.Helper()
	read, write, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	read.Close()
	t.Cleanup(func() { write.Close() })
	return write
}

// A node whose output pipe is full or broken still serves requests and shuts down cleanly.
func TestNodeSurvivesUnreadOutput(t *testing.T) {
	testbin.Full(t)
	t.Parallel()
	for name, pipe := range map[string]func(*testing.T) *os.File{"full": fullPipe, "broken": brokenPipe} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			address := freeAddress(t)
			command := programCommand(t, "node", append([]string{"serve"}, nodeArgs(t, "--listen", address, "--log-level", "debug")...)...)
			command.Stdout, command.Stderr = pipe(t), pipe(t)
			if err := command.Start(); err != nil {
				t.Fatal(err)
			}
			exited := make(chan error, 1)
			go func() {
				exited <- command.Wait()
				close(exited)
			}()
			defer func() {
				_ = command.Process.Kill()
				<-exited
			}()
			testwait.Eventually(t, "the node to become ready", func() bool {
				if len(exited) > 0 {
					t.Fatal("the node exited:", <-exited)
				}
				return getBody(t, "http://"+address+"/readyz") != ""
			})
			// A line is counted shortly after the attempt to write it.
			testwait.Eventually(t, "the count of dropped lines", func() bool {
				text := getBody(t, "http://"+address+"/metrics")
				_, rest, _ := strings.Cut(text, "\nsession_manager_log_lines_dropped_total ")
				value, _, _ := strings.Cut(rest, "\n")
				n, err := strconv.ParseFloat(value, 64)
				return err == nil && (name != "broken" || n > 0)
			})
			if err := command.Process.Signal(syscall.SIGTERM); err != nil {
				t.Fatal(err)
			}
			select {
			case err := <-exited:
				if err != nil {
					t.Error("after SIGTERM:", err)
				}
			case <-time.After(testwait.Timeout):
				t.Error("the node did not exit after SIGTERM")
			}
		})
	}
}

func TestCrashExitsDespiteFullPipe(t *testing.T) {
	t.Parallel()
	command := programCommand(t, "panic")
	command.Stderr = fullPipe(t)
	if err := command.Start(); err != nil {
		t.Fatal(err)
	}
	exited := make(chan error, 1)
	go func() { exited <- command.Wait() }()
	select {
	case err := <-exited:
		if command.ProcessState.ExitCode() != 2 {
			t.Error(err)
		}
	case <-time.After(testwait.Timeout):
		_ = command.Process.Kill()
		<-exited
		t.Error("the process hangs while printing its crash")
	}
}
