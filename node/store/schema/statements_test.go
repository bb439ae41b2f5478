package schema_test

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"session-manager/node/store/database"
	"session-manager/node/store/storetest"
)

var update = flag.Bool("update", false, "rewrite testdata/sqlite.golden")

const (
	// fenceCheck begins a write of one account.
	fenceCheck = `WITH f AS MATERIALIZED (
	SELECT 1 AS one FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR SHARE
)`
	// batchFenceCheck ends the CTE f of a write for many accounts.
	batchFenceCheck = `
	JOIN fences ON fences.cliente = l.cliente AND fences.generation = l.generation AND fences.revision = l.revision
	FOR SHARE OF fences
)`
)

// TestRule11WritesCheckTheFence checks that each single-statement write of an account starts with the same check of
// the fence and writes only rows selected from it.
func TestRule11WritesCheckTheFence(t *testing.T) {
	t.Parallel()
	n := 0
	for _, s := range storetest.AllStatements() {
		if filepath.Base(filepath.Dir(s.File)) != "fenced" {
			continue
		}
		n++
		if !checksOneFence(s) {
			t.Errorf("%s does not begin with the fence check, or does not select from it", s.File)
		}
	}
	if n < 10 {
		t.Errorf("found only %d files", n)
	}
}

func checksOneFence(s storetest.Statement) bool {
	rest, ok := strings.CutPrefix(storetest.SQLComment.ReplaceAllString(s.Text, ""), fenceCheck)
	return ok && strings.Contains(rest, "FROM f")
}

func checksManyFences(s storetest.Statement) bool {
	cte, rest, ok := strings.Cut(storetest.SQLComment.ReplaceAllString(s.Text, ""), batchFenceCheck)
	return ok && strings.HasPrefix(cte, "WITH f AS MATERIALIZED (") && strings.Contains(rest, "FROM f")
}

// TestRule11EveryWriteIsFencedOrExempt checks that each write in any store package checks the fence itself, is written out
// in a fenced transaction, or is listed in exemptWrites.
func TestRule11EveryWriteIsFencedOrExempt(t *testing.T) {
	t.Parallel()
	unfenced := make(map[string]int)
	for _, s := range storetest.AllStatements() {
		if s.Writes() && !s.Derived && !s.InTransaction && !checksOneFence(s) && !checksManyFences(s) {
			name, _, _ := strings.Cut(strings.ReplaceAll(s.Name, "[", "#"), "#")
			unfenced[name]++
		}
	}
	for name, got := range unfenced {
		if want := exemptWrites[name]; got != want {
			t.Errorf("%s has %d writes without a fence check, want %d: fence them, or list them in exemptWrites", name, got, want)
		}
	}
	for name := range exemptWrites {
		if unfenced[name] == 0 {
			t.Errorf("exemptWrites lists %s, which has no write without a fence check", name)
		}
	}
}

