package endtoend_test

import (
	_ "embed"
	"encoding/json"
	"os"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/receiver"
	"session-manager/bench/testkit/testbin"
)

//go:embed testdata/age.sql
var ageSQL string

// logPlansSQL makes new connections log the plan of each statement with its row counts, including the statements of triggers.
const logPlansSQL = `ALTER ROLE postgres SET session_preload_libraries = auto_explain;
	ALTER ROLE postgres SET auto_explain.log_min_duration = 0;
	ALTER ROLE postgres SET auto_explain.log_analyze = on;
	ALTER ROLE postgres SET auto_explain.log_timing = off;
	ALTER ROLE postgres SET auto_explain.log_nested_statements = on;
	ALTER ROLE postgres SET auto_explain.log_format = json`

// TestUsedAccountReadsNoMoreThanANewOne runs a start, some conversations and a shutdown, before and after an account gets a long past.
func TestUsedAccountReadsNoMoreThanANewOne(t *testing.T) {
	testbin.Full(t)
	t.Parallel()
	f := startCluster(t, 1, cluster.Options{Nodes: 1, Store: dedicatedPostgres, NodeArgs: []string{cluster.AllowPrivate}})

	hook, err := receiver.Start(1)
	f.must(err)
	t.Cleanup(hook.Close)
	_, err = f.Client().AddReceiver(waitCtx(t), 0, cluster.Webhook{}, hook)
	f.must(err)
	f.takeTurn(hook, f.ana)
	f.stopAll()

	db, err := pgx.Connect(waitCtx(t), f.Store.URL())
	f.must(err)
	defer db.Close(t.Context())

	rowsAfter := func(setup string) map[tableRead]float64 {
		_, err := db.Exec(testCtx(t), setup)
		f.must(err)
		before, err := os.Stat(f.Store.Server.LogPath())
		f.must(err)

		f.sendInbound(f.accounts[0], "waiting at the login")
		f.startAll(currentProgram(t))
		for range 4 {
			f.takeTurn(hook, f.ana)
			f.takeTurn(hook, f.addPhone("A stranger"))
		}
		_, err = f.Client().Send(waitCtx(t), f.accounts[0], cluster.Message{To: f.addPhone("A new chat"), Text: "hello"})
		f.must(err)
		f.usage(f.runningNode(), f.accounts[0])
		f.stopAll()

		return f.mostRowsRead(before.Size())
	}
	whenNew := rowsAfter(logPlansSQL)
	whenUsed := rowsAfter(ageSQL)

	// The margin allows for work in batches of a fixed size: the search index catches up with the past 512 messages at a time.
	const margin = 600
	for read, rows := range whenUsed {
		if rows > whenNew[read]+margin {
			t.Errorf("read %.0f rows of %s, and %.0f for a new account:\n%s", rows, read.table, whenNew[read], read.statement)
		}
	}
}

// takeTurn has a phone write to the first account, and read its reply.
func (f *fixture) takeTurn(hook *receiver.Receiver, from string) {
	f.t.Helper()
	ctx := waitCtx(f.t)
	c := f.accounts[0]

	id, err := f.Emulator.SendMessage(ctx, from, cluster.NumberOf(c), "a question")
	f.must(err)
	if missing := hook.Await(ctx, []string{id}); len(missing) > 0 {
		f.t.Fatalf("message %s didn't reach the webhook", id)
	}

	text := "reply to " + id
	sent, _, err := f.Client().SendUntil(ctx, c, cluster.Message{To: from, Text: text, Key: id})
	f.must(err)
	f.must(f.WaitShownOnce(ctx, from, text))
	f.must(f.Emulator.Read(ctx, from, phone.ReadRequest{IDs: []string{sent.MessageID}}))
}

type tableRead struct{ statement, table string }

// planStep is a node of a plan that auto_explain has logged. Its row counts are averages per loop.
type planStep struct {
	Table    string  `json:"Relation Name"`
	Rows     float64 `json:"Actual Rows"`
	Filtered float64 `json:"Rows Removed by Filter"`
	Loops    float64 `json:"Actual Loops"`
	Plans    []planStep
}

// mostRowsRead returns the most rows that each statement has read from each table at once, according to Postgres's log after offset.
func (f *fixture) mostRowsRead(offset int64) map[tableRead]float64 {
	log, err := os.ReadFile(f.Store.Server.LogPath())
	f.must(err)

	most := make(map[tableRead]float64)
	for _, entry := range strings.Split(string(log[offset:]), " plan:\n")[1:] {
		var logged struct {
			Statement string `json:"Query Text"`
			Plan      planStep
		}
		f.must(json.NewDecoder(strings.NewReader(entry)).Decode(&logged))

		for steps := []planStep{logged.Plan}; len(steps) > 0; steps = append(steps[1:], steps[0].Plans...) {
			if step := steps[0]; step.Table != "" && step.Rows+step.Filtered > 0 {
				read := tableRead{logged.Statement, step.Table}
				most[read] = max(most[read], (step.Rows+step.Filtered)*step.Loops)
			}
		}
	}
	if len(most) == 0 {
		f.t.Fatal("Postgres has logged no row counts")
	}
	return most
}
