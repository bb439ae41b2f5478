package topostgres

import (
	"log/slog"
	"path/filepath"
	"testing"

	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/seal"
)

func TestEncryptedStoreMigratesWithoutItsKey(t *testing.T) {
	t.Parallel()
	ctx, dir := t.Context(), t.TempDir()
	f := fixtureFor(t, filepath.Join(dir, "store.db"), newTarget(t))
	masters, err := seal.CreateKeyFile(filepath.Join(dir, "key"))
	f.must(err)
	cfg := store.Config{
		URL: "sqlite:" + f.File, Process: operator, Log: slog.New(slog.DiscardHandler), MasterKeys: masters, NeedsSecrets: true,
	}
	source, err := store.Open(ctx, cfg)
	f.must(err)
	f.must(source.Identity.PutIdentity(ctx, ownership.Identity{UUID: "u", Generation: 1}))
	write, err := source.Keyring.Sealer(51).Begin(ctx)
	f.must(err)
	sealed := write.Seal("whatsmeow_sessions.session", []byte("ratchet"))
	write.End()
	f.must(source.Close())

	f.run()
	f.wantEqual()
	cfg.URL = f.To
	target, err := store.Open(ctx, cfg)
	f.must(err)
	defer target.Close()
	if got, err := target.Keyring.Sealer(51).OpenSealed(ctx, "whatsmeow_sessions.session", sealed); string(got) != "ratchet" {
		t.Errorf("got %q, %v; want the value that the source sealed", got, err)
	}
	cfg.MasterKeys = nil
	if _, err := store.Open(ctx, cfg); !seal.IsKeyFileError(err) {
		t.Errorf("opening the target without the key: got %v, want an error about the key file", err)
	}
}
