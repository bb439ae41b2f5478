package workload

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"testing"
	"time"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/lib/bubble"
	"session-manager/node/ownership"
)

// fakePhones is an emulator whose inboxes and event log are filled by the test.
type fakePhones struct {
	mu      sync.Mutex // guards the fields below
	inboxes map[string][]phone.Message
	events  []referee.Event
}

func (p *fakePhones) show(number, text string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.inboxes == nil {
		p.inboxes = make(map[string][]phone.Message)
	}
	p.inboxes[number] = append(p.inboxes[number], phone.Message{Content: phone.Content{Text: text}})
}

func (p *fakePhones) log(events ...referee.Event) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.events = append(p.events, events...)
}

func (p *fakePhones) SendMessage(_ context.Context, _, _, text string) (string, error) {
	return "id-" + text, nil
}

func (p *fakePhones) Inbox(_ context.Context, number string) ([]phone.Message, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.inboxes[number]), nil
}

func (p *fakePhones) Events(_ context.Context, since int64) ([]referee.Event, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(p.events), func(e referee.Event) bool { return e.N <= since }), nil
}

// fakeCluster returns the configuration of a load whose sends go to a test server. The server calls handle with the number of earlier
// requests under the same idempotency key, shows the text on the phone as often as handle says, and responds with its status.
func fakeCluster(t *testing.T, handle func(text string, attempt int) (copies, status int)) Config {
	phones := &fakePhones{}
	var mu sync.Mutex // guards attempts
	attempts := make(map[string]int)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var body struct{ To, Message string }
		if err := json.NewDecoder(r.Body).Decode(&body); err != nil {
			t.Error(err)
		}
		mu.Lock()
		defer mu.Unlock()
		key := r.Header.Get("Idempotency-Key")
		copies, status := handle(body.Message, attempts[key])
		attempts[key]++
		for range copies {
			phones.show(body.To, body.Message)
		}
		w.WriteHeader(status)
		fmt.Fprintf(w, `{"message_id":"id-%s"}`, body.Message)
	}))
	t.Cleanup(server.Close)
	client := cluster.NewClient(server.URL)
	message := func(_ ownership.Cliente, n int) Message { return Message{Phone: "ana", Text: fmt.Sprint(n)} }
	return Config{
		Accounts: []ownership.Cliente{1, 2}, Client: func() *cluster.Client { return client }, Phones: phones,
		Outgoing: message, Incoming: message, OutgoingEvery: time.Millisecond, IncomingEvery: time.Millisecond,
	}
}

func TestLoadExposesAClusterThatLosesAndDuplicates(t *testing.T) {
	for _, perAccount := range []bool{false, true} {
		t.Run(fmt.Sprint("PerAccount=", perAccount), func(t *testing.T) {
			config := fakeCluster(t, func(text string, attempt int) (copies, status int) {
				switch {
				case text == "1": // accepted, but never delivered
					return 0, http.StatusOK
				case text == "2" && attempt == 0: // delivered, and delivered again by the retry
					return 1, http.StatusServiceUnavailable
				}
				return 1, http.StatusOK
			})
			config.PerAccount = perAccount
			load := New(config)
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			for _, want := range []int{5, len(config.Accounts) * 20} { // a restart must not reuse texts
				load.Start(ctx)
				err := testkit.Await(ctx, "messages in both directions", func(context.Context) (bool, string, error) {
					return len(load.Outgoing()) >= want && len(load.Incoming()) >= want, "too few", nil
				})
				if load.Stop(); err != nil {
					t.Fatal(err)
				}
			}
			outgoing := load.Outgoing()
			f, err := CheckPhones(ctx, config.Phones, []string{"ana"}, outgoing, 0)
			if err != nil || texts(f.Lost) != "1" || texts(f.Duplicated) != "2" || len(f.Reordered) != 0 {
				t.Errorf("got lost %v, duplicated %v, reordered %v, %v; want 1 lost and 2 duplicated", f.Lost, f.Duplicated, f.Reordered, err)
			}
			if got := len(IDs(outgoing)); got != len(outgoing) {
				t.Errorf("%d of %d messages were accepted when Stop returned, want all", got, len(outgoing))
			}
		})
	}
}

func TestSendGivesUpOnAnInvalidRequest(t *testing.T) {
	load := New(fakeCluster(t, func(_ string, attempt int) (copies, status int) {
		return 0, []int{http.StatusServiceUnavailable, http.StatusUnprocessableEntity, http.StatusOK}[attempt]
	}))
	load.Send(t.Context(), Message{Account: 1, Phone: "ana", Text: "a"})
	if m := load.Outgoing()[0]; m.IsAccepted() || m.Err == nil || len(m.Failures) != 2 {
		t.Errorf("got %v, %v; want an error after two attempts", m, m.Err)
	}
}

func TestSendGivesUpAfterTheTimeout(t *testing.T) {
	config := fakeCluster(t, func(string, int) (copies, status int) { return 0, http.StatusServiceUnavailable })
	config.Timeout = 50 * time.Millisecond
	if m := New(config).Send(t.Context(), Message{Account: 1, Phone: "ana", Text: "a"}); m.IsAccepted() || m.Err == nil {
		t.Errorf("got %v, %v; want an error", m, m.Err)
	}
}

func TestPaceCatchesUpAfterAStall(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 10500*time.Millisecond)
		defer cancel()
		calls := 0
		Pace(ctx, time.Second, func(n int) {
			if calls++; n == 0 {
				time.Sleep(5 * time.Second)
			}
		})
		if calls != 10 {
			t.Errorf("got %d calls, want 10", calls)
		}
	})
}
