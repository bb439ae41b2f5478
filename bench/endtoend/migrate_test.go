package endtoend_test

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/syncbuffer"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// The node's store is encrypted, and migrate doesn't get the key file.
func TestMigrateTurnsANodeIntoACluster(t *testing.T) {
	t.Parallel()
	m := startMigration(t, 1, true)
	if out, err := m.command().CombinedOutput(); err == nil || !strings.Contains(string(out), "stop the node first") {
		t.Fatalf("migrating a running node: got %v, %s", err, out)
	}
	before := m.stopSource()
	m.run("The migration is complete")
	m.wantEqual(before)
	m.checkCluster(1)
}

func TestMigrateSurvivesKills(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	m := startMigration(t, 100, false)
	before := m.stopSource()

	// A rehearsal on another database shows how long a run takes, so that the kills can fall anywhere in it.
	db := openDatabase(t, m.target)
	defer db.Close()
	name := column(waitCtx(t), t, db, "SELECT current_database()")[0]
	_, err := db.ExecContext(testCtx(t), "CREATE DATABASE "+name+"_rehearsal")
	m.must(err)
	m.target = strings.Replace(m.target, name, name+"_rehearsal", 1)
	_, limit := m.killAfter(time.Hour)
	m.run("can start on", "--undo")
	m.target = m.Store.URL()

	for kills := 0; kills < 10; {
		delay := rand.N(limit)
		out, took := m.killAfter(delay)
		if m.isUsable(m.target) { // the run was complete before the kill, which therefore doesn't count
			m.run("can start on", "--undo")
			limit = took
			continue
		}
		kills++
		t.Logf("kill %d after %v, at: %s", kills, delay, out[len(out)-1])
		if !m.isUsable(m.source.Store.URL()) { // only the last step is left, and the next kill needs a whole run
			m.run("The migration is complete")
			m.run("can start on", "--undo")
		}
	}
	m.run("The migration is complete")
	m.wantEqual(before)
	m.checkCluster(2)
}

// startPreviousOnMigratedStore checks that the previous release, which doesn't know the mark of a migrated store, can't run on one.
func startPreviousOnMigratedStore(t *testing.T, previous string) {
	m := startMigration(t, 1, false)
	m.stopSource()
	m.run("The migration is complete")
	node := m.source.Nodes()[0]
	node.SetProgram(previous)
	ctx, cancel := context.WithCancel(testCtx(t))
	defer cancel()
	started := make(chan error, 1)
	go func() { started <- node.Start(ctx) }()
	testwait.Eventually(t, "the node to miss its identity", func() bool { return strings.Contains(node.Log(), "no such table: birth") })
	cancel()
	if <-started == nil {
		t.Error("the node became ready")
	}
}

// migration is a single node on SQLite whose accounts have data of all kinds, and a cluster without nodes that will replace it.
type migration struct {
	*fixture
	source    *cluster.Cluster
	target    string // the value of --to
	tenants   map[ownership.Cliente]*migratedTenant
	delivered syncbuffer.Buffer // the bodies that the webhooks have received
}

type migratedTenant struct{ key, webhook, sent, received, item string }

