package gossip

import (
	"bytes"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"

	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
)

// probeEnds is how long TestMain waits for goroutines. memberlist's Shutdown doesn't wait for a probe in flight, which
// can take several probe intervals on a busy machine.
const probeEnds = testwait.Timeout

func TestMain(m *testing.M) {
	code := m.Run()
	leak := goleak.Find()
	for end := time.Now().Add(probeEnds); leak != nil && time.Now().Before(end); {
		leak = goleak.Find() // Find sleeps between its own retries
	}
	if code == 0 && leak != nil {
		fmt.Fprintln(os.Stderr, leak)
		code = 1
	}
	os.Exit(code)
}

func start(t *testing.T, name string, secret []byte, seeds ...string) *Gossip {
	t.Helper()
	var secrets [][]byte
	if secret != nil {
		secrets = [][]byte{secret}
	}
	g, err := Start(Config{Name: name, Bind: "127.0.0.1:0", Secrets: secrets, Seeds: func() []string { return seeds },
		Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = g.Close() })
	return g
}

// waitAlive waits until g sees exactly these names.
func waitAlive(t *testing.T, g *Gossip, want ...string) {
	t.Helper()
	deadline := time.After(testwait.Timeout)
	for {
		changed := g.Changed()
		var names []string
		for _, m := range g.Alive() {
			names = append(names, m.Name)
		}
		if slices.Equal(names, want) {
			return
		}
		select {
		case <-changed:
		case <-deadline:
			t.Fatalf("%s sees %v, want %v", g.cfg.Name, names, want)
		}
	}
}

func TestJoinLeaveCrash(t *testing.T) {
	a := start(t, "a", nil)
	b := start(t, "b", nil, a.Addr())
	c := start(t, "c", nil, a.Addr())
	for _, g := range []*Gossip{a, b, c} {
		waitAlive(t, g, "a", "b", "c")
	}
	if err := c.Leave(testwait.Timeout); err != nil {
		t.Fatal(err)
	}
	_ = c.Close()
	waitAlive(t, a, "a", "b")
	waitAlive(t, b, "a", "b")
	_ = b.Close() // without Leave, like a crash
	waitAlive(t, a, "a")
}

func TestRestartTakesTheNameBack(t *testing.T) {
	testbin.Full(t)
	a := start(t, "a", nil)
	b := start(t, "b", nil, a.Addr())
	waitAlive(t, a, "a", "b")
	_ = b.Close()
	waitAlive(t, a, "a")
	again := start(t, "b", nil, a.Addr()) // on another port
	waitAlive(t, a, "a", "b")
	testwait.Eventually(t, "b to be at its new address", func() bool {
		return slices.Contains(a.Alive(), Member{Name: "b", Address: again.Addr()})
	})
}

// The restart tests would also pass without reclaiming, only later, because memberlist forgets a dead node after 30 s.
func TestNameOfDeadNodeCanBeReclaimedImmediately(t *testing.T) {
	mc, err := Config{Name: "a", Bind: "127.0.0.1:0"}.memberlist()
	if err != nil {
		t.Fatal(err)
	}
	if got := mc.DeadNodeReclaimTime; got <= 0 || got > mc.GossipInterval {
		t.Errorf("DeadNodeReclaimTime = %v, want more than 0 (never) and at most %v", got, mc.GossipInterval)
	}
}

// lines collects log lines.
type lines struct {
	mu  sync.Mutex // guards all
	all []string
}

func (l *lines) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.all = append(l.all, string(p))
	return len(p), nil
}

// A node that is killed and restarts immediately at another address is alive there as soon as its previous process is
// found dead. The others log the conflict once.
func TestRestartAtNewAddressIsLoggedOnce(t *testing.T) {
	testbin.Full(t)
	var log lines
	var mu sync.Mutex // guards seeds
	var seeds []string
	a, err := Start(Config{Name: "a", Bind: "127.0.0.1:0",
		Log:   slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelWarn})),
		Seeds: func() []string { mu.Lock(); defer mu.Unlock(); return seeds }})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = a.Close() })
	b := start(t, "b", nil, a.Addr())
	waitAlive(t, a, "a", "b")
	_ = b.Close() // without Leave, like a crash
	again := start(t, "b", nil, a.Addr())
	mu.Lock()
	seeds = []string{again.Addr()} // as registered in etcd
	mu.Unlock()
	a.SeedsChanged()
	moved := func() bool {
		return slices.ContainsFunc(a.Alive(), func(m Member) bool { return m.Name == "b" && m.Address == again.Addr() })
	}
	testwait.Eventually(t, "b to be at its new address", moved)
	log.mu.Lock()
	defer log.mu.Unlock()
	conflicts := 0
	for _, line := range log.all {
		if strings.Contains(line, "two addresses") || strings.Contains(line, "Conflicting") {
			conflicts++
		}
	}
	if conflicts > 1 {
		t.Errorf("logged %d times, want at most once:\n%s", conflicts, strings.Join(log.all, ""))
	}
}

func TestWrongSecretStaysOut(t *testing.T) {
	a := start(t, "a", bytes.Repeat([]byte{1}, 32))
	b := start(t, "b", bytes.Repeat([]byte{2}, 32), a.Addr())
	c := start(t, "c", nil, a.Addr())
	d := start(t, "d", bytes.Repeat([]byte{1}, 32), a.Addr())
	waitAlive(t, d, "a", "d")
	waitAlive(t, a, "a", "d")
	waitAlive(t, b, "b")
	waitAlive(t, c, "c")
}

func TestUseRemovesEveryFormerSecret(t *testing.T) {
	secret := func(b byte) []byte { return bytes.Repeat([]byte{b}, 32) }
	g := start(t, "a", secret(1))
	for _, want := range [][][]byte{{secret(1), secret(2)}, {secret(3), secret(4)}} {
		if err := g.Use(want); err != nil {
			t.Fatal(err)
		}
		if got := g.ring.GetKeys(); !slices.EqualFunc(got, want, bytes.Equal) {
			t.Errorf("got the secrets %x, want %x", got, want)
		}
	}
}

func TestNameConflictIsNoticed(t *testing.T) {
	a := start(t, "same", nil)
	start(t, "same", nil, a.Addr())
	testwait.Eventually(t, "the name conflict to be noticed", func() bool { return a.Conflict() != nil })
}

func TestBadAddresses(t *testing.T) {
	for _, cfg := range []Config{{Bind: "nonsense"}, {Bind: "127.0.0.1:x"}, {Bind: "127.0.0.1:0", Advertise: "x"}} {
		cfg.Name, cfg.Log, cfg.Seeds = "a", slog.New(slog.DiscardHandler), func() []string { return nil }
		if _, err := Start(cfg); err == nil {
			t.Errorf("%+v is accepted", cfg)
		}
	}
}
