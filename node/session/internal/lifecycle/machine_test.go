package lifecycle

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"session-manager/node/account"
)

var start = time.Date(2026, 1, 4, 12, 0, 0, 0, time.UTC)

// TestTranscripts runs the transcripts in testdata, which take a session through its states. Each command is an event.
// The argument "after" advances the clock first, and the command "closed" reports the Ended event for the preceding
// Close effect.
func TestTranscripts(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		var m Machine
		var now time.Time
		var last []Effect
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			if d.HasArg("after") {
				now = now.Add(duration(t, d, "after"))
			}
			switch d.Cmd {
			case "new":
				now = start
				m = New(now, 3)
				last = m.Step(now, Begin{})
			case "report":
				m.Report()
				last = nil
			case "closed":
				last = m.Step(now, Ended{last[0].(Close).How})
			default:
				last = m.Step(now, parseEvent(t, d))
			}
			out := render(&m)
			for _, e := range last {
				out += "\n  -> " + describe(e)
			}
			return out + "\n"
		})
	})
}

func duration(t *testing.T, d *datadriven.TestData, key string) time.Duration {
	var text string
	d.MaybeScanArgs(t, key, &text)
	if text == "" {
		return 0
	}
	value, err := time.ParseDuration(text)
	if err != nil {
		d.Fatalf(t, "%v", err)
	}
	return value
}

// render returns what callers see, and the phase.
func render(m *Machine) string {
	snap := m.Snapshot()
	out := fmt.Sprintf("%s, %s", snap.State, m.Phase())
	for _, flag := range []struct {
		set  bool
		text string
	}{
		{snap.Pending, "pending"}, {snap.Ending, "ending"}, {snap.QR != "", "qr=" + snap.QR},
		{snap.Pairing.Method != "", "by=" + snap.Pairing.Method}, {snap.Pairing.Stage != "", "stage=" + snap.Pairing.Stage},
		{snap.Attempts > 0, fmt.Sprintf("attempts=%d", snap.Attempts)}, {snap.LastError.Code != "", "error=" + snap.LastError.Code},
		{snap.Unconfirmed, "unconfirmed"},
		{snap.Restriction.Code != 0, fmt.Sprintf("restriction=%d", snap.Restriction.Code)},
		{snap.Name != "" && snap.Name != "Ana", "name=" + snap.Name},
	} {
		if flag.set {
			out += " " + flag.text
		}
	}
	return out
}

func parseEvent(t *testing.T, d *datadriven.TestData) Event {
	text := func(key string) (s string) {
		d.MaybeScanArgs(t, key, &s)
		return s
	}
	number := func(key string) (n int) {
		d.MaybeScanArgs(t, key, &n)
		return n
	}
	errTest := errors.New("the reason")
	switch d.Cmd {
	case "found":
		var unreachable error
		if d.HasArg("unreachable") {
			unreachable = errTest
		}
		return Found{Phone: text("phone"), Unconfirmed: d.HasArg("unconfirmed"), Unproven: d.HasArg("unproven"), Unreachable: unreachable,
			Interrupted: d.HasArg("interrupted")}
	case "elapsed":
		return Elapsed{}
	case "returned":
		return StoreRecovered{}
	case "refreshed":
		return Refreshed{In: duration(t, d, "in")}
	case "refresh-failed":
		return Refreshed{Err: errTest}
	case "deleted":
		return Deleted{}
	case "delete-failed":
		return DeleteFailed{account.CodeStoreUnavailable, errTest}
	case "request":
		return Request{WantsQR: d.HasArg("qr")}
	case "restart":
		return Restart{SettingsChanged: d.HasArg("anew")}
	case "halt":
		return Halt{}
	case "unlink":
		return Unlink{Confirmed: !d.HasArg("unconfirmed")}
	case "stop":
		return Stop{}
	case "codes":
		return Codes{strings.Split(text("list"), "/")}
	case "new-secret":
		return NewSecret{Old: text("old"), New: text("new")}
	case "phone-code":
		return PhoneCode{"ABCD-EFGH"}
	case "passkey-asked":
		return PasskeyRequested{"{}"}
	case "passkey-taken":
		if d.HasArg("handoff") {
			return PasskeyAccepted{}
		}
		return PasskeyAccepted{"ABCD-EFGH"}
	case "scanned":
		return Scanned{}
	case "renewal":
		return Renewal{}
	case "logged-in":
		return LoggedIn{Phone: "+549", LID: "7", Name: "Ana"}
	case "named":
		return NameChanged{Name: text("name")}
	case "overdue":
		return Overdue{}
	case "dropped":
		return Dropped{}
	case "login-refused":
		return LoginRefused{number("reason"), "the reason"}
	case "stream-failed":
		return StreamFailed{text("code")}
	case "ended":
		return Ended{parseEnding(t, d, text("how"), errTest)}
	}
	d.Fatalf(t, "unknown event %s", d.Cmd)
	return nil
}

func parseEnding(t *testing.T, d *datadriven.TestData, how string, errTest error) Ending {
	var code, phone string
	d.MaybeScanArgs(t, "code", &code)
	d.MaybeScanArgs(t, "phone", &phone)
	restriction := account.Restriction{Code: 406, Reason: "406: banned"}
	ending, ok := map[string]Ending{
		"stopped": Stopped{errors.New("handed over")}, "ordered": Ordered{}, "lost": Lost{code, errTest}, "broken": Broken{code, errTest},
		"pairing-failed": Refused{account.AuthFailure, CodePairing, errTest},
		"unlinked":       Refused{account.DisconnectedLogout, CodeLoggedOut, errTest},
		"banned":         Banned{duration(t, d, "for"), errTest}, "known": Known{restriction, "+549"}, "halted": Halted{Phone: phone},
		"crashed": Crashed{&account.QuarantinedError{Remaining: 10 * time.Minute, Cause: "panic"}}, "outdated": Outdated{},
		"replaced":  Replaced{},
		"contested": Contested{},
	}[how]
	if !ok {
		d.Fatalf(t, "unknown ending %s", how)
	}
	return ending
}

func describe(e Effect) string {
	name := strings.TrimPrefix(fmt.Sprintf("%T", e), "lifecycle.")
	switch e := e.(type) {
	case Read:
		if e.Probe {
			return name + " once the store writes"
		}
	case Connect:
		return fmt.Sprintf("%s within %v", name, e.Deadline)
	case Deadline:
		return fmt.Sprintf("%s in %v", name, e.In)
	case Close:
		return fmt.Sprintf("%s: %s", name, strings.TrimPrefix(fmt.Sprintf("%T", e.How), "lifecycle."))
	case Delete:
		if e.Why.Code != 0 {
			return fmt.Sprintf("%s because of %d", name, e.Why.Code)
		}
	case Wait:
		if e.Store {
			name += " for the store,"
		}
		if e.Version {
			name += " for another version,"
		}
		switch {
		case e.For.Forever():
			return name
		case e.For.Min == e.For.Max:
			return fmt.Sprintf("%s for %v", name, e.For.Min)
		}
		return fmt.Sprintf("%s for %v to %v", name, e.For.Min, e.For.Max)
	case Finish:
		return fmt.Sprintf("%s: %v", name, e.Cause)
	}
	return name
}
