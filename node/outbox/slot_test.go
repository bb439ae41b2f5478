package outbox

import (
	"testing"
	"time"

	"session-manager/node/account"
)

// withFile turns an item into one that has a file by URL.
func withFile(i *fakeItem) { i.Message.File = &account.File{URL: "https://files.example/a"} }

// addStuckAccounts adds more accounts than a pool has slots. Each has one item, whose send hangs until unblock is called.
func addStuckAccounts(t *testing.T, fx *fixture, change func(*fakeItem)) (unblock func()) {
	t.Helper()
	stuck := make(chan struct{})
	for range 2 * max(maxTurns, maxFileTurns) {
		a := fx.addAccount()
		a.set(func() { a.after = func(*account.Message) error { <-stuck; return nil } })
		a.add("a", 0, change)
	}
	time.Sleep(2 * pollInterval)
	return func() { close(stuck) }
}

func TestSlowFilesDoNotDelayTexts(t *testing.T) {
	withAccount(t, func(t *testing.T, a *fakeAccount) {
		defer addStuckAccounts(t, a.fx, withFile)()
		a.add("a1", 0)
		time.Sleep(2 * pollInterval)
		a.wantDelivered("a1")
	})
}

func TestOneKeyCannotTakeAllTurns(t *testing.T) {
	for name, kind := range map[string]func(*fakeItem){"texts": func(*fakeItem) {}, "files": withFile} {
		t.Run(name, func(t *testing.T) {
			withAccount(t, func(t *testing.T, a *fakeAccount) {
				defer addStuckAccounts(t, a.fx, func(i *fakeItem) { kind(i); i.APIKey = "greedy" })()
				a.add("a1", 0, kind)
				time.Sleep(2 * pollInterval)
				a.wantDelivered("a1")
			})
		})
	}
}
