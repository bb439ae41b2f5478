package app

import (
	"context"
	"fmt"
	"time"

	"session-manager/node/store/fence"
	"session-manager/node/store/migrations"
	"session-manager/node/store/seal"
)

// checkedIdentity stops a node that is too old for the store, or lacks its master key. Both were checked at startup, but the store may have
// changed since. Nodes read the identity before each lease and every 10 to 15 s, so the checks need no statement of their own.
type checkedIdentity struct {
	*fence.IdentityStore
	keyring *seal.Keyring
	stop    func(error)
	state   *identityState // is updated by each read
}

// ReadIdentity implements liveness.IdentityStore.
func (c checkedIdentity) ReadIdentity(ctx context.Context) (fence.IdentityRecord, error) {
	start := time.Now()
	record, err := c.IdentityStore.ReadIdentity(ctx)
	if err != nil {
		return record, err
	}

	if err := c.check(ctx, record); err != nil {
		err = ConfigError{err}
		c.stop(err)
		return fence.IdentityRecord{}, err
	}

	c.state.update(start, record)
	return record, nil
}

func (c checkedIdentity) check(ctx context.Context, record fence.IdentityRecord) error {
	if err := migrations.CheckMinimum(record.MinVersion); err != nil || record.Master == "" {
		return err
	}

	if err := c.keyring.Masters().Require(record.Master); err != nil {
		_, _ = c.keyring.Refresh(ctx) // if this succeeds, the node writes no unencrypted values while it drains
		return fmt.Errorf("the database's encryption has changed: %w", err)
	}
	return nil
}