// exemptWrites has the number of writes without a visible fence check in each function or variable, grouped by the reason
// why they need none.
var exemptWrites = map[string]int{
	// Every caller runs these in a fenced transaction, or in one of package dump.
	"contacts.deleteReplacedSQL":            1,
	"contacts.putPairsSQL":                  1,
	"device.Container.deleteFormerDevice":   1,
	"device.Collections.FollowCollection":   1,
	"device.Collections.PutRecoveryRequest": 1,
	"device.Collections.putBatch":           7,
	"chatindex.MarkPreviousChatsRead":       1,
	"chatindex.setSeenSQL":                  1,
	"chatindex.undoReadSQL":                 1,
	"device.Delete":                         3,
	"device.DeleteChatState":                1,
	"device.FinishLink":                     1,
	"device.scope.markPartial":              1,
	"eventlog.Delete":                       2,
	"purge.MarkDeviceDeleted":               1,
	"purge.markMovingDevicesDeleted":        1,
	"purge.eraseBulky":                      4,
	"optouts.List.insert":                   2,
	"outbox.Queue.MarkReported":             1,
	"outbox.Queue.Release":                  1,
	"outbox.Queue.putResults":               2,
	"outbox.EraseStatements":                3,
	"purge.eraseEventsSQL":                  1,
	"schema.Table.EraseAccountSQL":          1,
	"schema.Table.ErasePersonSQL":           1,
	"schema.Table.RelinkSQL":                1,

	// This runs only if deleteUnpairedSQL, which locks the fence, has deleted a row in the same transaction.
	"purge.Eraser.DeleteUnpaired": 1,

	// Keys and the encryption mode don't depend on the owner. Only erasures call DeleteKey.
	"seal.DeleteKey":                1,
	"seal.Keyring.Follow":           1,
	"seal.Keyring.SetMode":          1,
	"seal.Keyring.deleteOldReports": 1,
	"seal.Keyring.keyForWriting":    1,
	"seal.Keyring.nextToRotate":     1,
	"seal.Keyring.putReport":        1,
	"seal.Keyring.rewrap":           1,
	"seal.Prepare":                  1,
	"seal.lockState":                1,
	"seal.writeMode":                1,

	// These end a deletion. They concern accounts that don't exist, pairs that no account knows, and unused bytes.
	"contacts.deleteUnknownMarksSQL": 1,
	"contacts.deleteUnknownPairsSQL": 1,
	"database.DB.clearPages":         1,
	"database.DB.tryDropOldFrames":   1,
	"purge.Eraser.EraseRemains":      1,
	"purge.Eraser.runPass":           1,
	"purge.recordErasure":            1,

	// The backfill derives its rows from stored events, so any node may run it.
	"chatindex.backfillMessagesSQL": 1,
	"chatindex.backfillReadSQL":     1,
	"chatindex.backfillSubjectSQL":  1,
	"chatindex.deleteRangeSQL":      1,
	"chatindex.shrinkRangeSQL":      1,

	// No result depends on the search index, so any node may add or delete its rows.
	"searchindex.deleteBlockSQL": 1,
	"searchindex.putBlockSQL":    1,

	// This changes only the form of a value, by compare-and-swap.
	"reseal.table.swap": 1,

	// These are the ownership protocol itself.
	"fence.Fences.MarkStopped":             1,
	"fence.Fences.Swap":                    1,
	"fence.Heartbeats.MarkAllStopped":      1,
	"fence.Heartbeats.EndHeartbeat":        1,
	"fence.Heartbeats.Poll":                1,
	"fence.IdentityStore.MarkBootstrapped": 1,
	"fence.IdentityStore.PutIdentity":      1,
	"fence.IdentityStore.RecordRevision":   1,
	"fence.Probe.putProbe":                 2,
	"fence.bindBackupSQL":                  1,
	"fence.advanceCounterSQL":              1,
	"fence.newGenerationSQL":               1,
	"fence.putLineageSQL":                  1,
	"fence.raiseSQL":                       1,
	"fence.settleSQL":                      1,

	// A quarantine is written on behalf of a dead process: see admin/quarantine.go.
	"admin.quarantineSQL": 1,

	// These depend on the age or number of rows, not on the owner.
	"contacts.NumberForms.PutForm": 1,
	"outbox.Store.Prune":           1,
	"purge.Pruner.PruneCrashes":    1,
	"purge.Pruner.PruneHeartbeats": 1,
	"purge.Pruner.startSweep":      3,
	"purge.setSecretExpirySQL":     1,
	"purge.expireWaitsSQL":         1,
	"purge.planChatwootSQL":        1,
	"purge.planFilesSQL":           1,
	"purge.planItemsSQL":           1,
	"purge.pruneDeadLettersSQL":    1,
	"purge.pruneEventsSQL":         1,
	"purge.pruneFilesSQL":          1,
	"purge.pruneHashesSQL":         1,
	"purge.pruneSecretsSQL":        1,
	"purge.pruneSendsSQL":          1,
	"purge.pruneTextsSQL":          1,
	"purge.trimEventsSQL":          1,
	"purge.trimPreKeysSQL":         1,
	"webhooks.addExpiredSQL":       1,
	"webhooks.deleteExpiredSQL":    1,

	// These delete rows whose device or webhook is gone.
	"purge.DeleteDeviceBatch":     2,
	"schema.Table.EraseDeviceSQL": 1,
	"purge.eraseDeadLettersSQL":   1,

	// Any node may change this data, whoever owns the account.
	"admin.AuditLog.PutAuditEntry":    2,
	"admin.Keys.ChangeKey":            2,
	"admin.Keys.DeleteKey":            1,
	"admin.Keys.MarkKeysUsed":         1,
	"admin.Keys.PutKey":               1,
	"admin.Plans.ChangePlan":          2,
	"admin.Plans.lock":                1,
	"admin.WebVersions.PutWebVersion": 1,
	"purge.Pruner.ReplaceRetention":   1,
	"eventlog.Store.DeleteUpload":     1,
	"links.Store.CountPairingCode":    1,
	"links.Store.Put":                 2,
	"links.Store.Revoke":              1,
	"settings.Lock":                   1,
	"settings.Store.ChangeSettings":   1,
	"webhooks.Store.ChangeWebhook":    2,
	"webhooks.Store.DeleteWebhook":    2,
	"webhooks.Store.PutWebhook":       1,
	"webhooks.Store.HoldAccount":      1,
	"webhooks.Store.ReleaseAccount":   2,
	"webhooks.Store.ReportWebhook":    1,
	"webhooks.Store.cursorsSince":     1,
	"webhooks.placeCursorsSQL":        1,
	"webhooks.redriveSQL":             1,

	// These record facts about Chatwoot, which any node may learn.
	"bridges.Store.MarkRestored":  1,
	"bridges.Store.DeleteContact": 1,
	"bridges.Store.MarkWritten":   2,
	"bridges.Store.PutContact":    1,
	"bridges.Store.Queue":         1,
	"bridges.Store.putMessage":    1,

	// Any node may add, pause and cancel outbox items. The owner runs the last four only in fenced transactions.
	"outbox.changeItemsSQL":          1,
	"outbox.Store.setPaused":         2,
	"outbox.Store.Cancel":            1,
	"outbox.Store.cancel":            1,
	"outbox.Store.promote":           1,
	"outbox.Store.insert":            2,
	"outbox.Store.lockOrCreateQueue": 2,
	"outbox.Store.putFiles":          2,
	"outbox.freeRoom":                1,
	"outbox.lockQueue":               1,
	"outbox.releaseFiles":            2,
	"outbox.rescheduleSQL":           1,

	// The minimum version only rises.
	"admin.Versions.Require": 1,

	// The overview's counters and records hold no account's state.
	"overview.Nodes.Delete": 1,
	"overview.Nodes.Leave":  1,
	"overview.Nodes.Renew":  2,
	"overview.addCountsSQL": 1,
	"overview.addTotalsSQL": 1,
	"usage.markFullSQL":     1,

	// The node that responds records a rejected send, even if the account has no owner.
	"rejected.putSQL":               1,
	"rejected.trimSQL":              1,
	"rejected.Store.resolveAccount": 1,

	// Usage depends only on committed events, and a cursor passes each of them once.
	"traffic.lockProgressSQL": 1,
	"traffic.putProgressSQL":  1,
	"traffic.addCursorsSQL":   1,
	"traffic.moveCursorsSQL":  1,

	// A transcription costs the same on any node, and a stopped account has no owner.
	"traffic.chargeSQL": 1,
	"traffic.refundSQL": 1,

	// Backups concern the whole store.
	"dump.Backups.Resume":            1,
	"eventlog.SkipAfterRestore":      1,
	"dump.Backups.AcceptBackup":      2,
	"dump.Backups.resetRatchets":     3,
	"dump.Backups.CheckFile":         1,
	"dump.Backups.MarkCleanShutdown": 1,
	"dump.Backups.recordFile":        1,
	"dump.Backups.addPreKey":         1,
	"dump.Backups.skipPreKeys":       1,
	"dump.Backups.markSQL":           1,
	"outbox.FailRestored":            4,
	"outbox.ReplaceAPIKey":           1,
	"dump.Backups.RecordAdminKey":    1,

	// Imports and exports lock the fence, or raise it, instead of holding a token.
	"dump.Exporter.BeginExport":   1,
	"dump.Exporter.CheckExport":   1,
	"dump.Exporter.EndExport":     2,
	"dump.Exporter.UndoExport":    2,
	"dump.Importer.BeginImport":   3,
	"dump.Importer.EndImport":     1,
	"dump.Importer.PutRows":       1,
	"dump.Importer.StartImported": 3,
	"dump.addPairsSQL":            1,
	"dump.insertRows":             1,
	"dump.markPairsKnownSQL":      1,
	"dump.transfer.bumpFence":     1,
	"dump.transfer.putMove":       1,
	"dump.transfer.lockState":     3,

	// A migration, and the templates of other statements.
	"database.BatchDelete":     1,
	"schema.Table.batchDelete": 1,
	"device.addColumn":         1,
}

