package impaired

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"syscall"
	"time"

	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
)

// mediaMB is the size of each node's media disk.
const mediaMB = 64

// mediaFull leaves a few blocks free, as a restart of the node does.
func mediaFull(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	const cached = 3 << 20
	const free = 128 << 10

	return breakDisk(ctx, fx, r, cached, syscall.ENOSPC, func(node string) error {
		spare := filepath.Join(fx.MediaDisks[node], "spare")
		return errors.Join(os.WriteFile(spare, make([]byte, free), 0o600), fillAllBut(ctx, fx.MediaDisks[node], cached+free), os.Remove(spare))
	})
}

// mediaKeepsFilling also takes the space that the node frees by clearing its cache, as a growing log would.
func mediaKeepsFilling(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	return breakDisk(ctx, fx, r, 20<<20, syscall.ENOSPC, func(node string) error { return fillAllBut(ctx, fx.MediaDisks[node], 0) })
}

// fillAllBut keeps filling a media disk until the node's files take at most this many bytes of it.
func fillAllBut(ctx context.Context, dir string, bytes int64) error {
	left := int64(mediaMB << 20)
	return await(ctx, "the disk to fill up", func(context.Context) (bool, string, error) {
		ballast, err := harness.FillDisk(dir)
		if err != nil {
			return false, "", err
		}
		info, err := os.Stat(ballast)
		if err != nil {
			return false, "", err
		}

		left -= info.Size()
		return left <= bytes, fmt.Sprint("the node has ", left, " bytes"), nil
	})
}

func mediaReadOnly(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	return breakDisk(ctx, fx, r, 20<<20, syscall.EROFS, func(node string) error {
		return await(ctx, "the remount", func(context.Context) (bool, string, error) {
			err := fx.MakeReadOnly(node)
			return err == nil, fmt.Sprint(err), nil
		})
	})
}

// breakDisk impairs the disk of a node that has cached this many bytes. Until the accounts move, each kind of file request must name the
// node and the cause.
func breakDisk(ctx context.Context, fx *harness.Fixture, r *harness.Result, cached int, cause error, impair func(node string) error) error {
	const size = 1 << 20 // too large to stay in memory

	victim, owned, err := fx.Busiest(ctx)
	if err != nil {
		return err
	}
	c := owned[0]

	cachedID, err := sendFile(ctx, victim, c, cached)
	if err != nil {
		return err
	}
	if err := download(ctx, victim, c, cachedID); err != nil {
		return err
	}
	if err := awaitCached(ctx, fx.MediaDisks[victim.Name()]); err != nil {
		return err
	}
	uncachedID, err := sendFile(ctx, victim, c, size)
	if err != nil {
		return err
	}

	return runHandover(ctx, fx, r, func(*cluster.Node) (finding, error) {
		if err := impair(victim.Name()); err != nil {
			return finding{}, err
		}

		_, direct := sendFile(ctx, victim, c, size)
		_, forwarded := sendFile(ctx, otherThan(fx, victim), c, size)
		want := []string{"MEDIA_BUSY", victim.Name() + " can't write to its disk: " + cause.Error()}

		return finding{"disk", []string{cause.Error()}}, errors.Join(
			wantTexts(direct, want...),
			wantTexts(forwarded, want...),
			wantTexts(download(ctx, victim, c, uncachedID), want...),
			wantLoggedOnce(victim, "writing to the media directory failed", cause.Error()),
		)
	})
}

// awaitCached waits until the cache in a media directory has a complete file.
func awaitCached(ctx context.Context, dir string) error {
	return await(ctx, "a cached file", func(context.Context) (bool, string, error) {
		files, err := filepath.Glob(filepath.Join(dir, "media-cache", "[0-9a-f]*"))
		return len(files) > 0, fmt.Sprint(files), err
	})
}

// mediaTenantFilled sends a file whose server delivers nearly as much as the disk holds, and then only a byte per second.
func mediaTenantFilled(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	victim, owned, err := fx.Busiest(ctx)
	if err != nil {
		return err
	}

	sendCtx, stop := context.WithCancel(ctx)
	defer stop()
	server, err := serve(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = w.Write(make([]byte, mediaMB<<20-16<<10))
		for testkit.Sleep(sendCtx, time.Second) == nil {
			_, _ = w.Write([]byte{0})
			_ = http.NewResponseController(w).Flush()
		}
	})
	if err != nil {
		return err
	}

	start := time.Now()
	var sender sync.WaitGroup
	sender.Go(func() { fx.Opts.Logf("the send ended: %v", sendURL(sendCtx, victim, owned[0], server.URL)) })
	defer func() {
		stop()
		sender.Wait()
		server.Close()
	}()

	if err := testkit.Sleep(ctx, handoverTime); err != nil {
		return err
	}
	if err := awaitFinding(ctx, fx, r, victim, finding{"files", []string{syscall.ENOSPC.Error()}}); err != nil {
		return err
	}

	r.RequireZero("accounts moved", len(fx.Timeline.Gaps(fx.Accounts, start, time.Now())))
	return nil
}
