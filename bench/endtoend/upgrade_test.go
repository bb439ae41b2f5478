package endtoend_test

import (
	"fmt"
	"testing"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
)

func TestUpgradeFromDataOfRelease12AndBack(t *testing.T) { upgradeDataAndRollBack(t, release12) }
func TestUpgradeFromDataOfRelease11AndBack(t *testing.T) { upgradeDataAndRollBack(t, release11) }
func TestUpgradeFromDataOfRelease10AndBack(t *testing.T) { upgradeDataAndRollBack(t, release10) }

func upgradeDataAndRollBack(t *testing.T, release string) {
	testbin.Slow(t)
	t.Parallel()
	old := buildRelease(t, release)

	onEachStore(t, func(t *testing.T, store string) {
		upgradeWithStoredData(t, store, (*fixture).requestsOf04, old, currentProgram(t), old)
	})
}

func TestUpgradeFromDataOfRelease04(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	old := buildRelease(t, release04)
	current := currentProgram(t)

	for name, test := range map[string]func(t *testing.T, store string){
		"requests and files": func(t *testing.T, store string) {
			upgradeWithStoredData(t, store, (*fixture).requestsOf04, old, current)
		},
		"outbox items":        func(t *testing.T, store string) { upgradeWithOutboxItems(t, store, old, current) },
		"spellings":           func(t *testing.T, store string) { upgradeWithSpellings(t, store, old, current) },
		"API keys":            func(t *testing.T, store string) { upgradeWithKeys(t, store, old, current) },
		"unacknowledged send": func(t *testing.T, store string) { upgradeWithUnacknowledgedSend(t, store, old, current) },
		"encryption": func(t *testing.T, store string) {
			runInSequence(t, cluster.Options{Store: store, NodeArgs: []string{"--store-key-file", createKeyFile(t)}}, old, current)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			onEachStore(t, test)
		})
	}
}

// Release 0.5 could be rolled back, so a database may have data that 0.5 has stored and 0.4 has rewritten.
func TestUpgradeAfterARollbackFrom05To04(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	v04 := buildRelease(t, release04)
	v05 := buildRelease(t, release05)

	for name, test := range map[string]func(t *testing.T, store, v04, v05 string){
		"chats":            rollBackWithChats,
		"origins":          rollBackWithOrigins,
		"batches":          rollBackWithBatches,
		"bots":             rollBackWithBots,
		"Chatwoot":         rollBackWithChatwoot,
		"search":           rollBackWithSearch,
		"app state":        rollBackWithAppState,
		"history":          rollBackWithHistory,
		"unlinked account": rollBackWhileUnlinked,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			onEachStore(t, func(t *testing.T, store string) { test(t, store, v04, v05) })
		})
	}
}

func TestUpgradeFromDataOfRelease03(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	old := buildRelease(t, release03)
	current := currentProgram(t)

	t.Run("a migrated store stays unused", func(t *testing.T) {
		t.Parallel()
		startPreviousOnMigratedStore(t, old)
	})

	for _, store := range []string{cluster.SQLite, cluster.Postgres} {
		t.Run("stored requests and files on "+store, func(t *testing.T) {
			t.Parallel()
			upgradeWithStoredData(t, store, (*fixture).requestsOf03, old, current)
		})
		t.Run("chats on "+store, func(t *testing.T) {
			t.Parallel()
			upgradeWithChats(t, store, old, current)
		})
	}
}

// runInSequence runs a single node with each program in turn, on the same store. The account must stay paired, and idempotency keys that
// an earlier program stored must replay.
func runInSequence(t *testing.T, options cluster.Options, programs ...string) {
	t.Helper()
	options.Nodes = 1
	f := startClusterWith(t, 1, options, programs[0])
	cliente := f.accounts[0]

	var texts []string
	for round, program := range programs {
		if round > 0 {
			f.restartAs(program)
		}
		texts = append(texts, fmt.Sprint("round ", round))
		for _, text := range texts { // keys from earlier rounds send nothing
			f.send(f.Client(), cliente, text)
		}
		f.waitAcked(cliente, f.sendInbound(cliente, fmt.Sprint("hola ", round)))
	}
	f.waitShownOnce(cliente, texts...)
	f.wantNoViolations(0)
}
