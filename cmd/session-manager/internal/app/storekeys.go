package app

import (
	"context"
	"sync"
	"time"

	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/seal"
)

const (
	// keyFilePollInterval is how often the store's key file is read.
	keyFilePollInterval = 2 * time.Second
	// earlyKeyCheckTimeout is short, because the node doesn't listen yet while it waits.
	earlyKeyCheckTimeout = 2 * time.Second
)

// checkStoreKeys rejects a wrong or missing key file before the node has written to its data directory. It ignores all other errors:
// openStore waits for the store, and repeats the check.
func (o *Options) checkStoreKeys(ctx context.Context, process ownership.Process) error {
	ctx, cancel := context.WithTimeout(ctx, earlyKeyCheckTimeout)
	defer cancel()
	db, err := store.Inspect(ctx, store.Config{
		URL: o.Store, PasswordFile: o.StorePasswordFile, Process: process, Log: o.Log, MasterKeys: o.StoreKeys, NeedsSecrets: true,
	})
	if err == nil {
		_ = db.Close()
	}
	if seal.IsKeyFileError(err) {
		return ConfigError{err}
	}
	return nil
}

// followEncryption lets the node take part in changes of the store's encryption, until stop is called. It starts before the node is ready,
// because commands wait for every node that is connected to the store.
func (a *app) followEncryption() (stop func()) {
	keyring, log := a.store.Keyring, a.opts.Log
	if keyring.Masters() == nil {
		return func() {}
	}
	switch state := keyring.State(); state.Mode {
	case seal.Plain:
		log.Warn("the database is not encrypted yet; once every node has --store-key-file, run: session-manager encrypt")
	case seal.Encrypting:
		log.Warn("the database is only partly encrypted; if no command is running, finish with: session-manager encrypt")
	case seal.Decrypting:
		log.Warn("the database is partly decrypted; if no command is running, finish with: session-manager decrypt")
	case seal.Encrypted:
		log.Info("credentials in the database are encrypted", "master", state.Master)
	}
	ctx, cancel := context.WithCancel(context.Background())
	var loops sync.WaitGroup
	loops.Go(func() { keyring.Follow(ctx) })
	loops.Go(func() { keyring.WatchKeyFile(ctx, a.opts.StoreKeyFile, keyFilePollInterval) })
	return func() {
		cancel()
		loops.Wait()
	}
}
