package emulator

import (
	"slices"
	"strconv"
	"testing"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/server"
	"session-manager/node/lib/testwait"
)

func setFault(t *testing.T, e *Emulator, f fault.Fault) {
	t.Helper()
	if err := e.SetFault(f); err != nil {
		t.Fatal(err)
	}
}

func TestLoginFaults(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana)
	c := pair(t, e, ana)
	c.Disconnect()

	t.Run("ban", func(t *testing.T) {
		setFault(t, e, fault.Fault{Kind: fault.Ban, Number: ana, ForMS: time.Hour.Milliseconds()})
		defer e.ClearFaults()
		x := reopened(t, e, c)
		x.connect()
		ban := await[*events.TemporaryBan](x, nil)
		if ban.Code != 101 || ban.Expire < 50*time.Minute || ban.Expire > time.Hour+time.Second {
			t.Fatalf("%+v", ban)
		}
	})
	t.Run("outdated", func(t *testing.T) {
		setFault(t, e, fault.Fault{Kind: fault.Outdated, Number: "*"})
		defer e.ClearFaults()
		x := reopened(t, e, c)
		x.connect()
		await[*events.ClientOutdated](x, nil)
		for _, revision := range []uint32{server.ClientRevision, server.ClientRevision + 1} {
			y := reopened(t, e, c)
			setRevision(y, revision)
			y.connect()
			await[*events.Connected](y, nil)
			y.Disconnect()
		}
	})
	t.Run("403", func(t *testing.T) {
		setFault(t, e, fault.Fault{Kind: fault.Fail, Number: ana, Code: 403})
		defer e.ClearFaults()
		copied := *c.Store
		copied.Container = nopContainer{} // 403 makes whatsmeow delete its device
		x := newClient(t, e, &copied)
		x.connect()
		if out := await[*events.LoggedOut](x, nil); out.Reason != events.ConnectFailureMainDeviceGone {
			t.Fatalf("%+v", out)
		}
	})
	t.Run("503 then success", func(t *testing.T) {
		setFault(t, e, fault.Fault{Kind: fault.Refuse, Number: ana})
		x := reopened(t, e, c)
		x.connect()
		testwait.Eventually(t, "a rejected login", func() bool { return e.Devices()[0].Connected == false && countRejections(e, 503) > 0 })
		e.ClearFaults()
		await[*events.Connected](x, nil) // reconnects automatically
		x.Disconnect()
	})
	t.Run("503 for everyone fails the dial", func(t *testing.T) {
		setFault(t, e, fault.Fault{Kind: fault.Refuse, Number: "*"})
		defer e.ClearFaults()
		if err := reopened(t, e, c).Connect(); err == nil {
			t.Fatal("connected")
		}
	})
}

func countRejections(e *Emulator, code int) int {
	n := 0
	for _, ev := range e.Events(0) {
		if ev.Kind == referee.KindRefused && ev.Code == code {
			n++
		}
	}
	return n
}

func TestClientReconnectsAfterDropFaultExpires(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana)
	c := pair(t, e, ana)
	c.clearEvents()
	setFault(t, e, fault.Fault{Kind: fault.Drop, Number: ana, ForMS: 700})
	await[*events.Disconnected](c, nil)
	await[*events.Connected](c, nil)
	if s := e.Stats(); s.Overlaps+s.Conflicts != 0 {
		t.Fatalf("stats: %+v", s)
	}
}

// After a lost ack, the client reconnects and resends the identical frame. That counts as one message with two copies,
// and not as a fork.
func TestResendAfterLostAckIsNotFork(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	c := pair(t, e, ana)
	setFault(t, e, fault.Fault{Kind: fault.LoseAck, Number: ana})
	result := make(chan error, 1)
	go func() {
		_, err := c.SendMessage(t.Context(), userJID(beto), textMessage("¿llegó?"))
		result <- err
	}()
	inboxOf(t, e, beto, 1)
	e.ClearFaults()
	setFault(t, e, fault.Fault{Kind: fault.Drop, Number: ana})
	if err := <-result; err != nil {
		t.Fatal(err)
	}
	testwait.Eventually(t, "two copies of one message", func() bool {
		inbox, _ := e.Inbox(beto)
		return len(inbox) == 1 && inbox[0].Copies == 2
	})
	if s := e.Stats(); s.RatchetForks+s.Undecryptable != 0 || s.Duplicates != 1 || s.Messages != 1 {
		t.Fatalf("stats: %+v", s)
	}
}

