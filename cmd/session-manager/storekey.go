package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"time"

	"session-manager/node/store/seal"
)

// storeKeyCmd manages the master keys that encrypt the store.
type storeKeyCmd struct {
	New    storeKeyNewCmd    `cmd:""`
	Add    storeKeyAddCmd    `cmd:""`
	Rotate storeKeyRotateCmd `cmd:""`
}

type storeKeyNewCmd struct {
	File string `required:"" type:"path" env:"-"`
}

// Run creates a key file.
func (c *storeKeyNewCmd) Run(s streams) error {
	keys, err := seal.CreateKeyFile(c.File)
	if errors.Is(err, fs.ErrExist) {
		return usageError{fmt.Errorf("--file: %s already exists and was not changed. To add a master key to it, use 'store-key add'", c.File)}
	}
	if err != nil {
		return usageError{fmt.Errorf("--file: %w", err)}
	}
	_, err = fmt.Fprintf(s.out, "Created %s with master key %s. Pass it to every node as --store-key-file.\n"+
		"Keep a copy apart from the database's backups: without this file, every account must be linked again.\n", c.File, keys.Last())
	return err
}

type storeKeyAddCmd struct {
	File string `required:"" type:"path" env:"-"`
}

// Run appends a master key to a key file.
func (c *storeKeyAddCmd) Run(s streams) error {
	keys, err := seal.AppendKey(c.File)
	if err != nil {
		return usageError{fmt.Errorf("--file: %w", err)}
	}
	_, err = fmt.Fprintf(s.out, "Added master key %s to %s. Update your copy, put the file on every node, and run 'store-key rotate'.\n",
		keys.Last(), c.File)
	return err
}

type storeKeyRotateCmd struct {
	keyedStoreFlags
	Wait time.Duration `default:"5s" env:"-"`
}

// Run wraps all account keys with the last master key of the key file.
func (c *storeKeyRotateCmd) Run(ctx context.Context, s streams) error {
	if c.StoreKeyFile == "" {
		return usageError{errors.New("--store-key-file: required")}
	}
	st, err := c.openInitialized(ctx)
	if err != nil {
		return err
	}
	defer st.Close()
	if st.Keyring.State().Mode == seal.Plain {
		return usageError{errors.New("the database is not encrypted, so there is nothing to rotate. To encrypt it, use 'encrypt'")}
	}
	if err := c.awaitNewKey(ctx, st.Keyring); err != nil {
		return err
	}
	rotated, err := st.Keyring.Rotate(ctx)
	if err != nil {
		return fmt.Errorf("the rotation is incomplete, so keep all master keys and run it again: %w", err)
	}
	ids := st.Keyring.Masters().IDs()
	older, last := ids[:len(ids)-1], ids[len(ids)-1]
	next := "To replace that key, run 'store-key add' first."
	if len(older) > 0 {
		next = fmt.Sprintf("You can now remove %s from the key file on every node. Keep a copy for as long as you keep earlier backups.",
			seal.JoinIDs(older))
	}
	noun := "keys"
	if rotated == 1 {
		noun = "key"
	}
	_, err = fmt.Fprintf(s.out, "Switched to master key %s. Re-encrypted %d account %s.\n%s\n", last, rotated, noun, next)
	return err
}

// awaitNewKey waits until every running node has the last master key. Nodes need a few seconds to notice a changed file.
func (c *storeKeyRotateCmd) awaitNewKey(ctx context.Context, keyring *seal.Keyring) error {
	for deadline := time.Now().Add(c.Wait); ; {
		err := keyring.CheckNodes(ctx, nil)
		if !errors.Is(err, seal.ErrNodesNotReady) {
			return err
		}
		if !time.Now().Before(deadline) {
			return fmt.Errorf("%w. Nothing was changed; put the key file on every node, and run the command again", err)
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(200 * time.Millisecond):
		}
	}
}
