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

// chance makes the simulation's random choices. A choice depends on the seed, on what it is about and on the moment of synthetic
// time, and not on which goroutine came first: those that run at the same moment run in any order.
type chance struct{ seed uint64 }

// of returns a number from 0 to below n.
func (c chance) of(n int, about ...string) int {
	h := fnv.New64a()
	fmt.Fprint(h, c.seed, time.Now().UnixNano(), about)
	x := h.Sum64() // whose low bits depend on each other: the finish of splitmix64 mixes them
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return int((x ^ x>>31) % uint64(max(n, 1)))
}

// trace is what happened in a simulation, in synthetic time.
type trace struct {
	begun time.Time

	mu    sync.Mutex // guards what follows
	lines []string
	told  int // lines that since has returned
	over  bool
}

func (t *trace) add(format string, arguments ...any) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.over {
		return
	}
	t.lines = append(t.lines, fmt.Sprintf("%14.9f ", time.Since(t.begun).Seconds())+fmt.Sprintf(format, arguments...))
}

// end says that nothing is of interest any more.
func (t *trace) end() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.over = true
}

// String returns a line for each thing that happened. What happened at the same moment is in the order of its text.
func (t *trace) String() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return strings.Join(sorted(t.lines), "\n") + "\n"
}

func sorted(lines []string) []string { return slices.Sorted(slices.Values(lines)) }

// simLog has what a node logs in the trace, where that is wanted: the text, and which cliente it is about.
type simLog struct {
	node    *simNode
	process string
}

func (l simLog) Enabled(_ context.Context, level slog.Level) bool {
	return l.node.sim.scripted && level >= slog.LevelInfo && !l.node.SawEnd(l.process) // the dead say nothing
}

func (l simLog) Handle(_ context.Context, r slog.Record) error {
	about := l.node.name + " says"
	r.Attrs(func(a slog.Attr) bool {
		if a.Key == "cliente" {
			about += " of cliente " + a.Value.String()
		}
		return true
	})
	l.node.sim.trace.add("%s: %s", about, r.Message)
	return nil
}

func (l simLog) WithAttrs([]slog.Attr) slog.Handler { return l }
func (l simLog) WithGroup(string) slog.Handler      { return l }
