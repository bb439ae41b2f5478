package cluster

import (
	"context"
	"fmt"
	"hash/fnv"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"
)

// chance makes the simulation's random choices. A choice depends on the seed, its subject and the fake time, but not on
// the order of calls, because goroutines that wake at the same instant run in any order.
type chance struct{ seed uint64 }

// of returns a number in [0, n).
func (c chance) of(n int, about ...string) int {
	h := fnv.New64a()
	fmt.Fprint(h, c.seed, time.Now().UnixNano(), about)
	x := h.Sum64() // the splitmix64 finalizer below mixes its correlated low bits
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return int((x ^ x>>31) % uint64(max(n, 1)))
}

// trace records the events of a simulation with their fake times.
type trace struct {
	start time.Time

	mu       sync.Mutex // guards the fields below
	lines    []string
	consumed int // number of lines that since has returned
	ended    bool
}

func (t *trace) add(format string, arguments ...any) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.ended {
		return
	}
	t.lines = append(t.lines, fmt.Sprintf("%14.9f ", time.Since(t.start).Seconds())+fmt.Sprintf(format, arguments...))
}

// end stops recording.
func (t *trace) end() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.ended = true
}

// String returns one line per event. Simultaneous events are sorted by text.
func (t *trace) String() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return strings.Join(sorted(t.lines), "\n") + "\n"
}

func sorted(lines []string) []string { return slices.Sorted(slices.Values(lines)) }

// simLog is a slog.Handler that adds a node's messages, and the account or check that each concerns, to the trace of a scripted
// simulation.
type simLog struct {
	node    *simNode
	process string
}

func (l simLog) Enabled(_ context.Context, level slog.Level) bool {
	return l.node.sim.scripted && level >= slog.LevelInfo && !l.node.SawExit(l.process) // a killed process logs nothing
}

func (l simLog) Handle(_ context.Context, r slog.Record) error {
	about := l.node.name + " says"
	r.Attrs(func(a slog.Attr) bool {
		if a.Key == "cliente" || a.Key == "check" {
			about += " of " + a.Key + " " + a.Value.String()
		}
		return true
	})
	l.node.sim.trace.add("%s: %s", about, r.Message)
	return nil
}

func (l simLog) WithAttrs([]slog.Attr) slog.Handler { return l }
func (l simLog) WithGroup(string) slog.Handler      { return l }
