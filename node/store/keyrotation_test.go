package store_test

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"session-manager/node/lib/syncbuffer"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/seal"
	"session-manager/node/store/storetest"
)

// runUntilCleanup runs a loop until the test ends or stop is called.
func runUntilCleanup(t *testing.T, loop func(context.Context)) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { loop(ctx) })
	stop = func() { cancel(); running.Wait() }
	t.Cleanup(stop)
	return stop
}

// commandKeyring opens a store as a command does.
func commandKeyring(t *testing.T, url string, masters *seal.MasterKeys) *seal.Keyring {
	t.Helper()
	s, err := store.Open(storetest.Context(t),
		store.Config{URL: url, Process: seal.CommandProcess, Log: storetest.DiscardLogger, MasterKeys: masters})
	storetest.Must(t, err)
	t.Cleanup(func() { _ = s.Close() })
	return s.Keyring
}

// waitNodesProblem waits until CheckNodes fails with text, or succeeds if text is empty.
func waitNodesProblem(t *testing.T, command *seal.Keyring, members []ownership.Process, text string) {
	t.Helper()
	testwait.Eventually(t, "the check of nodes to report "+text, func() bool {
		err := command.CheckNodes(storetest.Context(t), members)
		return text == "" && err == nil || text != "" && errors.Is(err, seal.ErrNodesNotReady) && strings.Contains(err.Error(), text)
	})
}

func TestCommandsFindNodesThatLackTheMasterKey(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		storetest.MarkUsed(t, url)
		command := commandKeyring(t, url, storetest.ParseMasters(t, 1, "ab"))
		waitNodesProblem(t, command, nil, "")
		waitNodesProblem(t, command, []ownership.Process{{Node: "listed", Incarnation: "x"}}, "listed has no --store-key-file")

		keyless, err := store.Open(storetest.Context(t),
			store.Config{URL: url, Process: storetest.Process(url, "keyless"), Log: storetest.DiscardLogger})
		storetest.Must(t, err)
		waitNodesProblem(t, command, nil, "has no --store-key-file or is not responding")
		storetest.Must(t, keyless.Close())

		node := storetest.OpenWithMasters(t, url, "n1", storetest.ParseMasters(t, 1, "a"))
		stop := runUntilCleanup(t, node.Keyring.Follow)
		waitNodesProblem(t, command, nil, "n1 lacks master key 2:")
		storetest.Must(t, node.Keyring.SetMasters(storetest.Context(t), storetest.ParseMasters(t, 1, "ab")))
		waitNodesProblem(t, command, []ownership.Process{node.DB.Process}, "")
		stop()
		if reports := storetest.Column(t, node, "SELECT node FROM key_holders"); len(reports) > 0 {
			t.Errorf("a clean shutdown left the reports of %v", reports)
		}
	})
}

func TestNodeConfirmsAModeOnlyAfterItsEarlierWrites(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		storetest.MarkUsed(t, url)
		ctx, masters := storetest.Context(t), storetest.ParseMasters(t, 1, "a")
		command, node := commandKeyring(t, url, masters), storetest.OpenWithMasters(t, url, "n1", masters)
		earlier, err := node.Keyring.Sealer(5).Begin(ctx)
		storetest.Must(t, err)
		storetest.Must(t, command.SetMode(ctx, seal.Encrypting))
		runUntilCleanup(t, node.Keyring.Follow)
		waitNodesProblem(t, command, nil, "") // the node has reported since the change
		if earlier.Seals() || !command.IsSealed(sealWith(t, ctx, node.Keyring.Sealer(5), "secret")) {
			t.Error("want the new mode for new writes only")
		}

		// The command gives up during its second round, so the first one has found the node unconfirmed.
		impatient, cancel := context.WithCancel(ctx)
		defer cancel()
		rounds := 0
		err = command.AwaitNodes(impatient, func(context.Context) ([]ownership.Process, error) {
			if rounds++; rounds == 2 {
				cancel()
			}
			return nil, nil
		})
		if !errors.Is(err, seal.ErrNodesNotReady) || !strings.Contains(err.Error(), "n1") {
			t.Errorf("with a write in progress: got %v, want an error that names n1", err)
		}
		earlier.End()
		storetest.Must(t, command.AwaitNodes(ctx, nil))
	})
}

