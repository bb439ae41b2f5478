package emulator

import (
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/types/events"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/server"
)

const (
	qrCodeCount   = 6                      // offered per pairing socket
	closeDelay    = 150 * time.Millisecond // minimum delay before the server ends a stream
	lingerTimeout = 500 * time.Millisecond // time for a client to close the socket itself
)

// An unpaired client stays connected through all six codes and gets responses to its pings. Expired codes are rejected,
// and the last one still pairs.
func TestUnpairedClientRotatesThroughSixCodes(t *testing.T) {
	t.Parallel()
	var offset atomic.Int64 // added to the real time
	e := start(t, Options{
		QRFirst: time.Hour, QRNext: time.Hour, // the test advances the clock
		Now: func() time.Time { return time.Now().Add(time.Duration(offset.Load())) },
	})
	addPhones(t, e, ana)
	c := newClient(t, e, nil)
	c.connect()
	all := await[*events.QR](c, nil).Codes
	if len(all) != qrCodeCount {
		t.Fatalf("got %d codes, want 6", len(all))
	}
	for i, code := range all[:qrCodeCount-1] {
		if _, err := sendIQ(t, c, "w:p", "get"); err != nil {
			t.Fatalf("ping during code %d: %v", i+1, err)
		}
		offset.Add(int64(time.Hour))
		if _, err := e.Scan(t.Context(), ana, code); !errors.Is(err, server.ErrConflict) {
			t.Fatalf("scanning expired code %d: got %v, want ErrConflict", i+1, err)
		}
	}
	if _, err := e.Scan(t.Context(), ana, all[qrCodeCount-1]); err != nil {
		t.Fatal("scanning the last code:", err)
	}
	await[*events.Connected](c, nil)
}

// An unpaired client gets the same failure as a login, instead of a QR code.
func TestLoginFaultsApplyToUnpairedClients(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	store := openStore(t, "")
	checkFailure := func(code int) {
		t.Helper()
		before := countRejections(e, code)
		c := newClient(t, e, store.NewDevice())
		c.EnableAutoReconnect = false
		c.connect()
		first := await[any](c, nil) // the event's type depends on the code
		if _, isCode := first.(*events.QR); isCode || countRejections(e, code) != before+1 {
			t.Fatalf("code %d: got event %T and %d rejections, want a failure and 1", code, first, countRejections(e, code)-before)
		}
	}
	addPhones(t, e, ana)
	for _, code := range []fault.Code{400, 401, 402, 403, 405, 406, 409, 415, 500, 503} {
		setFault(t, e, fault.Fault{Kind: fault.Fail, Number: "*", Code: code, Count: 1})
		checkFailure(int(code))
	}
	for _, c := range []struct {
		fault fault.Fault
		code  int
	}{
		{fault.Fault{Kind: fault.Outdated}, 405}, {fault.Fault{Kind: fault.Ban}, 402}, {fault.Fault{Kind: fault.Ban, Code: 102}, 402},
		{fault.Fault{Kind: fault.Ban, Code: 403}, 403}, {fault.Fault{Kind: fault.Ban, Code: 406}, 406},
	} {
		c.fault.Number = "*"
		setFault(t, e, c.fault)
		checkFailure(c.code)
		e.ClearFaults()
	}
	// A fault for one phone doesn't affect an unpaired client.
	setFault(t, e, fault.Fault{Kind: fault.Fail, Number: ana, Code: 403})
	c := newClient(t, e, nil)
	c.connect()
	await[*events.QR](c, nil)
}

func TestDeafFaultDefersQRCodes(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	setFault(t, e, fault.Fault{Kind: fault.Deaf, Number: "*"})
	c := newClient(t, e, nil)
	c.connect()
	sendRaw(t, c, node{Tag: "iq", Attrs: attrs{"id": "PING", "type": "get", "xmlns": "w:p", "to": userJID(ana)}})
	awaitKind(t, e, referee.KindUnheard, "PING")
	e.ClearFaults()
	await[*events.QR](c, nil)
}

// The server never ends a stream immediately after the client's stanza.
func TestStreamsEndAfterCloseDelay(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana)
	c := newClient(t, e, nil)
	c.connect()
	code := await[*events.QR](c, nil).Codes[0]
	if _, err := e.Scan(t.Context(), ana, code); err != nil {
		t.Fatal(err)
	}
	await[*events.Connected](c, nil)
	eventTime := func(kind string, code int) time.Time {
		for _, ev := range e.Events(0) {
			if ev.Kind == kind && ev.Code == code {
				return ev.At
			}
		}
		t.Fatal("no event " + kind)
		return time.Time{}
	}
	if took := eventTime(referee.KindLogin, 0).Sub(eventTime(referee.KindPaired, 0)); took < closeDelay {
		t.Fatalf("the restart came %v after pairing, want at least closeDelay", took)
	}
	c.Disconnect()
	for name, f := range map[string]fault.Fault{
		"a failure":      {Kind: fault.Fail, Number: ana, Code: 503},
		"a stream error": {Kind: fault.StreamError, Number: ana, Code: 599, At: fault.AtLogin},
		"a stream end":   {Kind: fault.Drop, Number: ana, ForMS: 60_000},
	} {
		setFault(t, e, f)
		x := reopened(t, e, c)
		x.EnableAutoReconnect = false
		started := time.Now()
		x.connect() // returns after the handshake
		await[*events.Disconnected](x, nil)
		if took := time.Since(started); took < closeDelay {
			t.Errorf("%s came after %v, want at least closeDelay", name, took)
		}
		e.ClearFaults()
	}
}

// After a restart request, the server leaves it to the client to close the socket.
func TestServerWaitsForClientToCloseOnRestart(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana)
	c := newClient(t, e, nil)
	c.DisableLoginAutoReconnect = true // the client stays connected
	c.connect()
	if _, err := e.Scan(t.Context(), ana, await[*events.QR](c, nil).Codes[0]); err != nil {
		t.Fatal(err)
	}
	await[*events.ManualLoginReconnect](c, nil)
	time.Sleep(lingerTimeout + 100*time.Millisecond) // there is no event to wait for, since nothing must happen
	if !c.IsConnected() {
		t.Fatal("the server closed the socket before the client did")
	}
}
