package endtoend_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// traceFixture has two accounts on two nodes that share a SQLite file. Both accounts chat with Ana, and only the first one knows Eva.
type traceFixture struct {
	*outboxFixture
	other ownership.Cliente
	eva   string
	// traces maps a description to bytes that no file may contain after the deletion.
	traces map[string]string
}

// startTraces starts the cluster. Only make test-all imports a history, because the phone sends it only with the full number of prekeys.
func startTraces(t *testing.T) *traceFixture {
	t.Helper()
	args := []string{cluster.AllowPrivate, cluster.FilesPrivate}
	base := startClusterWith(t, 1, cluster.Options{Nodes: 2, Store: cluster.SQLite, FewPrekeys: !testbin.All(), NodeArgs: args}, "")
	f := &traceFixture{&outboxFixture{base, 77, base.Nodes()[0]}, base.accounts[0], base.addPhone("Eva Zubizarreta"), map[string]string{}}
	f.traces["Eva's number"], f.traces["Eva's name"] = f.eva, "Zubizarreta"
	own := cluster.NumberOf(f.c)
	_, err := f.Emulator.AddPhone(waitCtx(t), own, "Shop")
	f.must(err)
	old, err := f.Emulator.SendMessage(waitCtx(t), f.eva, own, "a text from before the account was linked")
	f.must(err)
	f.wantChat(own, "a text from before the account was linked")
	f.set(settings{"history": "recent", "new_chats_per_day": 50})
	f.link(own)
	if testbin.All() {
		f.traces["a text in the history"] = "before the account was linked"
		f.waitEventOf(f.c, old)
	}
	f.waitAcked(f.other, f.sendInbound(f.other, "for the other account"))
	f.waitAcked(f.c, f.sendInbound(f.c, "from the shared contact"))
	return f
}

// trace returns a new text that must be gone after the deletion.
func (f *traceFixture) trace(what string) string {
	f.traces[what] = fmt.Sprintf("trace-%03d-%s", len(f.traces), strings.ReplaceAll(what, " ", "-"))
	return f.traces[what]
}

// chatWithEva uses every feature that stores something about a contact.
func (f *traceFixture) chatWithEva() {
	f.t.Helper()
	own := cluster.NumberOf(f.c)
	send := func(body object) string { return f.sendVia(f.Nodes()[0], "POST", "/send", f.c, body) }
	f.receive(f.c, f.eva, phone.SendRequest{To: own, Text: f.trace("a received text")})
	f.receive(f.c, f.eva, phone.SendRequest{To: own, Text: strings.Repeat(f.trace("a long text"), 500)})
	sent := send(object{"to": f.eva, "message": f.trace("a sent text")})
	f.call("PUT", "/messages/"+sent, object{"chat": f.eva, "message": f.trace("an edited text")}, 200, nil)
	send(object{"to": f.eva, "type": "document", "file": object{"data": []byte(samplePDF)}, "caption": f.trace("a sent caption")})
	file := f.receive(f.c, f.eva, phone.SendRequest{To: own, Type: "document",
		File: &phone.Attachment{Data: []byte(samplePDF + f.trace("a received file")), Filename: f.trace("a file name") + ".pdf"}})
	for _, n := range f.Nodes() {
		f.mustDo(n, "GET", "/messages/"+file+"/media", f.c, nil, 200, nil)
		testwait.Eventually(f.t, "the file to be cached", func() bool {
			cached, err := filepath.Glob(filepath.Join(f.Dir(), n.Name(), "media-cache", "[0-9a-f]*"))
			return err == nil && len(cached) > 0
		})
	}
	poll := f.receive(f.c, f.eva, phone.SendRequest{To: own, Type: "poll",
		Poll: &phone.Poll{Name: f.trace("a poll"), Options: []string{f.trace("an option"), "no"}, Selectable: 1}})
	f.call("POST", "/messages/"+poll+"/vote", object{"chat": f.eva, "options": []string{f.traces["an option"]}}, 200, nil)
	group, err := f.Emulator.AddGroup(waitCtx(f.t), "friends", []string{f.eva, f.ana, own})
	f.must(err)
	f.receive(f.c, f.eva, phone.SendRequest{To: group, Text: f.trace("a text in a group")})
	send(object{"to": group, "message": "to the group"})
	f.call("PUT", "/chats/"+f.eva+"/presence", nil, 204, nil)

	tomorrow := time.Now().Add(24 * time.Hour)
	f.enqueue(object{"to": f.eva, "message": f.trace("a queued text"), "send_at": tomorrow})
	queuedFile := object{"data": []byte(samplePDF + f.trace("a queued file"))}
	f.enqueue(object{"to": f.eva, "type": "document", "file": queuedFile, "send_at": tomorrow})
	f.call("PUT", "/opt-outs/"+f.eva, nil, 200, nil)
	f.call("DELETE", "/opt-outs/"+f.eva, nil, 204, nil)
	testwait.Eventually(f.t, "the commands to be in the audit log", func() bool {
		return strings.Contains(f.call("GET", "/audit", nil, 200, nil), "/opt-outs/")
	})
}

// addKeyTraces adds the account's private keys and Signal sessions.
func (f *traceFixture) addKeyTraces() {
	f.t.Helper()
	db := openDatabase(f.t, f.Store.URL())
	defer db.Close()
	device := fmt.Sprintf("(SELECT jid FROM clientes WHERE cliente = %d)", f.c)
	for _, query := range []string{
		"identity_key FROM whatsmeow_device WHERE jid", "noise_key FROM whatsmeow_device WHERE jid", "key FROM whatsmeow_pre_keys WHERE jid",
		"session FROM whatsmeow_sessions WHERE our_jid", "key FROM whatsmeow_message_secrets WHERE our_jid",
		"sender_key FROM whatsmeow_sender_keys WHERE our_jid",
	} {
		for i, value := range column(waitCtx(f.t), f.t, db, "SELECT "+query+" = "+device+" LIMIT 5") {
			f.traces[fmt.Sprint(query, " ", i)] = value[:min(len(value), 200)] // a longer value may span pages
		}
	}
}

