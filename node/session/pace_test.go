package session

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/types/events"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/referee"
	"session-manager/node/account"
	"session-manager/node/session/internal/lifecycle"
)

// A failure that a retry doesn't cure leads to ERROR with its code until a restart, despite requests.
func TestFaultD9WhatTimeDoesNotCure(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	w.fault(fault.Fault{Kind: fault.Fail, Code: 409})
	w.fault(fault.Fault{Kind: fault.Drop, ForMS: 1})
	if last := w.waitFor(s, account.Error).LastError; last.Code != lifecycle.CodeLoginRefused || !strings.Contains(last.Message, "409") {
		t.Errorf("%+v", last)
	}
	w.emu.ClearFaults()
	for range 5 {
		s.Wake()
		if now := s.Snapshot(); now.State != account.Error {
			t.Fatalf("a request leads to %s", now.State)
		}
	}
	if err := s.operator.Restart(context.Background()); err != nil {
		t.Fatal(err)
	}
	w.waitFor(s, account.Ready)
}

// Callers never see more reconnection attempts than the maximum beside them.
func TestFaultD9AttemptsShown(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	at := time.Now().Add(-100 * time.Second)
	machine := lifecycle.New(at, MaxReconnections)
	machine.Step(at, lifecycle.Begin{})
	for range 40 { // connections that end soon after READY, except the last
		for _, e := range []lifecycle.Event{
			lifecycle.Found{Phone: "+" + mine}, lifecycle.LoggedIn{},
			lifecycle.Ended{How: lifecycle.Lost{Err: errors.New("dropped")}}, lifecycle.Elapsed{},
		} {
			machine.Step(at, e)
		}
		at = at.Add(2200 * time.Millisecond)
	}
	machine.Step(at, lifecycle.Found{Phone: "+" + mine})
	machine.Step(at, lifecycle.LoggedIn{})
	s.state.mu.Lock()
	s.state.machine = machine // run uses it when the present connection ends
	s.state.mu.Unlock()
	s.conn.Post(&events.KeepAliveTimeout{ErrorCount: 1})
	if now := w.waitFor(s, account.DisconnectedRecoverable); now.Attempts != MaxReconnections {
		t.Errorf("%d of %d attempts", now.Attempts, MaxReconnections)
	}
	if err := s.operator.Restart(context.Background()); err != nil { // ends the pause
		t.Fatal(err)
	}
	w.waitFor(s, account.Ready)
}

// If connections keep dropping right after READY, only the first new login comes at once.
func TestFaultB3DropsAfterEachReady(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	const span = 3 * time.Second
	begun := time.Now()
	for ; time.Since(begun) < span; time.Sleep(5 * time.Millisecond) {
		if s.Snapshot().State == account.Ready {
			w.fault(fault.Fault{Kind: fault.Drop})
		}
	}
	w.emu.ClearFaults()
	logins := 0
	for _, e := range w.emu.Events(0) {
		if e.Kind == referee.KindLogin && e.At.After(begun) && e.At.Before(begun.Add(span)) { // the loop may take longer than its time
			logins++
		}
	}
	if logins > 4 {
		t.Errorf("%d logins in %v", logins, span)
	}
}

// Orders end every pause, but the account still opens no more connections than WhatsApp tolerates. The caller sees at
// once when the next one starts.
func TestFaultB3OrdersArePaced(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	w.fault(fault.Fault{Kind: fault.Fail, Code: 429})
	w.fault(fault.Fault{Kind: fault.Drop, ForMS: 1})
	order := func() account.Snapshot {
		if err := s.operator.Restart(context.Background()); err != nil {
			t.Fatal(err)
		}
		return s.Snapshot()
	}
	w.eventually("a pause that orders do not end", func() bool { return order().LastError.Code == lifecycle.CodePaced })
	tried := w.asked()
	for range 100 { // none waits for the next connection, or it would find the account connecting
		if now := order(); now.State != account.Reconnecting || now.Pending || now.LastError.Code != lifecycle.CodePaced {
			// On a stalled machine the pause may be over. Whether that was too early is seen below.
			w.eventually(fmt.Sprintf("the next connection of a caller who is told %+v", now), func() bool { return w.asked() > tried })
			break
		}
	}
	const maxConnections, connectionWindow = 5, 10 * time.Second
	var asked []time.Time
	for _, e := range w.emu.Events(0) {
		if e.Kind == referee.KindLogin || e.Kind == referee.KindRefused {
			asked = append(asked, e.At)
		}
	}
	for i := maxConnections; i < len(asked); i++ {
		if span := asked[i].Sub(asked[i-maxConnections]); span < connectionWindow {
			t.Errorf("%d connections in %v", maxConnections+1, span)
		}
	}
}
