package app

import (
	"context"
	"fmt"

	"session-manager/node/cluster/liveness"
	"session-manager/node/store/dump"
)

// inheritingIdentity lets this node's admin key take over the work of a restored backup's admin key. That happens once for each restore,
// before any account starts, so a key that is replaced at another time still loses its work.
type inheritingIdentity struct {
	liveness.IdentityStore
	backups  *dump.Backups
	adminKey string // see Options.AdminKeyRef
}

// BindBackup implements liveness.IdentityStore.
func (i inheritingIdentity) BindBackup(ctx context.Context, generation, counter int64) error {
	if err := i.backups.InheritAdminKey(ctx, i.adminKey); err != nil {
		return fmt.Errorf("take over the work of the backup's admin key: %w", err)
	}
	return i.IdentityStore.BindBackup(ctx, generation, counter)
}