func startMigration(t *testing.T, accounts int, encrypted bool) *migration {
	t.Helper()
	program, dir := filepath.Join(built.Dir(t), "session-manager"), t.TempDir()
	keys, storeKey := cluster.NewKeyFile(built.Dir(t), dir), filepath.Join(dir, "store-key")
	operator, err := keys.AddOperator(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	args := []string{"--api-keys-file", keys.Path, cluster.AllowPrivate, drainGrace, "0"}
	if encrypted {
		if out, err := exec.Command(program, "store-key", "new", "--file", storeKey).CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		args = append(args, "--store-key-file", storeKey)
	}
	m := &migration{
		fixture: &fixture{Cluster: startPrivate(t, cluster.Options{Store: cluster.Postgres, FewPrekeys: true, NodeArgs: args}), t: t},
		tenants: make(map[ownership.Cliente]*migratedTenant),
	}
	m.target = m.Store.URL()
	emulator, err := m.Emulator.About(waitCtx(t))
	m.must(err)
	sourceDir := t.TempDir()
	m.source, err = cluster.Start(testCtx(t), cluster.Options{
		Nodes: 1, Embedded: true, BinDir: built.Dir(t), Dir: sourceDir, StoreDir: filepath.Join(sourceDir, "node1"),
		NodeArgs: slices.Concat(args, []string{"--whatsapp-endpoint", emulator.Endpoint, "--whatsapp-root-key", emulator.RootKey}),
	})
	m.must(err)
	t.Cleanup(func() { m.must(m.source.Close()) })
	logOnFailure(t, m.source)

	receiver := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		_, _ = m.delivered.Write(body)
	}))
	t.Cleanup(receiver.Close)
	m.ana = m.addPhone("Ana")
	client := m.source.Client()
	client.APIKey = operator
	for i := range accounts {
		m.addTenant(client, ownership.Cliente(51+i), receiver.URL)
	}
	return m
}

// addTenant links an account, and gives it a key, a setting, a Signal session, an undelivered event and a scheduled message.
func (m *migration) addTenant(client *cluster.Client, c ownership.Cliente, webhookURL string) {
	m.t.Helper()
	ctx, tenant := testCtx(m.t), &migratedTenant{}
	m.accounts, m.tenants[c] = append(m.accounts, c), tenant
	_, err := cluster.Pair(ctx, client, m.Emulator, c, cluster.NumberOf(c))
	m.must(err)
	tenant.key, err = client.CreateKey(ctx, "tenant-"+c.String(), c.String(), "read,send,control,webhooks")
	m.must(err)
	m.must(client.PatchSettings(ctx, c, map[string]any{"outbox_pace_ms": 1000 + int(c)}))
	webhook, err := client.AddWebhook(ctx, c, cluster.Webhook{URL: webhookURL, Events: []string{"message"}})
	m.must(err)
	m.must(client.PauseWebhook(ctx, c, webhook.ID, true))
	tenant.webhook, tenant.received = webhook.ID, m.sendInbound(c, "before")
	m.waitAcked(c, tenant.received)
	tenant.sent = m.send(client, c, "before").MessageID
	item, err := client.Enqueue(ctx, c, cluster.OutboxMessage{To: m.ana, Text: "tomorrow", SendAt: time.Now().Add(24 * time.Hour)})
	m.must(err)
	tenant.item = item.ID
}

// stopSource stops the single node and returns its data.
func (m *migration) stopSource() string {
	m.t.Helper()
	_, err := m.source.Nodes()[0].Terminate(waitCtx(m.t))
	m.must(err)
	return m.portableDump(m.source.Store.URL())
}

var lastChange = regexp.MustCompile(` last_change=\S+`)

// portableDump is like dump, but gives the same result for both kinds of database.
func (m *migration) portableDump(url string) string {
	text := lastChange.ReplaceAllString(dump(testCtx(m.t), m.t, url), "")
	return strings.NewReplacer("=true", "=1", "=false", "=0").Replace(text)
}

func (m *migration) wantEqual(before string) {
	m.t.Helper()
	if difference := firstDifference(before, m.portableDump(m.Store.URL())); difference != "" {
		m.t.Fatalf("the data differs: %s", difference)
	}
}

func (m *migration) command(args ...string) *exec.Cmd {
	return exec.CommandContext(testCtx(m.t), filepath.Join(built.Dir(m.t), "session-manager"),
		append([]string{"migrate", "--data", filepath.Join(m.source.Dir(), "node1"), "--to", m.target}, args...)...)
}

func (m *migration) run(want string, args ...string) {
	m.t.Helper()
	if out, err := m.command(args...).CombinedOutput(); err != nil || !strings.Contains(string(out), want) {
		m.t.Fatalf("migrate %v: got %v, want success and %q in:\n%s", args, err, want, out)
	}
}

