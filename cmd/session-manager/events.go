package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"session-manager/node/address"
)

// rememberedEvents is the least number of recent events whose duplicates are dropped.
const rememberedEvents = 50_000

type eventsCmd struct {
	Account accountID `arg:"" optional:""`
	Types   []string  `env:"-"`
	After   string    `env:"-"`
	Count   uint      `env:"-"`
	jsonFlag
	remote
}

// eventPrinter holds the state that the events command keeps across connections.
type eventPrinter struct {
	*eventsCmd
	out     io.Writer
	printed uint

	// A stream of all accounts repeats some events after a reconnect. When recent is full, it replaces older.
	recent, older map[string]bool
}

// errEnoughEvents ends a stream after --count events.
var errEnoughEvents = errors.New("received enough events")

// Run prints events until it is interrupted or has printed --count of them.
func (c *eventsCmd) Run(ctx context.Context, s streams) error {
	printer := &eventPrinter{eventsCmd: c, out: s.out, recent: map[string]bool{}}
	stream := &eventStream{node: c.forAccount(c.Account), types: c.Types, position: c.After, handle: printer.print}

	err := stream.run(ctx, s.err)
	if errors.Is(err, errEnoughEvents) {
		return nil
	}
	if err == nil && stream.position != "" {
		fmt.Fprintln(s.err, "session-manager: to resume from here, pass --after", stream.position)
	}
	return err
}

// print prints the event in data, unless there is none or it is a duplicate.
func (f *eventPrinter) print(data string) error {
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
		return fmt.Errorf("invalid event: %w", err)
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
		return err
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
		SentBy  string `json:"sent_by"`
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
		recipient := address.Short(p.Chat)
		if p.SentBy != "" {
			recipient += " by " + p.SentBy
		}
		return "to " + recipient + ": " + content
	case "message.ack":
		return p.ID + " " + p.AckName
	case "session.status":
		return p.State
	}
	return string(payload)
}
