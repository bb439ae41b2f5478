package referee

import (
	"fmt"
	"testing"
	"time"
)

func TestRatchetVerdicts(t *testing.T) {
	type send struct {
		counter uint32
		login   int
		content byte
		id      string
		want    verdict
	}
	for name, sends := range map[string][]send{
		"in order":                              {{0, 1, 'a', "A", verdictGood}, {1, 1, 'b', "B", verdictGood}, {2, 2, 'c', "C", verdictGood}},
		"counter skipped after a crash":         {{0, 1, 'a', "A", verdictGood}, {2, 2, 'b', "B", verdictGap}, {3, 2, 'c', "C", verdictGood}},
		"network resend":                        {{0, 1, 'a', "A", verdictGood}, {0, 2, 'a', "A", verdictResend}, {1, 2, 'b', "B", verdictGood}},
		"same ID re-encrypted":                  {{0, 1, 'a', "A", verdictGood}, {1, 2, 'b', "A", verdictGood}},
		"one key for two plaintexts":            {{0, 1, 'a', "A", verdictGood}, {0, 2, 'b', "B", verdictFork}},
		"one key, same ID, new ciphertext":      {{0, 1, 'a', "A", verdictGood}, {0, 2, 'b', "A", verdictFork}},
		"same ciphertext with another ID":       {{0, 1, 'a', "A", verdictGood}, {0, 2, 'a', "B", verdictFork}},
		"skipped counter used by a later login": {{0, 1, 'a', "A", verdictGood}, {5, 1, 'b', "B", verdictGap}, {3, 2, 'c', "C", verdictFork}},
		"two frames out of order":               {{1, 1, 'b', "B", verdictGap}, {0, 1, 'a', "A", verdictGood}, {0, 1, 'c', "C", verdictFork}},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRatchets()
			for i, s := range sends {
				got, _ := r.advance(chainID{to: "x"}, step{counter: s.counter, login: s.login, content: [16]byte{s.content}, id: s.id})
				if got != s.want {
					t.Fatalf("send %d: verdict %d, want %d", i+1, got, s.want)
				}
			}
		})
	}
	t.Run("resend is recognized on a long chain", func(t *testing.T) {
		r := newRatchets()
		for i := range uint32(1000) {
			r.advance(chainID{}, step{counter: i, id: fmt.Sprint(i), content: [16]byte{byte(i)}})
		}
		if v, _ := r.advance(chainID{}, step{counter: 999, id: "999", content: [16]byte{byte(999 % 256)}}); v != verdictResend {
			t.Fatal(v)
		}
		if n := len(r.chains[chainID{}].recent); n > maxRecentSteps {
			t.Fatalf("%d steps kept, want at most maxRecentSteps", n)
		}
	})
}

func TestEventsAreNumberedWithoutGaps(t *testing.T) {
	r := New(10)
	for i := range 35 {
		r.Record(Event{Kind: KindKeys, Code: i})
	}
	all := r.Events(0)
	if len(all) < 10 || all[len(all)-1].N != 35 {
		t.Fatalf("%d events, last %d", len(all), all[len(all)-1].N)
	}
	for i := 1; i < len(all); i++ {
		if all[i].N != all[i-1].N+1 || all[i].At.Before(all[i-1].At) {
			t.Fatalf("%+v follows %+v", all[i], all[i-1])
		}
	}
	if late := r.Events(33); len(late) != 2 || late[0].N != 34 {
		t.Fatalf("since 33: %+v", late)
	}
	if none := r.Events(35); none == nil || len(none) != 0 {
		t.Fatalf("events since the last one: got %+v, want an empty list", none)
	}
}

func TestRecentLoginsAreCountedPerDevice(t *testing.T) {
	r := New(10)
	d, other := r.Device("1", "1:1"), r.Device("1", "1:2")
	start := time.Now()
	for i, want := range []int{1, 2, 3, 3, 1} {
		if got := d.recentLocked(start.Add([]time.Duration{0, 1, 9, 11, 30}[i] * time.Second)); got != want {
			t.Errorf("login %d: %d within 10 s, want %d", i+1, got, want)
		}
	}
	if got := other.recentLocked(start); got != 1 {
		t.Errorf("another device's logins were counted: %d", got)
	}
}

// A repeated ID is a duplicate, unless a device requested the resend.
func TestDuplicates(t *testing.T) {
	r := New(10)
	s := r.Sender()
	message := func(id string, resend bool) { s.Message(Event{ID: id}, resend) }
	message("A", false)
	message("A", false) // a duplicate
	s.RetryRequested("A")
	message("A", false) // a requested resend to all devices
	message("A", true)  // a resend to one device needs no request
	message("A", false) // a duplicate, since the request is used up
	message("B", true)
	if got := r.Stats(); got.Messages != 2 || got.Duplicates != 2 {
		t.Fatalf("%+v", got)
	}
}

func TestLoginOverlapsOnlyWithOpenSocket(t *testing.T) {
	r := New(100)
	d := r.Device("1", "1:1@s.whatsapp.net")
	first := d.Login(0, false)
	second := d.Login(first, false)
	if got := r.Stats(); got.Overlaps != 0 || got.Conflicts != 0 || got.Connected != 1 {
		t.Fatalf("after replacing a closed socket: %+v", got)
	}
	third := d.Login(second, true)
	if got := r.Stats(); got.Overlaps != 1 || got.Conflicts != 1 || got.Connected != 1 || got.Logins != 3 {
		t.Fatalf("after replacing an open socket: %+v", got)
	}
	d.Logout(third, "")
	if got := r.Stats(); got.Connected != 0 || d.Logins().Count != 3 || d.Logins().Conflicts != 1 {
		t.Fatalf("%+v %+v", got, d.Logins())
	}
}

func TestReturningToOldChainIsFork(t *testing.T) {
	used := func(session string, chain byte, login int) Received {
		return Received{Session: session, Chain: [32]byte{chain}, Login: login}
	}
	for name, c := range map[string]struct {
		sent  []Received
		forks int64
	}{
		"in order":                          {[]Received{used("a", 1, 1), used("a", 2, 1), used("a", 3, 2)}, 0},
		"late frames within one login":      {[]Received{used("a", 1, 1), used("a", 2, 1), used("a", 1, 1)}, 0},
		"later login reuses an old chain":   {[]Received{used("a", 1, 1), used("a", 2, 1), used("a", 1, 2)}, 1},
		"same chain key in another session": {[]Received{used("a", 1, 1), used("a", 2, 1), used("b", 1, 2)}, 0},
	} {
		r := New(10)
		chains := r.Chains()
		for _, m := range c.sent {
			chains.Check(m, Event{})
		}
		if got := r.Stats().RatchetForks; got != c.forks {
			t.Errorf("%s: %d forks, want %d", name, got, c.forks)
		}
	}
}