// killAfter runs migrate, and kills it a delay after it has announced its start. It returns the lines of output and the time since that
// announcement, once Postgres has ended the run's connections.
func (m *migration) killAfter(delay time.Duration) (lines []string, took time.Duration) {
	m.t.Helper()
	var stderr bytes.Buffer
	command := m.command()
	command.Stderr = &stderr
	stdout, err := command.StdoutPipe()
	m.must(err)
	m.must(command.Start())
	var start time.Time
	for scanner := bufio.NewScanner(stdout); scanner.Scan(); {
		if lines = append(lines, scanner.Text()); strings.HasPrefix(scanner.Text(), "Migrating ") {
			start = time.Now()
			defer time.AfterFunc(delay, func() { _ = command.Process.Kill() }).Stop()
		}
	}
	if _ = command.Wait(); command.ProcessState.ExitCode() > 0 || start.IsZero() {
		m.t.Fatalf("migrate failed: %q, %s", lines, &stderr)
	}
	took = time.Since(start)
	db := openDatabase(m.t, m.target)
	defer db.Close()
	testwait.Eventually(m.t, "the connections of migrate to end", func() bool {
		return len(column(waitCtx(m.t), m.t, db,
			"SELECT state FROM pg_stat_activity WHERE datname = current_database() AND application_name LIKE 'sm1 %'")) == 0
	})
	if m.isUsable(m.target) && m.isUsable(m.source.Store.URL()) {
		m.t.Fatalf("both databases are usable after %q", lines)
	}
	return lines, took
}

// isUsable reports whether a database has an identity that a node can read.
func (m *migration) isUsable(url string) bool {
	db := openDatabase(m.t, url)
	defer db.Close()
	var uuid string
	return db.QueryRowContext(waitCtx(m.t), "SELECT uuid FROM birth").Scan(&uuid) == nil
}

// checkCluster starts nodes with an empty etcd, and checks that each tenant continues where it was, and that there is no way back.
func (m *migration) checkCluster(nodes int) {
	t := m.t
	old := m.source.Nodes()[0]
	if err := old.Start(waitCtx(t)); err == nil || !strings.Contains(old.Log(), "was migrated to Postgres") {
		t.Fatalf("starting the former node: got %v, want it to exit and name the migration", err)
	}
	for range nodes {
		_, err := m.AddNode(testCtx(t))
		m.must(err)
	}
	m.run("already migrated")
	if out, err := m.command("--undo").CombinedOutput(); err == nil || !strings.Contains(string(out), "has been used") {
		t.Fatalf("undoing after the cluster has started: got %v, %s", err, out)
	}
	for i, c := range m.accounts {
		ctx, tenant, client := testCtx(t), m.tenants[c], m.Nodes()[i%nodes].Client()
		client.APIKey = tenant.key
		_, err := client.WaitFailover(ctx, c, "") // fails if the account asks for a scan
		m.must(err)
		if again := m.send(client, c, "before"); again.MessageID != tenant.sent {
			t.Errorf("account %s: a repeated send got the ID %s, want %s", c, again.MessageID, tenant.sent)
		}
		m.send(client, c, "after")
		m.waitShownOnce(c, "before", "after")
		if limits, err := client.Limits(ctx, c); err != nil || limits.OutboxPaceMS != 1000+int(c) {
			t.Errorf("account %s: got limits %+v, %v; want the pace that was set", c, limits, err)
		}
		if item, err := client.OutboxItem(ctx, c, tenant.item); err != nil || item.State != "queued" {
			t.Errorf("account %s: got item %+v, %v; want it queued", c, item, err)
		}
		m.must(client.PauseWebhook(ctx, c, tenant.webhook, false))
		after := m.sendInbound(c, "after")
		testwait.Eventually(t, fmt.Sprintf("both messages of account %s at its webhook", c), func() bool {
			bodies := m.delivered.String()
			return strings.Contains(bodies, tenant.received) && strings.Contains(bodies, after)
		})
	}
	m.wantNoViolations(0)
}
