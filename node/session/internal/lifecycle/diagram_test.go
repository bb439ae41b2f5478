package lifecycle

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
)

// walker is a machine together with the external state that decides which events are possible.
type walker struct {
	m      Machine
	linked bool   // a device is stored
	cause  string // why the device is being deleted
	close  Ending // from the last step's Close
}

// TestDiagram explores every possible sequence of events, and compares the transitions with DESIGN.md: the table there
// lists all of them, the diagram some.
func TestDiagram(t *testing.T) {
	edges := map[[2]string][]string{}
	seen := map[string]bool{}
	var next []walker
	for _, linked := range []bool{false, true} {
		m := New(start, 3)
		m.Step(start, Begin{})
		next = append(next, walker{m: m, linked: linked})
	}
	// far enough apart that pacing never waits, and close enough that no connection is stable
	for at := start; len(next) > 0; at = at.Add(11 * time.Second) {
		var following []walker
		for _, w := range next {
			for _, e := range w.possible() {
				to, cause := w.step(at, e)
				from, into := string(w.m.snapshot.State), string(to.m.snapshot.State)
				if to.m.phase == Over {
					into = "[*]"
				}
				if edge := [2]string{from, into}; from != into && !slices.Contains(edges[edge], cause) {
					edges[edge] = append(edges[edge], cause)
				}
				if key := to.key(); !seen[key] && to.m.phase != Over {
					seen[key] = true
					following = append(following, to)
				}
			}
		}
		next = following
	}
	design, err := os.ReadFile("../../DESIGN.md")
	if err != nil {
		t.Fatal(err)
	}
	if want := table(edges); !strings.Contains(string(design), want) {
		t.Errorf("the transition table in ../../DESIGN.md is out of date; want:\n%s", want)
	}
	drawn := regexp.MustCompile(`(?m)^    (\S+) --> (\S+) : (.*)$`).FindAllStringSubmatch(string(design), -1)
	if len(drawn) == 0 {
		t.Error("found no diagram in ../../DESIGN.md")
	}
	for _, arrow := range drawn {
		for cause := range strings.SplitSeq(arrow[3], ", ") {
			if !slices.Contains(edges[[2]string{arrow[1], arrow[2]}], cause) {
				t.Errorf("the diagram in ../../DESIGN.md has an arrow that the machine does not have: %s", arrow[0])
			}
		}
	}
	t.Logf("explored %d states", len(seen))
}

// possible returns the events that may come next.
func (w *walker) possible() []Event {
	errTest := errors.New("the reason")
	lost := func(code string) Event { return Ended{Lost{code, errTest}} }
	if w.close != nil {
		return []Event{Ended{w.close}}
	}
	events := []Event{Restart{}, Halt{}, Unlink{}, Request{WantsQR: true}}
	switch w.m.phase {
	case Reading:
		phone := ""
		if w.linked {
			phone = "+549"
		}
		events = append(events, Found{Phone: phone}, lost(account.CodeStoreUnavailable), Ended{Broken{CodeCorrupt, errTest}})
		if w.linked {
			events = append(events, Found{Phone: phone, Unproven: true})
		}
		if w.m.snapshot.LastError.Code == "" && w.m.snapshot.State == account.Initializing { // left by a previous owner
			events = append(events, Ended{Halted{Phone: phone}}, Ended{Crashed{&account.QuarantinedError{Remaining: time.Minute}}},
				Ended{Known{Restriction: account.Restriction{Code: 406}}})
		}
	case Connecting, Showing, Online:
		events = append(events, Dropped{}, lost(account.CodeUnreachable), Ended{Broken{CodePanic, errTest}},
			StreamFailed{"503"}, StreamFailed{"403"}, StreamFailed{"402"})
		switch {
		case !w.linked && w.m.phase == Connecting:
			events = append(events, Codes{[]string{"a", "b"}}, Overdue{}, LoginRefused{Reason: 409})
		case !w.linked:
			events = append(events, Scanned{}, PhoneCode{"ABCD-EFGH"}, Renewal{}, Overdue{},
				Ended{Refused{account.AuthFailure, CodePairing, errTest}})
		case w.m.phase == Online:
			events = append(events, Ended{Replaced{}}, Ended{Contested{}}, Ended{Refused{account.DisconnectedLogout, CodeLoggedOut, errTest}},
				Renewal{})
		default:
			events = append(events, LoggedIn{}, Overdue{}, Renewal{})
			for _, reason := range []int{401, 402, 403, 405, 409, 429} {
				events = append(events, LoginRefused{Reason: reason})
			}
		}
	case Deleting:
		events = append(events, Deleted{}, DeleteFailed{account.CodeStoreUnavailable, errTest})
	case Refreshing:
		events = append(events, Refreshed{}, Refreshed{Err: errTest})
	default:
		events = append(events, Elapsed{})
		if w.m.snapshot.State == account.Error && w.m.snapshot.LastError.Code == CodeOutdated {
			events = append(events, Refreshed{})
		}
		if w.m.phase == Pausing {
			events = append(events, StoreRecovered{})
		}
	}
	return events
}

// step applies an event, and returns the cause to list if it changes the state.
func (w walker) step(at time.Time, e Event) (to walker, cause string) {
	to = w
	to.close = nil
	cause = strings.TrimPrefix(fmt.Sprintf("%T", e), "lifecycle.")
	switch e := e.(type) {
	case Ended:
		cause = strings.TrimPrefix(fmt.Sprintf("%T", e.How), "lifecycle.")
		to.cause = cause
	case Scanned:
		to.linked = true
	case Deleted:
		to.linked, cause = false, w.cause
	case DeleteFailed:
		cause = "Lost"
	case Refreshed:
		cause = "Unrefreshed"
	}
	for _, effect := range to.m.Step(at, e) {
		if c, ok := effect.(Close); ok {
			to.close = c.How
		}
	}
	if to.m.phase == Deleting && w.m.phase != Deleting && to.m.unlinking != w.m.unlinking {
		to.cause = "Unlink"
	}
	if to.m.snapshot.State == account.NotInitialized {
		cause = "Halted"
	}
	return to, cause
}

// key returns a string that is equal for walkers with the same future transitions.
func (w *walker) key() string {
	m := &w.m
	cause := ""
	if m.phase == Deleting {
		cause = w.cause
	}
	return fmt.Sprint(m.phase, m.snapshot.State, m.failures.withoutQR, min(m.failures.replaced, maxReplaced+1),
		m.paired, m.noClient, m.renewal, len(m.codes), m.linking, m.unproven, m.restarting, m.halting, m.unlinking,
		m.snapshot.Stopped, w.linked, cause, fmt.Sprintf("%T", w.close))
}

// table returns the transition table in Markdown, with a row for each source state.
func table(edges map[[2]string][]string) string {
	rows := map[string][]string{}
	for edge, causes := range edges {
		slices.Sort(causes)
		rows[edge[0]] = append(rows[edge[0]], fmt.Sprintf("%s: %s", edge[1], strings.Join(causes, ", ")))
	}
	var lines []string
	for from, to := range rows {
		slices.Sort(to)
		lines = append(lines, fmt.Sprintf("| %s | %s |", from, strings.Join(to, "; ")))
	}
	slices.Sort(lines)
	return "| from | to, and the event or ending that leads there |\n|---|---|\n" + strings.Join(lines, "\n") + "\n"
}
