package endtoend_test

import (
	"bufio"
	"context"
	"database/sql"
	"fmt"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/receiver"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// encryptionFixture is a cluster with an unencrypted store that holds every kind of secret.
type encryptionFixture struct {
	*fixture
	keyFile string
	hook    *receiver.Receiver // receives the events of all accounts
	secrets secrets
}

func newEncryptionFixture(f *fixture) *encryptionFixture {
	f.t.Helper()
	e := &encryptionFixture{fixture: f, keyFile: createKeyFile(f.t), secrets: make(secrets)}
	var err error
	e.hook, err = receiver.Start(1)
	f.must(err)
	f.t.Cleanup(e.hook.Close)
	webhook, err := f.Client().AddReceiver(waitCtx(f.t), 0, cluster.Webhook{}, e.hook)
	f.must(err)
	e.secrets[strings.TrimPrefix(webhook.Secret, "whsec_")] = "a webhook's secret"

	first := f.accounts[0]
	f.patchSettings(f.runningNode(), first, settings{"proxy": "socks5://ali:" + proxyPassword + "@" + startProxy(f.t, "").Addr()})
	e.secrets[proxyPassword] = "a proxy's password"
	for _, c := range f.accounts {
		e.chatWithNewContact(c)
		// With its first contact, the phone shares its app state key.
		f.must(f.Emulator.SaveContacts(waitCtx(f.t), cluster.NumberOf(c), phone.AddressBookEntry{Number: f.ana, Name: "Ana"}))
	}
	f.waitForCredentials()
	f.addCredentials(e.secrets)
	if found := e.secrets.foundIn(f.storeContent()); !slices.Equal(found, e.secrets.origins()) {
		f.t.Fatalf("in the unencrypted store, the search finds only %q of %q", found, e.secrets.origins())
	}
	return e
}

// chatWithNewContact makes an account store a session, a sender key, message secrets and a privacy token, which nothing changes later.
func (e *encryptionFixture) chatWithNewContact(c ownership.Cliente) {
	e.t.Helper()
	ctx, contact := testCtx(e.t), e.addPhone("Bea")
	group, err := e.Emulator.AddGroup(ctx, "Club", []string{cluster.NumberOf(c), contact})
	e.must(err)
	e.must(e.Emulator.SendToken(ctx, contact, cluster.NumberOf(c)))
	for _, to := range []string{contact, group} {
		text := "hello " + to
		_, _, err = e.Client().SendUntil(ctx, c, cluster.Message{To: to, Text: text, Key: to})
		e.must(err)
		e.must(e.WaitShownOnce(ctx, contact, text))
	}
	id, err := e.Emulator.SendMessage(ctx, contact, cluster.NumberOf(c), "hello")
	e.must(err)
	e.waitAcked(c, id)
}

// restartWith restarts the nodes one at a time with additional flags.
func (f *fixture) restartWith(nodes []*cluster.Node, args ...string) {
	f.t.Helper()
	for _, n := range nodes {
		_, err := n.Terminate(testCtx(f.t))
		f.must(err)
		n.SetExtraArgs(args...)
		f.must(n.Start(testCtx(f.t)))
	}
}

// command returns a command that works on the cluster's store with the key file.
func (e *encryptionFixture) command(args ...string) *exec.Cmd {
	if args[0] != "store-key" {
		args = append(args, "--yes")
		for _, member := range e.Etcd {
			args = append(args, "--etcd", member.Endpoint())
		}
	}
	args = append(args, "--store", e.Store.URL(), "--store-key-file", e.keyFile)
	return exec.CommandContext(testCtx(e.t), filepath.Join(built.Dir(e.t), "session-manager"), args...)
}

// complete runs a command. It repeats the command while that refuses to start, as it does until a new node has reported its keys.
func (e *encryptionFixture) complete(args ...string) {
	e.t.Helper()
	e.must(testkit.Await(testCtx(e.t), fmt.Sprint(args), func(context.Context) (bool, string, error) {
		out, err := e.command(args...).CombinedOutput()
		e.t.Logf("%v:\n%s", args, out)
		if err != nil && !strings.Contains(string(out), "Nothing was changed") {
			return false, "", fmt.Errorf("%w: %s", err, out)
		}
		return err == nil, string(out), nil
	}))
}

// disturb starts encrypt or decrypt, and calls fault once it has set the store's mode. It returns the command's error and output.
func (e *encryptionFixture) disturb(name string, fault func(*exec.Cmd)) (output string, err error) {
	e.t.Helper()
	testwait.Eventually(e.t, name+" to start", func() bool {
		cmd := e.command(name)
		pipe, pipeErr := cmd.StderrPipe()
		e.must(pipeErr)
		e.must(cmd.Start())
		hasStarted := false
		for lines := bufio.NewScanner(pipe); lines.Scan(); {
			if output += lines.Text() + "\n"; strings.HasPrefix(lines.Text(), "Waiting for the nodes") {
				hasStarted = true
				fault(cmd)
			}
		}
		err = cmd.Wait()
		return hasStarted
	})
	return output, err
}

// convertWithFaults kills a first run of encrypt or decrypt, and kills and restarts a node during the second.
func (e *encryptionFixture) convertWithFaults(name string, victim *cluster.Node) {
	e.t.Helper()
	if output, err := e.disturb(name, func(cmd *exec.Cmd) { _ = cmd.Process.Kill() }); err == nil {
		e.t.Logf("%s finished before it was killed:\n%s", name, output)
		return
	}
	output, err := e.disturb(name, func(*exec.Cmd) { e.must(victim.Restart(testCtx(e.t))) })
	if e.t.Logf("%s:\n%s", name, output); err != nil {
		e.t.Fatalf("%s: %v", name, err)
	}
}

// rotateWithFault replaces the master key, and kills a node during the rotation. That node restarts with only the new key.
func (e *encryptionFixture) rotateWithFault(victim *cluster.Node) {
	e.t.Helper()
	e.runCLI("store-key", "add", "--file", e.keyFile)
	db := openDatabase(e.t, e.Store.URL())
	defer db.Close()
	testwait.Eventually(e.t, "all nodes to load the new key", func() bool {
		return len(column(waitCtx(e.t), e.t, db, "SELECT node FROM key_holders WHERE masters LIKE '%,%'")) == len(e.Nodes())
	})
	cmd := e.command("store-key", "rotate")
	cmd.Stderr = e.t.Output()
	e.must(cmd.Start())
	victim.Kill()
	e.must(cmd.Wait())

	text, err := os.ReadFile(e.keyFile)
	e.must(err)
	lines := strings.Split(strings.TrimSpace(string(text)), "\n")
	e.must(os.WriteFile(e.keyFile+".new", []byte(lines[len(lines)-1]+"\n"), 0o600))
	e.must(os.Rename(e.keyFile+".new", e.keyFile))
	e.must(victim.Start(testCtx(e.t)))
}

// wantWorking checks that accounts send and receive, and that the webhook gets the event with a valid signature.
func (e *encryptionFixture) wantWorking(text string, accounts ...ownership.Cliente) {
	e.t.Helper()
	for _, c := range accounts {
		e.send(e.Client(), c, text)
		e.waitShownOnce(c, text)
		if missing := e.hook.Await(waitCtx(e.t), []string{e.sendInbound(c, text)}); len(missing) > 0 {
			e.t.Fatalf("account %s: the webhook didn't get %q", c, text)
		}
	}
	if forged := e.hook.Findings().Forged; len(forged) > 0 {
		e.t.Errorf("invalid webhook requests: %q", forged)
	}
}

func (e *encryptionFixture) wantNoSecretsIn(content []byte) {
	e.t.Helper()
	if found := e.secrets.foundIn(content); len(found) > 0 {
		e.t.Errorf("the encrypted store contains %q", found)
	}
}

// A cluster is encrypted, gets a new master key and is decrypted, while some accounts chat and others are stopped. Each step kills a node.
func TestEncryptRotateAndDecryptUnderLoad(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	e := newEncryptionFixture(startCluster(t, 9, cluster.Options{Nodes: 3, Store: cluster.Postgres,
		NodeArgs: []string{cluster.AllowPrivate, rebalanceRate, "5"}}))
	all, running, stopped := e.accounts, e.accounts[:6], e.accounts[6:]
	for _, c := range stopped {
		e.must(e.Client().Command(waitCtx(t), http.MethodPost, "/session/stop", c))
	}
	e.accounts = running
	load := e.startConversation(100 * time.Millisecond)
	defer load.stop()

	e.restartWith(e.Nodes()[:2], "--store-key-file", e.keyFile)
	if out, err := e.command("encrypt").CombinedOutput(); err == nil || !strings.Contains(string(out), "node3 has no --store-key-file") {
		t.Fatalf("encrypt while node3 has no key file: %v, %s", err, out)
	}
	e.restartWith(e.Nodes()[2:], "--store-key-file", e.keyFile)
	wrongEtcd := e.command("encrypt", "--etcd-prefix", "/other/")
	if out, err := wrongEtcd.CombinedOutput(); err == nil || !strings.Contains(string(out), "doesn't belong to the database's cluster") {
		t.Fatalf("encrypt with another cluster's prefix: %v, %s", err, out)
	}

	e.convertWithFaults("encrypt", e.owner(running[0]))
	e.wantNoSecretsIn(e.storeContent())
	e.wantWorking("encrypted", running...)
	e.chatWithNewContact(running[1])

	e.rotateWithFault(e.owner(running[1]))
	e.wantWorking("rotated", running...)
	e.must(e.Client().Command(waitCtx(t), http.MethodPost, "/session/start", stopped[0]))
	e.wantWorking("started while encrypted", stopped[0])
	encrypted := e.storeContent()

	e.convertWithFaults("decrypt", e.owner(running[2]))
	e.addCredentials(e.secrets) // now also those that were first written while the store was encrypted
	e.wantNoSecretsIn(encrypted)

	e.restartWith(e.Nodes())
	load.stop()
	for _, c := range stopped {
		e.must(e.Client().Command(waitCtx(t), http.MethodPost, "/session/start", c))
	}
	e.wantWorking("decrypted", all...)
	e.wantNothingLost(load)
	e.wantNoViolations(0)
}

// wantNothingLost checks that each message of a conversation that has stopped arrived once, at the phone or in the log and at the webhook.
func (e *encryptionFixture) wantNothingLost(load *conversation) {
	e.t.Helper()
	incoming := slices.Sorted(maps.Keys(load.incoming))
	if missing := e.hook.Await(waitCtx(e.t), incoming); len(missing) > 0 {
		e.t.Errorf("the webhook didn't get %q", missing)
	}
	db, err := sql.Open("pgx", e.Store.URL())
	e.must(err)
	defer db.Close()
	stored := storedMessages(waitCtx(e.t), e.t, db)
	for _, id := range incoming {
		if stored[id] != 1 {
			e.t.Errorf("message %s is stored %d times, want 1", id, stored[id])
		}
	}
	e.wantShownOnce(load.sent)
	e.t.Logf("%d texts sent, %d received", len(load.sent), len(incoming))
}

// A single node keeps running while its SQLite file is encrypted, and no file has a plain copy afterwards.
func TestEncryptAndDecryptSingleNode(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	e := newEncryptionFixture(startCluster(t, 2, cluster.Options{Nodes: 1, Embedded: true, NodeArgs: []string{cluster.AllowPrivate}}))
	if out, err := e.command("encrypt").CombinedOutput(); err == nil || !strings.Contains(string(out), "Nothing was changed") {
		t.Fatalf("encrypt while the node has no key file: %v, %s", err, out)
	}
	e.restartWith(e.Nodes(), "--store-key-file", e.keyFile)
	load := e.startConversation(100 * time.Millisecond)
	defer load.stop()
	e.complete("encrypt")
	e.wantNoSecretsIn(e.storeContent())
	e.restartWith(e.Nodes(), "--store-key-file", e.keyFile)
	e.wantWorking("encrypted", e.accounts...)

	e.complete("decrypt")
	e.restartWith(e.Nodes())
	load.stop()
	e.wantWorking("decrypted", e.accounts...)
	if missing := e.hook.Await(waitCtx(t), slices.Collect(maps.Keys(load.incoming))); len(missing) > 0 {
		t.Errorf("the webhook didn't get %q", missing)
	}
	e.wantShownOnce(load.sent)
	e.wantNoViolations(0)
}

// The command upgrades the database first, so it refuses while a node of 0.3 runs.
func TestEncryptsTheDataOfRelease03(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	old := buildRelease(t, release03)
	current := currentProgram(t)

	for _, store := range []string{cluster.Postgres, cluster.SQLite} {
		t.Run(store, func(t *testing.T) {
			t.Parallel()
			e := newEncryptionFixture(startClusterWith(t, 1, cluster.Options{Nodes: 1, Store: store, Embedded: store == cluster.SQLite,
				FewPrekeys: true, NodeArgs: []string{cluster.AllowPrivate}}, old))
			n := e.Nodes()[0]
			if out, err := e.command("encrypt").CombinedOutput(); err == nil || !strings.Contains(string(out), "stop all nodes") {
				t.Fatalf("encrypt while the old release runs: %v, %s", err, out)
			}
			e.wantWorking("refused", e.accounts...)
			_, err := n.Terminate(testCtx(t))
			e.must(err)
			e.complete("encrypt")
			// The events of that release keep the secrets of their messages until they expire.
			maps.DeleteFunc(e.secrets, func(_, origin string) bool { return origin == "whatsmeow_message_secrets.key" })
			e.wantNoSecretsIn(e.storeContent())

			n.SetProgram(current)
			n.SetExtraArgs("--store-key-file", e.keyFile)
			e.must(n.Start(testCtx(t)))
			e.wantWorking("encrypted", e.accounts...)
			e.wantNoViolations(0)
		})
	}
}
