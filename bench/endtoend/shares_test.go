package endtoend_test

import (
	"context"
	"slices"
	"strings"
	"sync"
	"testing"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
)

// One key with four accounts sends 32 files from a slow server, which is as many as a node uploads at a time.
func TestSlowURLsOfOneKeyDoNotBlockAnotherTenant(t *testing.T) {
	t.Parallel()
	f := startSharesFixture(t)
	check := func(f *sharesFixture, n *cluster.Node, viaOutbox bool) {
		host := startSlowHost(f.t)
		var sends sync.WaitGroup
		defer sends.Wait()
		defer host.finish()
		for _, c := range greedyAccounts {
			direct := 8
			if viaOutbox { // an outbox sends one item at a time, and an album fetches four files at once
				items := slices.Repeat([]object{{"type": "image", "file": object{"url": host.url}}}, 4)
				f.enqueue(c, object{"to": f.ana, "type": "album", "items": items})
				direct -= len(items)
			}
			for range direct {
				sends.Go(func() { f.sendJSON(f.t.Context(), n, c, f.documentAt(host.url)) })
			}
		}
		testwait.Eventually(f.t, "32 slow files", func() bool { return host.started.Load() == 32 })
		f.wantModestFilesSent(n, viaOutbox)
		if ended := host.ended.Load(); ended > 0 {
			f.t.Errorf("the other tenant was served only after %d slow files had ended", ended)
		}
	}
	f.run("at the owner", func(f *sharesFixture) { check(f, f.home, false) })
	f.run("through another node", func(f *sharesFixture) { check(f, f.other, false) })
	f.run("through the outbox", func(f *sharesFixture) { // last, because its items are retried
		testbin.Slow(f.t)
		check(f, f.home, true)
	})
}

// One key fills its share of --media-space with slow uploads. Its URLs then get no second share, whichever account sends them.
func TestSlowUploadsAndURLsOfOneKeyHaveOneShare(t *testing.T) {
	t.Parallel()
	const space, share = 16, 12 // files, each of which reserves 1 MiB
	f := startSharesFixture(t, "--media-max", "1MiB", "--media-space", "16MiB")
	check := func(f *sharesFixture, urlsAt *cluster.Node, path string) {
		host, viaOutbox := startSlowHost(f.t), path == "/outbox"
		ctx, finishUploads := context.WithCancel(f.t.Context())
		var requests sync.WaitGroup
		defer requests.Wait()
		defer finishUploads()
		defer host.finish()
		uploads, sends := make(chan string, space), make(chan string, len(greedyAccounts))
		wantBusy := func(what string, results chan string, n int) {
			testwait.Eventually(f.t, what+" to be rejected", func() bool { return len(results) >= n })
			for range n {
				if got := <-results; !strings.Contains(got, "MEDIA_BUSY") {
					f.t.Errorf("%s: got %s, want MEDIA_BUSY", what, got)
				}
			}
		}
		for range space {
			requests.Go(func() { uploads <- f.uploadSlowly(ctx, f.home.URL()+path, greedyAccounts[0]) })
		}
		wantBusy("uploads beyond the share", uploads, space-share)

		var items []func(string, func(cluster.OutboxItem) bool)
		for _, c := range greedyAccounts {
			if viaOutbox {
				items = append(items, f.enqueue(c, f.documentAt(host.url)))
			} else {
				requests.Go(func() { sends <- f.sendJSON(f.t.Context(), urlsAt, c, f.documentAt(host.url)) })
			}
		}
		testwait.Eventually(f.t, "the slow URLs to be requested", func() bool { return host.started.Load() >= int64(len(greedyAccounts)) })
		f.wantModestFilesSent(f.home, viaOutbox)
		for _, wait := range items {
			wait("an item beyond the share to be postponed", func(i cluster.OutboxItem) bool {
				return i.Error != nil && i.Error.Code == "MEDIA_BUSY"
			})
		}
		wantBusy("URLs beyond the share", sends, len(greedyAccounts)-len(items))
		if len(uploads) > 0 {
			f.t.Errorf("a slow upload ended early: %s", <-uploads)
		}
	}
	f.run("at the owner", func(f *sharesFixture) { check(f, f.home, "/send") })
	f.run("through another node", func(f *sharesFixture) { check(f, f.other, "/send") })
	f.run("through the outbox", func(f *sharesFixture) { check(f, f.home, "/outbox") }) // last, because its items are retried
}
