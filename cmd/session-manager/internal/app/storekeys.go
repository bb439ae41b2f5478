package app

import (
	"context"
	"fmt"
	"sync"
	"time"

	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/fence"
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
	err := store.CheckKeys(ctx, store.Config{
		URL: o.Store, PasswordFile: o.StorePasswordFile, Process: process, Log: o.Log, MasterKeys: o.StoreKeys,
	})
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

// keyedIdentity stops a node that lacks the store's master key. The key was checked at startup, but the store may have been encrypted or
// restored since. Nodes read the identity before each lease and every 10 to 15 s, so the check needs no statement of its own.
type keyedIdentity struct {
	*fence.IdentityStore
	keyring *seal.Keyring
	stop    func(error)
}

// ReadIdentity implements liveness.IdentityStore.
func (k keyedIdentity) ReadIdentity(ctx context.Context) (fence.IdentityRecord, error) {
	record, err := k.IdentityStore.ReadIdentity(ctx)
	if err != nil || record.Master == "" {
		return record, err
	}
	if err = k.keyring.Masters().Require(record.Master); err == nil {
		return record, nil
	}
	_, _ = k.keyring.Refresh(ctx) // if this succeeds, the node writes no unencrypted values while it drains
	err = ConfigError{fmt.Errorf("the database's encryption has changed: %w", err)}
	k.stop(err)
	return fence.IdentityRecord{}, err
}
