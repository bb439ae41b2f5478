package main

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"
)

const (
	// streamSilence is how long a stream may be silent before it counts as broken. Nodes send a comment every 15 s, and may take 25 s to
	// start a stream.
	streamSilence     = 35 * time.Second
	minReconnectDelay = 250 * time.Millisecond
	maxReconnectDelay = 5 * time.Second
)

// eventStream reads GET /events across connections.
type eventStream struct {
	node     remote
	types    []string
	position string // the last id of the stream, sent as Last-Event-ID

	// handle gets the data of each frame, which is empty for the frame that starts a stream. An error ends the stream.
	handle func(data string) error

	connected bool // the latest attempt got a stream
}

// fatalError is an error that reconnecting can't fix.
type fatalError struct{ error }

func (e fatalError) Unwrap() error { return e.error }

// run reads frames until ctx ends, and then returns nil. After the first connection, it reconnects automatically and reports that to log.
func (f *eventStream) run(ctx context.Context, log io.Writer) error {
	for delay := time.Duration(0); ctx.Err() == nil; {
		err := f.follow(ctx)
		switch {
		case ctx.Err() != nil:
			continue
		case !canReconnect(err), !f.connected && delay == 0:
			return err
		case f.connected:
			fmt.Fprintln(log, "session-manager: the stream ended; reconnecting")
			delay = minReconnectDelay
		default:
			fmt.Fprintf(log, "session-manager: %s; retrying\n", oneLine(err))
			delay = min(2*delay, maxReconnectDelay)
		}

		select {
		case <-ctx.Done():
		case <-time.After(delay):
		}
	}
	return nil
}

func canReconnect(err error) bool {
	if failure, ok := errors.AsType[*apiError](err); ok {
		return failure.status == http.StatusTooManyRequests || failure.status >= http.StatusInternalServerError
	}
	_, isFatal := errors.AsType[fatalError](err)
	return !isFatal
}

// follow reads the frames of one connection, and returns the reason why it ended.
func (f *eventStream) follow(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	watchdog := time.AfterFunc(streamSilence, cancel)
	defer watchdog.Stop()
	path, header := "/events", http.Header{"Accept": {"text/event-stream"}}
	if len(f.types) > 0 {
		path += "?types=" + url.QueryEscape(strings.Join(f.types, ","))
	}
	if f.position != "" {
		header.Set("Last-Event-ID", f.position)
	}
	response, err := f.node.open(ctx, http.MethodGet, path, header, nil)
	if f.connected = err == nil; err != nil {
		return err
	}
	defer response.Body.Close()
	if !strings.HasPrefix(response.Header.Get("Content-Type"), "text/event-stream") {
		return fatalError{fmt.Errorf("%s did not return an event stream; check --url", f.node.URL)}
	}
	lines := bufio.NewReader(response.Body)
	for id, data := "", ""; ; {
		watchdog.Reset(streamSilence)
		line, err := lines.ReadString('\n')
		if err != nil {
			return err
		}
		watchdog.Stop() // printing blocks for as long as the reader of the output does
		line = strings.TrimRight(line, "\r\n")
		field, value, _ := strings.Cut(line, ":")
		switch value = strings.TrimPrefix(value, " "); {
		case field == "id":
			id = value
		case field == "data":
			data += value
		case line == "": // only a complete event advances the position
			f.position = cmp.Or(id, f.position)
			if err := f.handle(data); err != nil {
				return fatalError{err}
			}
			id, data = "", ""
		}
	}
}
