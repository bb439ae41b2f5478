package endtoend_test

import (
	"cmp"
	"database/sql"
	"encoding/json"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/fakechatwoot"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
)

// unfinishedWork lists what release 0.5 stores for the upgrade. Each function leaves some work, and returns the check that it continues
// exactly once. The checks run in reverse order, because the later functions hold up more of the account.
var unfinishedWork = []func(*upgradeFixture) (check func()){
	(*upgradeFixture).storeRequests,
	(*upgradeFixture).storeDeadLetter,
	(*upgradeFixture).storeCloudWebhook,
	(*upgradeFixture).storeBotPause,
	(*upgradeFixture).storePausedBatch,
	(*upgradeFixture).storeBridge,
	(*upgradeFixture).storeBursts,
}

func TestUpgradeContinuesEverythingOfRelease05(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	for _, store := range []string{cluster.SQLite, cluster.Postgres} {
		for form, encrypted := range map[string]bool{"plain": false, "encrypted": true} {
			t.Run(store+" "+form, func(t *testing.T) {
				t.Parallel()
				f := startForUpgrade(t, store, encrypted)
				var checks []func()
				for _, leave := range unfinishedWork {
					checks = append(checks, leave(f))
				}
				before := f.readViews()

				f.stopAll()
				f.node.SetProgram(currentProgram(t))
				f.killDuringMigration()
				f.startAll(currentProgram(t))

				for path, after := range f.readViews() {
					if !includes(after, before[path]) {
						t.Errorf("GET %s was\n%v\nand is\n%v", path, before[path], after)
					}
				}
				if readable := strings.Contains(string(f.storeContent()), fakechatwoot.Token); readable == encrypted {
					t.Errorf("the database shows the bridge's token: %t", readable)
				}
				for _, check := range slices.Backward(checks) {
					check()
				}
				f.wantNoViolations(0)
			})
		}
	}
}

// upgradeFixture is a single node that starts as release 0.5.
type upgradeFixture struct {
	*outboxFixture
	views []string // paths whose responses the upgrade must not change
}

func startForUpgrade(t *testing.T, store string, encrypted bool) *upgradeFixture {
	o := oneNode(store)
	flags, attach := bridgeFlags(t)
	o.NodeArgs = flags
	if encrypted {
		o.NodeArgs = append(o.NodeArgs, "--store-key-file", createKeyFile(t))
	}

	f := startClusterWith(t, 1, o, buildRelease(t, release05))
	attach(f)
	return &upgradeFixture{outboxFixture: f.withOutbox(), views: []string{"/session/settings", "/opt-outs", "/labels"}}
}

func (f *upgradeFixture) readViews() map[string]any {
	views := make(map[string]any)
	for _, path := range f.views {
		response, text := f.roundTrip(f.node, "", keyedRequest{method: "GET", path: path})
		var view object
		if err := json.Unmarshal(text, &view); err != nil || response.StatusCode != http.StatusOK {
			f.t.Fatalf("GET %s: %s %s", path, response.Status, text)
		}

		for _, progress := range []string{"waiting", "failing_since", "last_error"} { // a webhook's attempts go on
			delete(view, progress)
		}
		views[path] = view
	}
	return views
}

// includes reports whether two JSON values are equal, apart from fields that only the first one has.
func includes(got, want any) bool {
	switch want := want.(type) {
	case object:
		fields, _ := got.(object)
		return !slices.ContainsFunc(slices.Collect(maps.Keys(want)), func(name string) bool { return !includes(fields[name], want[name]) })
	case []any:
		items, _ := got.([]any)
		return slices.EqualFunc(items, want, includes)
	}
	return reflect.DeepEqual(got, want)
}

