package tests_test

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/receiver"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// twoClusters share only the emulator. a uses Postgres, and b SQLite.
type twoClusters struct {
	t     *testing.T
	a, b  *cluster.Cluster
	dir   string
	steps []string // the commands in growth.md: the shell functions, and then each step by its number
}

func startTwoClusters(t *testing.T) *twoClusters {
	start := func(o cluster.Options) *cluster.Cluster {
		o.Nodes = 1
		o.NodeArgs = append(o.NodeArgs, "--webhook-allow-private")
		o.BinDir = built.Dir(t)
		c, err := cluster.Start(t.Context(), o)
		must(t, err)
		t.Cleanup(func() { must(t, c.Close()) })
		return c
	}

	a := start(cluster.Options{Emulator: true, FewPrekeys: true, Store: cluster.Postgres})
	about, err := a.Emulator.About(t.Context())
	must(t, err)
	toEmulator := []string{"--whatsapp-endpoint", about.Endpoint, "--whatsapp-root-key", about.RootKey}
	b := start(cluster.Options{Store: cluster.SQLite, NodeArgs: toEmulator})
	return &twoClusters{t: t, a: a, b: b, dir: t.TempDir(), steps: shellBlocks(read(t, "../docs/growth.md"))}
}

// run runs a script with the page's variables and functions.
func (c *twoClusters) run(script string) error {
	ctx, cancel := context.WithTimeout(c.t.Context(), time.Minute)
	defer cancel()

	cmd := exec.CommandContext(ctx, "bash", "-ec", c.steps[0]+"\n"+script)
	cmd.Dir = c.dir
	cmd.Env = append(os.Environ(), "PATH="+built.Dir(c.t)+":"+os.Getenv("PATH"), "PROXY=", "KEY_A=", "KEY_B=",
		"A="+c.a.Nodes()[0].URL(), "B="+c.b.Nodes()[0].URL(), "STORE_A="+c.a.Store.URL(), "STORE_B="+c.b.Store.URL())
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%s\n%w: %s", script, err, out)
	}
	return nil
}

func (c *twoClusters) waitFor(script string) {
	c.t.Helper()
	testwait.Eventually(c.t, script, func() bool { return c.run(script) == nil })
}

func (c *twoClusters) proxy(accounts string) *cluster.Client {
	return cluster.NewClient("http://" + startClusterProxy(c.t, accounts, c.a.Nodes()[0].URL(), c.b.Nodes()[0].URL()))
}

// addWebhook returns the endpoint and the path of a new webhook of account 51.
func (c *twoClusters) addWebhook(at *cluster.Cluster, w cluster.Webhook) (*receiver.Receiver, string) {
	r, err := receiver.Start(1)
	must(c.t, err)
	c.t.Cleanup(r.Close)

	w, err = at.Client().AddReceiver(c.t.Context(), 51, w, r)
	must(c.t, err)
	return r, "/webhooks/" + w.ID
}

// write sends a message to account 51, and returns its ID.
func (c *twoClusters) write(from, text string) string {
	id, err := c.a.Emulator.SendMessage(c.t.Context(), from, cluster.NumberOf(51), text)
	must(c.t, err)
	return id
}

func hasMessage(r *receiver.Receiver, id string) bool {
	_, ok := r.Message(id)
	return ok
}