func TestDeafFaultKeepsSocketOpenWithoutResponding(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	c := pair(t, e, ana)
	if _, err := c.SendMessage(t.Context(), userJID(beto), textMessage("antes")); err != nil {
		t.Fatal(err)
	}
	setFault(t, e, fault.Fault{Kind: fault.Deaf, Number: ana})
	_, err := c.SendMessage(t.Context(), userJID(beto), textMessage("nadie oye"), whatsmeow.SendRequestExtra{Timeout: 300 * time.Millisecond})
	if err == nil {
		t.Fatal("a message was acknowledged under the deaf fault")
	}
	id, err := e.SendMessage(beto, ana, "¿estás?")
	if err != nil {
		t.Fatal(err)
	}
	if !c.IsConnected() || e.Stats().Connected != 1 {
		t.Fatal("the socket was closed")
	}
	inbox := inboxOf(t, e, beto, 1)
	e.ClearFaults()
	await(c, func(m *events.Message) bool { return m.Info.ID == id })
	if len(inbox) != 1 {
		t.Fatalf("inbox: %+v", inbox)
	}
}

func TestHoldFaultDefersDeliveriesButNotResponses(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	c := pair(t, e, ana)
	receive := func(text string) string {
		id, err := e.SendMessage(beto, ana, text)
		if err != nil {
			t.Fatal(err)
		}
		return id
	}
	first := receive("before")
	await(c, func(m *events.Message) bool { return m.Info.ID == first })

	setFault(t, e, fault.Fault{Kind: fault.Hold, Number: ana})
	held := receive("held")
	if _, err := c.SendMessage(t.Context(), userJID(beto), textMessage("meanwhile")); err != nil {
		t.Fatal(err)
	}
	inboxOf(t, e, beto, 1)
	isReceipt := func(ev referee.Event) bool { return ev.Kind == referee.KindReceipt && ev.ID == held }
	if slices.ContainsFunc(e.Events(0), isReceipt) {
		t.Fatal("the message was delivered under the hold fault")
	}

	e.ClearFaults()
	await(c, func(m *events.Message) bool { return m.Info.ID == held })
	testwait.Eventually(t, "the message's receipt", func() bool { return slices.ContainsFunc(e.Events(0), isReceipt) })
}

func TestDelayFaultDoesNotAccumulate(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	c := pair(t, e, ana)
	const delay = time.Second
	setFault(t, e, fault.Fault{Kind: fault.Delay, Number: ana, DelayMS: delay.Milliseconds()})
	// If the delays added up, the last of this many messages would arrive after await has timed out.
	const messages = int(testwait.Timeout/delay) * 3 / 2
	var last time.Time // when the last message was sent
	for n := range messages {
		last = time.Now()
		if _, err := e.SendMessage(beto, ana, strconv.Itoa(n+1)); err != nil {
			t.Fatal(err)
		}
	}
	await(c, func(m *events.Message) bool { return m.Message.GetConversation() == strconv.Itoa(messages) })
	if took := time.Since(last); took < delay {
		t.Fatalf("the last message took %v, want at least %v", took, delay)
	}
}

func TestFaultExpires(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	setFault(t, e, fault.Fault{Kind: fault.Away, Number: "*", ForMS: time.Hour.Milliseconds()})
	setFault(t, e, fault.Fault{Kind: fault.Deaf, Number: "*", ForMS: 30})
	testwait.Eventually(t, "the short fault to expire", func() bool {
		return slices.ContainsFunc(e.Events(0), func(ev referee.Event) bool { return ev.Detail == "ended "+fault.Deaf })
	})
	if got := e.Faults(); len(got) != 1 || got[0].Kind != fault.Away {
		t.Fatalf("active faults = %+v, want only the long one", got)
	}
}

func TestDeafFaultDefersLogin(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana)
	c := pair(t, e, ana)
	c.Disconnect()
	setFault(t, e, fault.Fault{Kind: fault.Deaf, Number: ana})
	x := reopened(t, e, c)
	x.connect()
	testwait.Eventually(t, "the login", func() bool { return e.Stats().Logins == 2 })
	if x.IsLoggedIn() {
		t.Fatal("the login succeeded under the deaf fault")
	}
	e.ClearFaults()
	await[*events.Connected](x, nil)
}

// A phone that is away processes nothing, and catches up in order when it is back.
func TestAwayFaultPausesPhone(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	c := pair(t, e, ana)
	sendTo(t, c, beto, "before")
	inboxOf(t, e, beto, 1)
	if err := e.SetFault(fault.Fault{Kind: fault.Away, Number: beto}); err != nil {
		t.Fatal(err)
	}
	for _, text := range []string{"one", "two", "three"} {
		sendTo(t, c, beto, text)
	}
	testwait.Eventually(t, "the sender's phone to get its copies", func() bool {
		sent, err := e.Sent(ana)
		return err == nil && len(sent) == 4
	})
	if inbox, err := e.Inbox(beto); err != nil || len(inbox) != 1 {
		t.Fatalf("%d messages on a phone that is away, %v", len(inbox), err)
	}
	e.ClearFaults()
	inbox := inboxOf(t, e, beto, 4)
	if inbox[1].Text != "one" || inbox[3].Text != "three" {
		t.Errorf("%+v", inbox)
	}
}