// killDuringMigration starts the node, and kills it in the last statement of its migration, which a trigger keeps from ending.
func (f *upgradeFixture) killDuringMigration() {
	file, isSQLite := strings.CutPrefix(f.Store.URL(), "sqlite:")
	driver := map[bool]string{true: "sqlite", false: "pgx"}[isSQLite]
	db, err := sql.Open(driver, file)
	f.must(err)
	defer db.Close()

	stall := `CREATE FUNCTION stall() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(3600); END';
		CREATE TRIGGER stall AFTER INSERT ON goose_db_version EXECUTE FUNCTION stall()`
	undo := "DROP FUNCTION stall CASCADE"
	isStalled := func() bool {
		return len(column(waitCtx(f.t), f.t, db, "SELECT pid FROM pg_stat_activity WHERE wait_event = 'PgSleep'")) > 0
	}
	if isSQLite { // the large row pushes the uncommitted pages into the log
		stall = `PRAGMA wal_checkpoint(TRUNCATE); CREATE TRIGGER stall AFTER INSERT ON goose_db_version BEGIN
			INSERT INTO probes VALUES ('stall', zeroblob(64 << 20));
			SELECT count(*) FROM (WITH RECURSIVE endless (n) AS (SELECT 1 UNION ALL SELECT n FROM endless) SELECT n FROM endless); END`
		undo = "DROP TRIGGER stall"
		isStalled = func() bool {
			info, err := os.Stat(file + "-wal")
			return err == nil && info.Size() > 32<<20
		}
	}

	before := f.allRows()
	_, err = db.Exec(stall)
	f.must(err)
	f.must(f.node.Launch())
	testwait.Eventually(f.t, "the migration's last statement", isStalled)
	f.node.Kill()

	_, err = db.Exec(undo)
	f.must(err)
	if f.allRows() != before {
		f.t.Fatal("the interrupted migration has changed the database")
	}
}

func (f *upgradeFixture) storeRequests() func() {
	requests := f.requestsOf04(f.receiveDocument())
	results := f.performAll(f.node, requests)
	f.doKeyed(f.node, keyedRequest{method: "PUT", path: "/chats/" + f.ana + "/presence"})
	f.set(settings{"label": "Shop", "link_previews": true, "new_chats_per_day": 500, "opt_out_keywords": []string{"stop"}})

	return func() { f.wantReplays(f.node, requests, results) }
}

// flakyEndpoint is a webhook's endpoint that fails until it is repaired.
type flakyEndpoint struct {
	mu       sync.Mutex // guards the fields below
	failure  int        // the status of its responses; 0 once it is repaired
	accepted []byte     // the bodies since then
}

func (e *flakyEndpoint) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	e.mu.Lock()
	defer e.mu.Unlock()

	if e.failure == 0 {
		e.accepted = append(append(e.accepted, body...), 0)
	}
	w.WriteHeader(cmp.Or(e.failure, http.StatusOK))
}

func (e *flakyEndpoint) repair() {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.failure = 0
}

// count returns the number of accepted calls that contain text.
func (e *flakyEndpoint) count(text string) (n int) {
	e.mu.Lock()
	defer e.mu.Unlock()

	for body := range strings.SplitSeq(string(e.accepted), "\x00") {
		if strings.Contains(body, text) {
			n++
		}
	}
	return n
}

// addWebhook creates a webhook whose calls fail with a status, and returns its path.
func (f *upgradeFixture) addWebhook(failure int, body object) (string, *flakyEndpoint) {
	endpoint := &flakyEndpoint{failure: failure}
	server := httptest.NewServer(endpoint)
	f.t.Cleanup(server.Close)

	body["url"] = server.URL
	path := "/webhooks/" + f.prepare(keyedRequest{method: "POST", path: "/webhooks", body: body}).ID
	f.views = append(f.views, path)
	return path, endpoint
}

// wantOnce checks that an endpoint has accepted each message once when its webhook has become idle.
func (f *upgradeFixture) wantOnce(path string, endpoint *flakyEndpoint, ids ...string) {
	f.t.Helper()
	for _, id := range ids {
		testwait.Eventually(f.t, "the call for "+id, func() bool { return endpoint.count(id) > 0 })
		f.waitBody(f.c, path, `"waiting":0,`, `"dead":0`)
		if n := endpoint.count(id); n != 1 {
			f.t.Errorf("%s got %s %d times", path, id, n)
		}
	}
}

func (f *upgradeFixture) storeDeadLetter() func() {
	dan := f.addPhone("Dan")
	f.hear(dan, "hello") // the messages of earlier steps arrive first, and so don't reach the webhook

	path, endpoint := f.addWebhook(http.StatusInternalServerError, object{"events": []string{"message"}, "max_attempts": 1})
	id := f.hear(dan, "given up")
	f.waitBody(f.c, path, `"dead":1`)
	endpoint.repair()
	f.views = append(f.views, path+"/deliveries")

	return func() {
		f.call("POST", path+"/redrive", nil, http.StatusOK, nil)
		f.wantOnce(path, endpoint, id)
	}
}