// TestSQLiteTranslationMatchesGoldenFile shows reviewers what SQLite runs, because the translation happens at run time.
// After changing a statement, run "go test ./node/store/schema -run Golden -update" and review the difference.
func TestSQLiteTranslationMatchesGoldenFile(t *testing.T) {
	t.Parallel()
	const path = "testdata/sqlite.golden"
	var b strings.Builder
	b.WriteString(`-- The statements of all store packages as SQLite receives them. Some run only on Postgres; their translation is unused.
-- {?} stands for a part that is computed at run time. To update: go test ./node/store/schema -run Golden -update
`)
	for _, s := range storetest.AllStatements() {
		before, text, each := database.TranslateToSQLite(s.Text)
		fmt.Fprintf(&b, "\n-- %s", s.Name)
		if s.File != "" {
			fmt.Fprintf(&b, " (%s)", filepath.ToSlash(s.File))
		}
		if each {
			b.WriteString(", once for each element of its lists")
		}
		for _, part := range []string{before, text} {
			if part = strings.TrimSpace(storetest.SQLComment.ReplaceAllString(part, "")); part != "" {
				fmt.Fprintf(&b, "\n%s;", strings.TrimSuffix(part, ";"))
			}
		}
		b.WriteString("\n")
	}
	if *update {
		if err := os.WriteFile(path, []byte(b.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	golden, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	got, want := strings.Split(b.String(), "\n\n"), strings.Split(string(golden), "\n\n")
	for i := range min(len(got), len(want)) {
		if got[i] != want[i] {
			t.Fatalf("%s is out of date; run this test with -update. First difference:\ngot:\n%s\nwant:\n%s", path, got[i], want[i])
		}
	}
	if len(got) != len(want) {
		t.Errorf("got %d statements, %s has %d; run this test with -update", len(got)-1, path, len(want)-1)
	}
}
