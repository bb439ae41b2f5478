package main

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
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
	// rememberedEvents is the least number of recent events whose duplicates are dropped.
	rememberedEvents = 50_000
)

type eventsCmd struct {
	Account accountID `arg:"" optional:""`
	Types   []string  `env:"-"`
	After   string    `env:"-"`
	Count   uint      `env:"-"`
	jsonFlag
	remote
}

// eventFollower holds the state that the events command keeps across connections.
type eventFollower struct {
	*eventsCmd
	out       io.Writer
	position  string // the last id of the stream, sent as Last-Event-ID
	connected bool   // the latest attempt got a stream
	printed   uint

	// A stream of all accounts repeats some events after a reconnect. When recent is full, it replaces older.
	recent, older map[string]bool
}

// errEnoughEvents ends a stream after --count events.
var errEnoughEvents = errors.New("received enough events")

// fatalError is an error that reconnecting can't fix.
type fatalError struct{ error }

// Run prints events until it is interrupted or has printed --count of them. After the first connection, it reconnects automatically.
func (c *eventsCmd) Run(ctx context.Context, s streams) error {
	f := &eventFollower{eventsCmd: c, out: s.out, position: c.After, recent: map[string]bool{}}
	for delay := time.Duration(0); ctx.Err() == nil; {
		err := f.follow(ctx)
		switch {
		case errors.Is(err, errEnoughEvents):
			return nil
		case ctx.Err() != nil:
			continue
		case !canReconnect(err), !f.connected && delay == 0:
			return err
		case f.connected:
			fmt.Fprintln(s.err, "session-manager: the stream ended; reconnecting")
			delay = minReconnectDelay
		default:
			fmt.Fprintf(s.err, "session-manager: %s; retrying\n", oneLine(err))
			delay = min(2*delay, maxReconnectDelay)
		}
		select {
		case <-ctx.Done():
		case <-time.After(delay):
		}
	}
	if f.position != "" {
		fmt.Fprintln(s.err, "session-manager: to resume from here, pass --after", f.position)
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

// follow prints the events of one connection, and returns the reason why it ended.
func (f *eventFollower) follow(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	watchdog := time.AfterFunc(streamSilence, cancel)
	defer watchdog.Stop()
	path, header := "/events", http.Header{"Accept": {"text/event-stream"}}
	if len(f.Types) > 0 {
		path += "?types=" + url.QueryEscape(strings.Join(f.Types, ","))
	}
	if f.position != "" {
		header.Set("Last-Event-ID", f.position)
	}
	response, err := f.forAccount(f.Account).open(ctx, http.MethodGet, path, header, nil)
	if f.connected = err == nil; err != nil {
		return err
	}
	defer response.Body.Close()
	if !strings.HasPrefix(response.Header.Get("Content-Type"), "text/event-stream") {
		return fatalError{fmt.Errorf("%s did not return an event stream; check --url", f.URL)}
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
			if err := f.print(data); err != nil {
				return err
			}
			id, data = "", ""
		}
	}
}

// print prints the event in data, unless there is none or it is a duplicate.
func (f *eventFollower) print(data string) error {
	if data == "" {
		return nil
	}
	var event struct {
		ID        string          `json:"id"`
		Name      string          `json:"event"`
		Timestamp string          `json:"timestamp"`
		Account   uint64          `json:"cliente_id"`
		Payload   json.RawMessage `json:"payload"`
	}
	if err := json.Unmarshal([]byte(data), &event); err != nil {
		return fatalError{fmt.Errorf("invalid event: %w", err)}
	}
	if f.recent[event.ID] || f.older[event.ID] {
		return nil
	}
	if len(f.recent) == rememberedEvents {
		f.recent, f.older = map[string]bool{}, f.recent
	}
	f.recent[event.ID] = true
	if !f.JSON {
		data = fmt.Sprintf("%s  %d  %-14s  %s", event.Timestamp, event.Account, event.Name, tableCell(summarize(event.Name, event.Payload)))
	}
	if _, err := fmt.Fprintln(f.out, data); err != nil {
		return fatalError{err}
	}
	if f.printed++; f.printed == f.Count {
		return errEnoughEvents
	}
	return nil
}

// summarize describes the payload of a common event in a few words. For other events it returns the JSON.
func summarize(event string, payload json.RawMessage) string {
	var p struct {
		ID      string `json:"id"`
		Chat    string `json:"chat"`
		From    string `json:"from"`
		Phone   string `json:"phone"`
		Name    string `json:"name"`
		IsGroup bool   `json:"is_group"`
		Type    string `json:"type"`
		Text    string `json:"text"`
		Caption string `json:"caption"`
		AckName string `json:"ack_name"`
		State   string `json:"state"`
	}
	if json.Unmarshal(payload, &p) != nil {
		return string(payload)
	}
	content := cmp.Or(p.Text, p.Caption)
	if p.Type != "text" {
		content = "[" + p.Type + "] " + content
	}
	switch event {
	case "message":
		sender := cmp.Or(p.Phone, p.From)
		if p.Name != "" {
			sender += " (" + p.Name + ")"
		}
		if p.IsGroup {
			sender += " in " + p.Chat
		}
		return "from " + sender + ": " + content
	case "message.sent":
		return "to " + strings.TrimSuffix(p.Chat, "@s.whatsapp.net") + ": " + content
	case "message.ack":
		return p.ID + " " + p.AckName
	case "session.status":
		return p.State
	}
	return string(payload)
}