func TestRotationLeavesOnlyTheLastMasterKeyInUse(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		const accounts = 210 // more than one batch
		ctx, both, last := storetest.Context(t), storetest.ParseMasters(t, 1, "ab"), storetest.ParseMasters(t, 2, "b")
		first := storetest.OpenWithMasters(t, url, "n1", storetest.ParseMasters(t, 1, "a"))
		s := storetest.OpenWithMasters(t, url, "n2", both)
		var values [accounts][]byte
		storetest.Must(t, s.DB.DoTxn(ctx, nil, func(ctx context.Context) error {
			for c := range values {
				values[c] = sealWith(t, ctx, s.Keyring.Sealer(ownership.Cliente(c)), "secret")
			}
			return nil
		}))
		wantOpens(t, first.Keyring.Sealer(5), values[5], "secret") // a key that was merely added wraps nothing
		if err := s.Keyring.SetMasters(ctx, last); !errors.Is(err, seal.ErrWrongKeyFile) {
			t.Errorf("removing the old key too early: got %v, want ErrWrongKeyFile", err)
		}

		command := commandKeyring(t, url, both)
		for _, want := range []int{accounts, 0} {
			if rotated, err := command.Rotate(ctx); err != nil || rotated != want {
				t.Fatalf("got %d, %v; want %d rotated keys", rotated, err, want)
			}
		}
		later := sealWith(t, ctx, s.Keyring.Sealer(accounts), "later") // by a node that hasn't noticed the rotation
		restarted := storetest.OpenWithMasters(t, url, "n3", last).Keyring
		wantOpens(t, restarted.Sealer(accounts), later, "later")
		for c, value := range values {
			wantOpens(t, restarted.Sealer(ownership.Cliente(c)), value, "secret")
		}
	})
}

func TestRotationContinuesAfterADamagedKey(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		ctx := storetest.Context(t)
		s := storetest.OpenWithMasters(t, url, "n1", storetest.ParseMasters(t, 1, "a"))
		putProxyAndWebhook(t, s, 5, "five")
		putProxyAndWebhook(t, s, 6, "six")
		_, err := s.DB.Exec(ctx, "UPDATE account_keys SET wrapped = (SELECT wrapped FROM account_keys WHERE cliente = 6) WHERE cliente = 5")
		storetest.Must(t, err)
		rotated, err := commandKeyring(t, url, storetest.ParseMasters(t, 1, "ab")).Rotate(ctx)
		if rotated != 1 || !errors.Is(err, seal.ErrCorrupt) || !strings.Contains(err.Error(), "account 5") {
			t.Errorf("got %d, %v; want one rotated key and an error that names account 5", rotated, err)
		}
	})
}

func TestBadReloadKeepsTheMasterKeys(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		var log syncbuffer.Buffer
		first, path := storetest.ParseMasters(t, 1, "a"), filepath.Join(t.TempDir(), "keys")
		s, err := store.Open(storetest.Context(t), store.Config{URL: url, Log: slog.New(slog.NewTextHandler(&log, nil)), MasterKeys: first})
		storetest.Must(t, err)
		t.Cleanup(func() { _ = s.Close() })
		runUntilCleanup(t, func(ctx context.Context) { s.Keyring.WatchKeyFile(ctx, path, time.Millisecond) })
		for _, step := range []struct {
			content, logged string
			want            *seal.MasterKeys
		}{
			{"", "no such file", first},
			{"nonsense", "line 1 is not a master key", first},
			{storetest.KeyFileText(2, "b"), "wrong key file", first},
			{storetest.KeyFileText(1, "ab"), "reloaded the store's key file", storetest.ParseMasters(t, 1, "ab")},
		} {
			if step.content != "" {
				storetest.Must(t, os.WriteFile(path+".new", []byte(step.content), 0o600))
				storetest.Must(t, os.Rename(path+".new", path))
			}
			testwait.Eventually(t, "the log to say "+step.logged, func() bool { return strings.Contains(log.String(), step.logged) })
			if got := s.Keyring.Masters().IDs(); !slices.Equal(got, step.want.IDs()) {
				t.Errorf("after %q: got %v, want %v", step.logged, got, step.want.IDs())
			}
		}
		if n := strings.Count(log.String(), "keeping the previous keys"); n != 3 {
			t.Errorf("got %d errors, want one for each bad file:\n%s", n, log.String())
		}
	})
}
