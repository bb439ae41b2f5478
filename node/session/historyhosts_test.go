package session

import (
	"net/http"
	"sync"
	"sync/atomic"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/testbin"
)

func TestAnnouncementsDoNotLengthenTheHistoryBackoff(t *testing.T) {
	testbin.Full(t)
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	acct.settings.History = "recent"
	fx.pair(acct)
	var isUp atomic.Bool
	var failures atomic.Int64
	fx.emu.Media.Before(func(w http.ResponseWriter) bool {
		if isUp.Load() {
			return true
		}
		failures.Add(1)
		w.WriteHeader(http.StatusServiceUnavailable)
		return false
	})

	for order := range uint32(12) {
		before := failures.Load()
		fx.shareRecent(order)
		fx.eventually("a failed download", func() bool { return failures.Load() > before })
		fx.receiveMessage(acct, friend, phone.SendRequest{To: mine, Text: "follows the announcement"})
	}
	isUp.Store(true)
	fx.awaitImport(acct)
}

func TestLostHistoryChunkIsUploadedAgainAndThenDeleted(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	fx.pair(acct)
	drop := sync.OnceFunc(func() { fx.emu.Media.Drop("") })
	fx.emu.Media.Before(func(http.ResponseWriter) bool { drop(); return true })

	fx.must(fx.emu.ShareHistory(mine, historyChunk(3, 10)))
	fx.awaitImport(acct)
	if n := acct.importedCounts(t); n != [4]int{3, 3, 3, 3} {
		t.Errorf("imported %v", n)
	}

	// The next chunk is read after the deletion of the first. Its own may still be in flight.
	fx.shareRecent(100)
	fx.awaitImport(acct)
	if left := fx.emu.Media.Drop(""); left > 1 {
		t.Errorf("the hosts still have %d chunks", left)
	}
}

func TestHistoryChunksAreDeletedWithThePhonesNonce(t *testing.T) {
	t.Parallel()
	r := newReader(t).link()
	share := func(nonce *string) {
		chunk := historyChunk(1, 1)
		chunk.CompanionMetaNonce = nonce
		r.must(r.emu.ShareHistory(mine, chunk))
		r.write(friend, mine) // arrives after the announcement
		r.eventually("the import", func() bool {
			key, _, err := r.stored.History.NextChunk(t.Context(), nil)
			return err == nil && key == nil
		})
	}

	share(new("secret"))
	r.must(r.session.conn.Current().Client.Store.Save(t.Context())) // must keep the nonce
	share(nil)
	share(nil) // its deletion may still be in flight
	if left := r.emu.Media.Drop(""); left > 1 {
		t.Errorf("the hosts still have %d chunks", left)
	}
}
