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

// cloudEndpoint is the webhook endpoint of a Cloud API client. It responds to the verification challenge and checks
// signatures.
type cloudEndpoint struct {
	t        *testing.T
	mu       sync.Mutex // guards the fields below
	failing  bool
	rejected [][]byte // request bodies
	accepted [][]byte
}

const appSecret = "the program's own secret"

func (c *cloudEndpoint) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.Method == http.MethodGet {
		if r.URL.Query().Get("hub.verify_token") == "letmein" && r.URL.Query().Get("inbox") == "7" {
			_, _ = io.WriteString(w, r.URL.Query().Get("hub.challenge"))
		}
		return
	}
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return // the node was killed
	}
	mac := hmac.New(sha256.New, []byte(appSecret))
	mac.Write(body)
	if r.Header.Get("X-Hub-Signature-256") != "sha256="+hex.EncodeToString(mac.Sum(nil)) {
		c.t.Errorf("invalid signature: headers %v, body %s", r.Header, body)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.failing {
		c.rejected = append(c.rejected, body)
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	c.accepted = append(c.accepted, body)
}

// setFailing makes the endpoint reject deliveries with status 503, or accept them again.
func (c *cloudEndpoint) setFailing(failing bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.failing = failing
}

// bodies returns the request bodies that contain text.
func (c *cloudEndpoint) bodies(text string) (rejected, accepted [][]byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	filter := func(all [][]byte) (found [][]byte) {
		for _, body := range all {
			if bytes.Contains(body, []byte(text)) {
				found = append(found, body)
			}
		}
		return found
	}
	return filter(c.rejected), filter(c.accepted)
}

// Concurrent requests that set the callback URL at several nodes create one webhook, and leave the account's other
// webhooks alone.
func TestConcurrentCloudSubscriptionsCreateOneWebhook(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.Postgres, 1)
	c, nodes := f.accounts[0], f.Nodes()
	server := httptest.NewServer(&cloudEndpoint{t: t})
	defer server.Close()
	f.doWebhook(nodes[1], "POST", "", fmt.Sprintf(`{"url":%q,"format":"cloud"}`, server.URL+"/callback?inbox=7"), c, http.StatusCreated)
	expect := func(want int) {
		t.Helper()
		var list struct{ Webhooks []webhookResponse }
		f.mustDo(nodes[0], "GET", "/webhooks", c, nil, http.StatusOK, &list)
		if len(list.Webhooks) != want {
			t.Errorf("got %d webhooks, want %d", len(list.Webhooks), want)
		}
	}
	var wg sync.WaitGroup
	for i := range 6 {
		wg.Go(func() {
			status, response, err := f.doBody(nodes[i%2], "POST", "/N/subscribed_apps", c,
				`{"override_callback_uri":"`+server.URL+`/callback?inbox=7","verify_token":"letmein"}`)
			if err != nil || status != http.StatusOK {
				t.Errorf("setting the callback: %d %s, %v", status, response, err)
			}
		})
	}
	wg.Wait()
	expect(2)
	f.mustDo(nodes[1], "DELETE", "/N/subscribed_apps", c, nil, http.StatusOK, nil)
	expect(1)
}

// Cloud API clients detect a redelivery by comparing bodies, so every attempt has the same bytes, even from the next
// owner. Deliveries are signed with the client's secret, and the statuses of a message arrive in order.
func TestCloudWebhookSurvivesFailover(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 1, cluster.Options{Nodes: 2, Store: cluster.Postgres, NodeArgs: []string{cluster.AllowPrivate}})
	c, nodes := f.accounts[0], f.Nodes()
	endpoint := &cloudEndpoint{t: t}
	server := httptest.NewServer(endpoint)
	defer server.Close()
	format := `{"url":"` + server.URL + `/callback?inbox=7","format":"cloud","verify_token":%q,"secret":"` + appSecret + `"}`
	f.doWebhook(nodes[0], "POST", "", fmt.Sprintf(format, "wrong"), c, http.StatusBadRequest)
	created := f.doWebhook(nodes[1], "POST", "", fmt.Sprintf(format, "letmein"), c, http.StatusCreated)
	if created.Secret != appSecret {
		t.Errorf("got the secret %q, want the one in the request", created.Secret)
	}
	if !f.doWebhook(nodes[0], "POST", "/"+created.ID+"/test", "", c, http.StatusOK).OK {
		t.Error("the test delivery failed")
	}

	endpoint.setFailing(true)
	id := f.sendInbound(c, "hola")
	testwait.Eventually(t, "a rejected delivery", func() bool { rejected, _ := endpoint.bodies("hola"); return len(rejected) > 0 })
	former := f.owner(c)
	former.Kill()
	f.waitFailover(f.accounts, former)
	before, _ := endpoint.bodies("hola")
	endpoint.setFailing(false)
	testwait.Eventually(t, "a delivery from the next owner", func() bool { _, accepted := endpoint.bodies("hola"); return len(accepted) > 0 })
	_, after := endpoint.bodies("hola")
	for _, body := range append(before, after...) {
		if !bytes.Equal(body, before[0]) {
			t.Errorf("one event has two bodies:\n%s\n%s", before[0], body)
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
	f.must(json.Unmarshal(before[0], &got))
	v := got.Entry[0].Changes[0].Value
	if got.Entry[0].ID != c.String() || v.Metadata["display_phone_number"] != cluster.NumberOf(c) || v.Contacts[0].Phone != f.ana ||
		v.Messages[0].From != f.ana || v.Messages[0].ID == id {
		t.Errorf("unexpected body: %s", before[0])
	}

	f.send(f.Client(former), c, "how are you?")
	states := func() (all []string) {
		_, bodies := endpoint.bodies(`"statuses"`)
		for _, body := range bodies {
			_, rest, _ := bytes.Cut(body, []byte(`"status":"`))
			state, _, _ := strings.Cut(string(rest), `"`)
			all = append(all, state)
		}
		return slices.Compact(all) // a delivery is repeated if its response was late
	}
	testwait.Eventually(t, "two statuses of the message", func() bool { return len(states()) > 1 })
	if all := states(); all[0] != "sent" || all[1] != "delivered" {
		t.Errorf("got statuses %q, want sent and then delivered", all)
	}
	f.wantNoViolations(0)
}
