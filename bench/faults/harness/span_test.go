package harness

import (
	"strings"
	"testing"
	"time"

	"session-manager/bench/testkit/workload"
)

// A wait counts where its cliente had a session, and each moment once.
func TestWaitWithoutAbsence(t *testing.T) {
	base := time.Now().Add(-time.Hour)
	at := func(second int) time.Time { return base.Add(time.Duration(second) * time.Second) }
	wait := Span{at(10), at(20)}
	for name, test := range map[string]struct {
		others []Span
		want   int
	}{
		"nothing beside":       {nil, 10},
		"before and after":     {[]Span{{at(1), at(9)}, {at(21), at(30)}}, 10},
		"at its beginning":     {[]Span{{at(5), at(13)}}, 7},
		"at its end":           {[]Span{{at(18), at(30)}}, 8},
		"within":               {[]Span{{at(12), at(13)}, {at(15), at(17)}}, 7},
		"overlapping, mixed":   {[]Span{{at(14), at(18)}, {at(12), at(15)}}, 4},
		"one within the other": {[]Span{{at(11), at(19)}, {at(12), at(13)}}, 2},
		"all of it":            {[]Span{{at(1), at(30)}}, 0},
	} {
		if got := wait.Without(test.others); got != time.Duration(test.want)*time.Second {
			t.Errorf("%s: %v, want %d s", name, got, test.want)
		}
	}
	events := []workload.SocketEvent{
		{At: at(0), Login: true}, {At: at(12)}, {At: at(13), Login: true}, {At: at(14), Login: true},
		{At: at(15)}, // another socket stays
		{At: at(17)},
	}
	if got := wait.Without(offlineSpans(events)); got != 6*time.Second {
		t.Errorf("%v of the wait with a session, want 6 s", got)
	}
}

// Sockets as the emulator logs them: a gap is where a device has none.
func TestGaps(t *testing.T) {
	type moment = workload.SocketEvent
	begun := time.Now()
	at := func(s float64) time.Time { return begun.Add(time.Duration(s * float64(time.Second))) }
	in := func(s float64) moment { return moment{At: at(s), Login: true} }
	out := func(s float64) moment { return moment{At: at(s)} }
	for _, c := range []struct {
		name    string
		moments []moment
		want    string
	}{
		{"never gone", []moment{in(-5)}, "[]"},
		{"a move", []moment{in(-5), out(2), in(2.5)}, "[500ms]"},
		{"gone before", []moment{in(-5), out(-2), in(2)}, "[]"},
		{"an overlap is no gap: the new socket comes first", []moment{in(-5), in(2), out(2.1)}, "[]"},
		{"two moves", []moment{in(-5), out(2), in(3), out(4), in(6)}, "[1s 2s]"},
		{"not back", []moment{in(-5), out(7)}, "[3s]"},
		{"back after the span", []moment{in(-5), out(7), in(12)}, "[3s]"},
	} {
		if got := gapsOf(c.moments, begun, at(10)); text(got) != c.want {
			t.Errorf("%s: %v, want %s", c.name, got, c.want)
		}
	}
}

func text(all []time.Duration) string {
	var words []string
	for _, d := range all {
		words = append(words, d.String())
	}
	return "[" + strings.Join(words, " ") + "]"
}