// Two clusters serve one account each. Then an account moves with the commands in docs/growth.md.
func TestAccountMovesBetweenClusters(t *testing.T) {
	testbin.Require(t, "jq", "jq")
	testbin.Require(t, "curl", "curl")
	t.Parallel()
	ctx := t.Context()
	c := startTwoClusters(t)

	const ana, beto = "5491122220001", "5491122220002"
	for _, number := range []string{ana, beto} {
		_, err := c.a.Emulator.AddPhone(ctx, number, "Customer")
		must(t, err)
	}
	wantOnlyIn := func(front *cluster.Client, id ownership.Cliente, home, other *cluster.Cluster, text string) {
		t.Helper()
		_, _, err := front.SendUntil(ctx, id, cluster.Message{To: ana, Text: text, Key: text})
		must(t, err)
		must(t, c.a.WaitShownOnce(ctx, ana, text))
		_, err = home.Client().Account(ctx, id)
		must(t, err)
		testwait.Eventually(t, "the other cluster not to have the account", func() bool {
			status, _ := getVerbatim(t, strings.TrimPrefix(other.Nodes()[0].URL(), "http://"), "/session", id.String())
			return status == http.StatusNotFound
		})
	}

	front := c.proxy("51 a\n52 b\n")
	for _, id := range []ownership.Cliente{51, 52} {
		_, err := cluster.Pair(ctx, front, c.a.Emulator, id, cluster.NumberOf(id))
		must(t, err)
	}
	wantOnlyIn(front, 51, c.a, c.b, "first")
	wantOnlyIn(front, 52, c.b, c.a, "second")

	// The account has a timer, a retried event, a dead letter, a bot pause and two pages of opt-outs.
	must(t, c.a.Emulator.SetTimer(ctx, ana, phone.TimerRequest{To: cluster.NumberOf(51), Seconds: 86400}))
	retrying, retryingPath := c.addWebhook(c.a, cluster.Webhook{Events: []string{"message"}})
	dead, deadPath := c.addWebhook(c.a, cluster.Webhook{Events: []string{"message"}, MaxAttempts: 1})
	retrying.SetBehavior(receiver.Behavior{RejectSuffix: "before"})
	dead.SetBehavior(receiver.Behavior{RejectSuffix: "before"})
	before := c.write(beto, "before")
	testwait.Eventually(t, "a failed attempt", func() bool { return retrying.Findings().Failed > 0 })
	must(t, c.run("a "+retryingPath+` -X PATCH -d '{"paused":true}'`)) // further failures would delay the retry by a minute
	c.waitFor(`a /session | jq -e '.webhooks.dead == 1'`)
	must(t, c.run(`a /chats/`+beto+`/bot-pause -X PUT -d '{"minutes":120,"needs_person":true}'
		a /session/settings -X PATCH -d '{"label":"Shop"}'
		jq -n '{numbers: [(range(1000; 1500) | "549113333\(.)"), "585720288172606@lid"]}' | a /opt-outs -d @-`))

	var ready atomic.Int32
	after, _ := c.addWebhook(c.b, cluster.Webhook{})
	after.SetInspector(func(body []byte) {
		if strings.Contains(string(body), `"state":"READY"`) {
			ready.Add(1)
		}
	})
	bot, botPath := c.addWebhook(c.b, cluster.Webhook{})
	must(t, c.run("b "+botPath+` -X PATCH -d '{"unless_bot_paused":true,"paused":true}'`))
	must(t, c.run(c.steps[1]))

	if _, err := c.proxy("51 moving\n52 b\n").Status(ctx, 51); !cluster.NotExecuted(err) {
		t.Errorf("during the move: got %v, want 503", err)
	}
	must(t, c.run(c.steps[2]))
	forPerson := c.write(beto, "meanwhile")
	forBot := c.write(ana, "meanwhile")

	dead.SetBehavior(receiver.Behavior{})
	must(t, c.run("a "+deadPath+"/redrive -X POST"))
	c.waitFor("a " + deadPath + ` | jq -e '.waiting + .dead == 0'`)
	if c.run(c.steps[3]) == nil {
		t.Error("the check passes while an event is retried")
	}
	c.waitFor(c.steps[4]) // the account may still be stopping
	must(t, c.run(c.steps[5]))
	must(t, c.run("b "+botPath+` -X PATCH -d '{"paused":false}'`))

	// A still delivers after the export.
	retrying.SetBehavior(receiver.Behavior{})
	must(t, c.run("a "+retryingPath+` -X PATCH -d '{"paused":false}'`))
	c.waitFor(c.steps[3])
	must(t, c.run(c.steps[6]))
	if !hasMessage(retrying, before) || !hasMessage(dead, before) {
		t.Error("an event from before the move was lost")
	}

	testwait.Eventually(t, "READY, and the messages from during the move", func() bool {
		return ready.Load() > 0 && hasMessage(after, forPerson) && hasMessage(after, forBot) && hasMessage(bot, forBot)
	})
	if hasMessage(bot, forPerson) {
		t.Error("the bot got a message in a paused chat")
	}

	front = c.proxy("51 b\n52 b\n")
	wantOnlyIn(front, 51, c.b, c.a, "third")
	must(t, c.run(`b /session | jq -e '.label == "Shop"'
		b /chats/`+ana+` | jq -e '.disappearing_seconds == 86400'`))
	c.waitFor(`b '/chats?needs_person=true' | jq -e '.chats[0].bot_paused_until > (now + 6000 | todate)'`)
	if optOuts, err := front.OptOuts(ctx, 51); err != nil || len(optOuts) != 501 {
		t.Errorf("got %d opt-outs, %v; want 501", len(optOuts), err)
	}
	_, err := c.a.CheckReferee(ctx)
	must(t, err)
}