func (f *upgradeFixture) storeCloudWebhook() func() {
	path, endpoint := f.addWebhook(http.StatusServiceUnavailable, object{"format": "cloud", "user_id_in_from": true})
	f.hear(f.addPhone("Cleo"), "for the cloud")

	return func() {
		endpoint.repair()
		f.wantOnce(path, endpoint, "for the cloud")
	}
}

func (f *upgradeFixture) storeBotPause() func() {
	f.set(settings{"pause_bot_minutes": 30})
	ben := f.addPhone("Ben")
	f.hear(ben, "I want a person")
	f.call("PUT", "/chats/"+ben+"/bot-pause", object{"minutes": 60}, http.StatusOK, nil)

	return func() { f.wantError("POST", "/send", textTo(ben, "Hello", asBot()), http.StatusConflict, "BOT_PAUSED") }
}

func (f *upgradeFixture) storePausedBatch() func() {
	eva := f.addPhone("Eva")
	offers := object{"tag": "offers"}
	f.call("POST", "/opt-outs", object{"numbers": []string{f.addPhone("Listed")}}, http.StatusOK, nil)
	f.waitItem(f.enqueue(textTo("5491199999999", "wrong number", offers)).ID, "failed")

	f.closeHours()
	f.enqueue(textTo(eva, "first offer", offers))
	f.enqueue(textTo(eva, "next week's offer", offers, nextWeek()))
	f.changeBatch("offers", object{"paused": true, "expires_at": time.Now().AddDate(0, 0, 9)})
	f.enqueue(textTo(eva, "second offer", offers))
	f.openHours()
	f.views = append(f.views, "/outbox?tag=offers", "/batches/offers")

	return func() {
		f.enqueue(textTo(eva, "third offer", offers))
		f.deliver(eva, "receipt")
		f.wantChat(eva, "receipt")

		f.changeBatch("offers", object{"paused": false})
		f.wantChat(eva, "receipt", "first offer", "second offer", "third offer")
		f.waitCounts("offers", map[string]int{"queued": 1, "sent": 3, "delivered": 3, "failed": 1})
	}
}

// storeBridge leaves an agent's message in the outbox, and a customer's message in the bridge's queue.
func (f *upgradeFixture) storeBridge() func() {
	b := f.withBridge(true)
	customer, conversation := b.open()
	f.set(settings{"send_pace_ms": 3_600_000})
	queued := b.answer(deskMessage{Conversation: conversation, Content: "Queued"})
	f.call("POST", b.webhook+"/pause", nil, http.StatusOK, nil)
	f.hear(customer, "Anyone?")
	f.wantChat(customer)
	f.views = append(f.views, b.webhook)

	return func() {
		f.set(settings{"send_pace_ms": 0})
		f.call("POST", b.webhook+"/pause", object{"paused": false}, http.StatusOK, nil)
		b.waitStatus(queued, "delivered", "")
		b.wantDesk("+"+customer, "incoming: Hi", "outgoing: Queued", "incoming: Anyone?")

		b.answer(deskMessage{Conversation: conversation, Content: "Here"})
		f.wantChat(customer, "Queued", "Here")
	}
}

// storeBursts leaves a burst that has been attempted, and one that still waits for more messages.
func (f *upgradeFixture) storeBursts() func() {
	bot := f.addBotWebhook(1)
	attempted := &flakyEndpoint{failure: http.StatusServiceUnavailable}
	bot.respondWith(attempted)
	f.views = append(f.views, "/webhooks/"+bot.webhook.ID)
	path, waiting := f.addWebhook(http.StatusServiceUnavailable, object{"events": []string{"message"}, "burst": object{"quiet_seconds": 10}})

	flor := f.addPhone("Flor")
	ids := []string{f.hear(flor, "one pizza"), f.hear(flor, "no onions")}
	testwait.Eventually(f.t, "the first attempt", func() bool { return len(bot.texts(flor)) > 0 })

	return func() {
		attempted.repair()
		waiting.repair()
		f.wantOnce("/webhooks/"+bot.webhook.ID, attempted, ids...)
		f.wantOnce(path, waiting, ids...)
		bot.wantTexts(flor, "one pizza", "no onions")
		if waiting.count("message.burst") == 0 {
			f.t.Error("the waiting messages didn't arrive as a burst")
		}
	}
}
