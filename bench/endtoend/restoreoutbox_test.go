package endtoend_test

import (
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
)

func TestKeptOutboxShowsEachMessageOnce(t *testing.T) {
	testbin.Full(t)
	t.Parallel()
	f := startCluster(t, 1, oneNode(cluster.SQLite)).withOutbox()
	f.closeHours()
	left, waiting := f.enqueue(textTo(f.ana, "left")), f.enqueue(textTo(f.ana, "waiting"))
	f.enqueue(textTo(f.ana, "next week", nextWeek()))
	restore := f.backUp()

	f.set(settings{"outbox_pace_ms": 3_600_000})
	f.openHours()
	f.waitItem(left.ID, "sent")
	f.terminate(f.node)
	restore()

	out := f.runCLI("accept-backup", "--store", f.Store.URL(), "--keep-outbox", "--yes")
	if !strings.Contains(out, "stay queued: 2.") || !strings.Contains(out, "s ago)") {
		t.Errorf("got %q, want the number of due items and the backup's age", out)
	}
	f.must(f.node.Start(waitCtx(t)))
	f.openHours()
	f.waitItem(left.ID, "sent")
	f.waitItem(waiting.ID, "sent")
	f.wantChat(f.ana, "left", "waiting")
	f.wantNoViolations(0)
}

func TestOutboxWaitsForMessagesThatARestoreMadeUnreadable(t *testing.T) {
	testbin.Full(t)
	t.Parallel()
	f := startCluster(t, 1, oneNode(cluster.SQLite)).withOutbox()
	f.set(settings{"opt_out_keywords": []string{"stop"}})
	ben, eva := f.addPhone("Ben"), f.addPhone("Eva")
	texts := map[string]string{f.ana: "STOP", ben: "Thanks"}
	for number := range texts {
		f.deliver(number, "Welcome")
		f.wantChat(number, "Welcome")
	}

	f.terminate(f.node)
	for number, text := range texts {
		_, err := f.Emulator.SendMessage(waitCtx(t), number, cluster.NumberOf(f.c), text)
		f.must(err)
		f.must(f.Emulator.SetFault(waitCtx(t), fault.Fault{Kind: fault.Away, Number: number}))
	}
	f.runCLI("accept-backup", "--store", f.Store.URL(), "--yes")
	f.must(f.node.Start(waitCtx(t)))

	unwanted, wanted := f.enqueue(textTo(f.ana, "Offer")), f.enqueue(textTo(ben, "Offer"))
	f.waitItem(unwanted.ID, "queued retry SEND_FAILED")
	f.waitItem(wanted.ID, "queued retry SEND_FAILED")
	f.deliver(eva, "Offer")

	f.must(f.Emulator.ClearFaults(waitCtx(t)))
	f.waitItem(unwanted.ID, "failed RECIPIENT_OPTED_OUT")
	f.waitItem(wanted.ID, "sent")
	f.wantChat(f.ana, "Welcome")
	f.wantChat(ben, "Welcome", "Offer")
}

func TestNewAdminKeyInheritsWorkOnlyAfterARestore(t *testing.T) {
	testbin.Full(t)
	t.Parallel()
	flags, attach := bridgeFlags(t)
	o := oneNode(cluster.SQLite)
	o.NodeArgs = flags
	f := startCluster(t, 1, o).withOutbox()
	attach(f.fixture)

	var client *cluster.Client
	startWithNewKey := func() {
		file := filepath.Join(t.TempDir(), "admin_key")
		f.node.SetExtraArgs("--admin-key-file", file)
		f.must(f.node.Start(waitCtx(t)))
		key, err := os.ReadFile(file)
		f.must(err)
		client = f.node.Client()
		client.APIKey = strings.TrimSpace(string(key))
		_, err = client.WaitReady(waitCtx(t), f.c)
		f.must(err)
	}
	call := func(method, path string, body object) (id, response string) {
		text, err := json.Marshal(body)
		f.must(err)
		status, response, err := f.doBody(f.node, method, path, f.c, strings.TrimPrefix(string(text), "null"), "X-API-Key", client.APIKey)
		var created struct{ ID string }
		if err != nil || status > http.StatusAccepted || json.Unmarshal([]byte(response), &created) != nil {
			t.Fatalf("%s %s: %d %s, %v", method, path, status, response, err)
		}
		return created.ID, response
	}

	f.closeHours()
	f.terminate(f.node)
	startWithNewKey()
	bridge, _ := call("POST", "/webhooks", bridgeTo(startDesk(t, true)))
	items := map[string]string{}
	for _, tag := range []string{"first", "second", "leaked"} {
		items[tag], _ = call("POST", "/outbox", textTo(f.ana, tag, object{"tag": tag}))
		call("PATCH", "/batches/"+tag, object{"paused": true})
	}
	call("PATCH", "/session/settings", object{"sending_hours": nil})

	check := func(tag, want string) {
		call("PATCH", "/batches/"+tag, object{"paused": false})
		f.waitItemVia(client, items[tag], want)
		if _, got := call("GET", "/webhooks/"+bridge, nil); strings.Contains(got, "was revoked") == (want == "sent") {
			t.Errorf("the item %q is %s, but the bridge is %s", tag, want, got)
		}
	}
	for _, tag := range []string{"first", "second"} {
		restore := f.backUp()
		f.terminate(f.node)
		restore()

		// A start before accept-backup must not make the backup forget its key.
		f.node.SetExtraArgs()
		f.must(f.node.Launch())
		f.waitBodyAt(f.node, "/sessions", "accept-backup")
		f.node.Kill()

		f.runCLI("accept-backup", "--store", f.Store.URL(), "--hold", "--yes")
		f.runCLI("resume", "--store", f.Store.URL())
		startWithNewKey()
		check(tag, "sent")
	}

	f.terminate(f.node)
	startWithNewKey()
	check("leaked", "failed OUTBOX_KEY_REVOKED")
}