// findTraces lists the traces in the store's files, and in the data directories and logs of the nodes.
func (f *traceFixture) findTraces() (found []string) {
	f.t.Helper()
	f.must(filepath.WalkDir(f.Dir(), func(path string, entry fs.DirEntry, err error) error {
		var content []byte
		if err == nil && entry.IsDir() && entry.Name() == "etcd1" { // large, and not a node's directory
			return fs.SkipDir
		}
		if err == nil && entry.Type().IsRegular() && !strings.HasPrefix(entry.Name(), "emulator") {
			content, err = os.ReadFile(path)
		}
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		for what, trace := range f.traces {
			if bytes.Contains(content, []byte(trace)) {
				found = append(found, what+" in "+strings.TrimPrefix(path, f.Dir()+"/"))
			}
		}
		return err
	}))
	slices.Sort(found)
	return found
}

// wantTracesGone checks that a deletion leaves no trace. Only the caches of nodes may follow after the response.
func (f *traceFixture) wantTracesGone(remove func()) {
	f.t.Helper()
	before := strings.Join(f.findTraces(), "\n")
	for what := range f.traces {
		if !strings.Contains(before, what+" in ") {
			f.t.Errorf("%s was never stored, so the test doesn't check its deletion", what)
		}
	}
	remove()
	if found := f.findTraces(); slices.ContainsFunc(found, func(s string) bool { return !strings.Contains(s, "media-cache") }) {
		f.t.Fatalf("after the deletion, there is still:\n%s", strings.Join(found, "\n"))
	}
	f.must(testkit.Await(waitCtx(f.t), "the caches to drop the files", func(context.Context) (bool, string, error) {
		found := f.findTraces()
		return len(found) == 0, strings.Join(found, ", "), nil
	}))

	f.waitBody(f.other, "/lids/"+server.LIDOf(f.ana), f.ana)
	f.waitBody(f.other, "/chats/"+f.ana+"/messages", "for the other account")
	f.waitAcked(f.other, f.sendInbound(f.other, "after the deletion"))
	f.send(f.Client(), f.other, "still working")
	f.waitShownOnce(f.other, "still working")
	f.wantNoViolations(0)
}

// deleteAccount repeats DELETE /session until the account's data is gone.
func (f *traceFixture) deleteAccount(c ownership.Cliente) {
	f.t.Helper()
	f.deleteUntilErased(c, "/session")
}

// deleteUntilErased repeats a DELETE request until it reports that nothing is left.
func (f *fixture) deleteUntilErased(c ownership.Cliente, path string) {
	f.t.Helper()
	testwait.Eventually(f.t, "the deletion to finish", func() bool {
		request, err := http.NewRequestWithContext(waitCtx(f.t), http.MethodDelete, f.Nodes()[0].URL()+path, nil)
		f.must(err)
		request.Header.Set("X-Cliente-Id", c.String())
		response, err := http.DefaultClient.Do(request)
		f.must(err)
		f.must(response.Body.Close())
		return response.StatusCode == http.StatusNotFound ||
			response.StatusCode == http.StatusNoContent && !strings.Contains(response.Header.Get("X-Session-Error"), "ERASURE_PENDING")
	})
}

// addSecrets gives an account a webhook and a proxy, both with a secret.
func (f *traceFixture) addSecrets(c ownership.Cliente) {
	f.t.Helper()
	var hook cluster.Webhook
	url := f.serveFile(nil) + "/" + f.trace(fmt.Sprint("a webhook URL of ", c))
	f.mustDo(f.Nodes()[0], "POST", "/webhooks", c, object{"url": url}, 201, &hook)
	f.traces[fmt.Sprint("a webhook secret of ", c)], f.traces["a proxy password"] = hook.Secret, proxyPassword
	f.patchSettings(f.Nodes()[0], c, settings{"proxy": "socks5://ali:" + proxyPassword + "@" + startProxy(f.t, "").Addr()})
}

func TestDeletingAnAccountLeavesNoTraceOnDisk(t *testing.T) {
	t.Parallel()
	f := startTraces(t)
	const neverLinked = ownership.Cliente(78)
	f.traces["the account's number"], f.traces["Eva's LID"] = cluster.NumberOf(f.c), strings.TrimSuffix(server.LIDOf(f.eva), "@lid")
	f.traces["a text from the shared contact"] = "from the shared contact"
	f.chatWithEva()
	f.call("PUT", "/opt-outs/"+f.eva, nil, 200, nil)
	f.addSecrets(f.c)
	f.addSecrets(neverLinked)
	f.addKeyTraces()
	f.wantTracesGone(func() {
		f.deleteAccount(f.c)
		f.deleteAccount(neverLinked)
	})
}

func TestDeletingAContactLeavesNoTraceOnDisk(t *testing.T) {
	t.Parallel()
	testbin.Slow(t)
	f := startTraces(t)
	f.chatWithEva()
	f.call("POST", "/session/stop", nil, 200, nil) // a late receipt from Eva would store her number again
	f.wantTracesGone(func() { f.deleteUntilErased(f.c, "/contacts/"+f.eva+"/data") })
	f.call("POST", "/session/start", nil, 200, nil)
	f.receive(f.c, f.eva, phone.SendRequest{To: cluster.NumberOf(f.c), Text: "Eva can still write"})
}
