package endtoend_test

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"

	"session-manager/bench/testkit/cluster"
	"session-manager/node/lib/testwait"
)

// callback is a program for WhatsApp's Cloud API, which confirms its webhook and takes calls, or refuses them.
type callback struct {
	t        *testing.T
	mu       sync.Mutex // guards what follows
	isAway   bool
	refused  [][]byte // bodies
	accepted [][]byte
}

const appSecret = "the program's own secret"

func (c *callback) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.Method == http.MethodGet {
		if r.URL.Query().Get("hub.verify_token") == "letmein" && r.URL.Query().Get("inbox") == "7" {
			_, _ = io.WriteString(w, r.URL.Query().Get("hub.challenge"))
		}
		return
	}
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return // its node was killed
	}
	mac := hmac.New(sha256.New, []byte(appSecret))
	mac.Write(body)
	if r.Header.Get("X-Hub-Signature-256") != "sha256="+hex.EncodeToString(mac.Sum(nil)) {
		c.t.Errorf("%v does not verify %s", r.Header, body)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.isAway {
		c.refused = append(c.refused, body)
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	c.accepted = append(c.accepted, body)
}

// leave has the program refuse calls, or take them again.
func (c *callback) leave(isAway bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.isAway = isAway
}

// got returns the bodies that have a text.
func (c *callback) got(text string) (refused, accepted [][]byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	of := func(all [][]byte) (found [][]byte) {
		for _, body := range all {
			if bytes.Contains(body, []byte(text)) {
				found = append(found, body)
			}
		}
		return found
	}
	return of(c.refused), of(c.accepted)
}

// A callback that software sets by several nodes at once is one webhook, beside the account's others.
func TestCallbackIsOneWebhook(t *testing.T) {
	t.Parallel()
	w := joinShared(t, cluster.Postgres, 1)
	c, nodes := w.clientes[0], w.Nodes()
	server := httptest.NewServer(&callback{t: t})
	defer server.Close()
	w.order(nodes[1], "POST", "", fmt.Sprintf(`{"url":%q,"format":"cloud"}`, server.URL+"/callback?inbox=7"), c, http.StatusCreated)
	expect := func(want int) {
		t.Helper()
		var list struct{ Webhooks []shown }
		w.ask(nodes[0], "GET", "/webhooks", c, nil, http.StatusOK, &list)
		if len(list.Webhooks) != want {
			t.Errorf("there are %d webhooks, want %d", len(list.Webhooks), want)
		}
	}
	var asks sync.WaitGroup
	for i := range 6 {
		asks.Go(func() {
			status, answer, err := w.say(nodes[i%2], "POST", "/N/subscribed_apps", c,
				`{"override_callback_uri":"`+server.URL+`/callback?inbox=7","verify_token":"letmein"}`)
			if err != nil || status != http.StatusOK {
				t.Errorf("set a callback: %d %s, %v", status, answer, err)
			}
		})
	}
	asks.Wait()
	expect(2)
	w.ask(nodes[1], "DELETE", "/N/subscribed_apps", c, nil, http.StatusOK, nil)
	expect(1)
}

// A program for the Cloud API gets an event in the same bytes at each try, also from the next owner: it knows a repetition by them. Each
// call is signed with the program's secret, and the states of a message come in their order.
func TestCloudWebhookOutlivesItsOwner(t *testing.T) {
	t.Parallel()
	w := begin(t, 1, cluster.Options{Nodes: 2, Store: cluster.Postgres, NodeArgs: []string{cluster.AllowPrivate}})
	c, nodes := w.clientes[0], w.Nodes()
	program := &callback{t: t}
	server := httptest.NewServer(program)
	defer server.Close()
	order := `{"url":"` + server.URL + `/callback?inbox=7","format":"cloud","verify_token":%q,"secret":"` + appSecret + `"}`
	w.order(nodes[0], "POST", "", fmt.Sprintf(order, "wrong"), c, http.StatusBadRequest)
	made := w.order(nodes[1], "POST", "", fmt.Sprintf(order, "letmein"), c, http.StatusCreated)
	if made.Secret != appSecret {
		t.Errorf("the secret is %q", made.Secret)
	}
	if !w.order(nodes[0], "POST", "/"+made.ID+"/test", "", c, http.StatusOK).OK {
		t.Error("the test call was not taken")
	}

	program.leave(true)
	id := w.write(c, "hola")
	testwait.Eventually(t, "a refused call", func() bool { refused, _ := program.got("hola"); return len(refused) > 0 })
	former := w.owner(c)
	former.Kill()
	w.back(w.clientes, former)
	before, _ := program.got("hola")
	program.leave(false)
	testwait.Eventually(t, "a call of the next owner", func() bool { _, accepted := program.got("hola"); return len(accepted) > 0 })
	_, after := program.got("hola")
	for _, body := range append(before, after...) {
		if !bytes.Equal(body, before[0]) {
			t.Errorf("one event is\n%s and\n%s", before[0], body)
		}
	}
	var got struct {
		Entry []struct {
			ID      string
			Changes []struct {
				Value struct {
					Metadata map[string]string
					Contacts []struct {
						Phone string `json:"wa_id"`
					}
					Messages []struct{ ID, From string }
				}
			}
		}
	}
	w.must(json.Unmarshal(before[0], &got))
	v := got.Entry[0].Changes[0].Value
	if got.Entry[0].ID != c.String() || v.Metadata["display_phone_number"] != cluster.NumberOf(c) || v.Contacts[0].Phone != w.ana ||
		v.Messages[0].From != w.ana || v.Messages[0].ID == id {
		t.Errorf("%s", before[0])
	}

	w.send(w.Client(former), c, "how are you?")
	states := func() (all []string) {
		_, bodies := program.got(`"statuses"`)
		for _, body := range bodies {
			_, rest, _ := bytes.Cut(body, []byte(`"status":"`))
			state, _, _ := strings.Cut(string(rest), `"`)
			all = append(all, state)
		}
		return slices.Compact(all) // a call whose answer was late comes again
	}
	testwait.Eventually(t, "the states of a message", func() bool { return len(states()) > 1 })
	if all := states(); all[0] != "sent" || all[1] != "delivered" {
		t.Errorf("the states are %q", all)
	}
	w.clean(0)
}
