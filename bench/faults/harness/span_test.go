package harness

import (
	"strings"
	"testing"
	"time"

	"session-manager/bench/testkit/workload"
)

func TestSpanWithout(t *testing.T) {
	base := time.Now().Add(-time.Hour)
	at := func(second int) time.Time { return base.Add(time.Duration(second) * time.Second) }
	wait := Span{at(10), at(20)}
	for name, test := range map[string]struct {
		others []Span
		want   int
	}{
		"no other spans":     {nil, 10},
		"before and after":   {[]Span{{at(1), at(9)}, {at(21), at(30)}}, 10},
		"at the start":       {[]Span{{at(5), at(13)}}, 7},
		"at the end":         {[]Span{{at(18), at(30)}}, 8},
		"within":             {[]Span{{at(12), at(13)}, {at(15), at(17)}}, 7},
		"overlapping, mixed": {[]Span{{at(14), at(18)}, {at(12), at(15)}}, 4},
		"nested":             {[]Span{{at(11), at(19)}, {at(12), at(13)}}, 2},
		"fully covered":      {[]Span{{at(1), at(30)}}, 0},
	} {
		if got := wait.Without(test.others); got != time.Duration(test.want)*time.Second {
			t.Errorf("%s: got %v, want %d s", name, got, test.want)
		}
	}
	events := []workload.SocketEvent{
		{At: at(0), Login: true}, {At: at(12)}, {At: at(13), Login: true}, {At: at(14), Login: true},
		{At: at(15)}, // another socket is still open
		{At: at(17)},
	}
	if got := wait.Without(offlineSpans(events)); got != 6*time.Second {
		t.Errorf("got %v online, want 6 s", got)
	}
}

// A gap is a period in which a device has no socket.
func TestGaps(t *testing.T) {
	type event = workload.SocketEvent
	start := time.Now()
	at := func(s float64) time.Time { return start.Add(time.Duration(s * float64(time.Second))) }
	in := func(s float64) event { return event{At: at(s), Login: true} }
	out := func(s float64) event { return event{At: at(s)} }
	for _, c := range []struct {
		name   string
		events []event
		want   string
	}{
		{"always connected", []event{in(-5)}, "[]"},
		{"a move", []event{in(-5), out(2), in(2.5)}, "[500ms]"},
		{"disconnected before the span", []event{in(-5), out(-2), in(2)}, "[]"},
		{"overlapping sockets", []event{in(-5), in(2), out(2.1)}, "[]"},
		{"two moves", []event{in(-5), out(2), in(3), out(4), in(6)}, "[1s 2s]"},
		{"never reconnected", []event{in(-5), out(7)}, "[3s]"},
		{"reconnected after the span", []event{in(-5), out(7), in(12)}, "[3s]"},
	} {
		if got := gapsOf(c.events, start, at(10)); formatDurations(got) != c.want {
			t.Errorf("%s: got %v, want %s", c.name, got, c.want)
		}
	}
}

func formatDurations(all []time.Duration) string {
	var words []string
	for _, d := range all {
		words = append(words, d.String())
	}
	return "[" + strings.Join(words, " ") + "]"
}
