package dump

import (
	"context"

	"session-manager/node/store/outbox"
	"session-manager/node/store/webhooks"
)

// RecordAdminKey stores the reference to the key in a node's admin key file, for InheritAdminKey. ref is "" if there is no such file.
func (b *Backups) RecordAdminKey(ctx context.Context, ref string) error {
	if recorded, err := b.adminKey(ctx); err != nil || recorded == ref { // a node can start although the database is full
		return err
	}

	_, err := b.db.Exec(ctx, "UPDATE birth SET admin_key = $1 WHERE id = 1", ref)
	return b.db.WrapError(err)
}

// InheritAdminKey gives the outbox items and bridges of the recorded admin key to the key that ref refers to. A backup lacks the key's
// file, so they would otherwise end as if the key had been revoked. After an error, another call completes the work.
func (b *Backups) InheritAdminKey(ctx context.Context, ref string) error {
	lost, err := b.adminKey(ctx)
	if err != nil || ref == "" {
		return err
	}

	if lost != "" && lost != ref {
		if err := outbox.ReplaceAPIKey(ctx, b.db, lost, ref); err != nil {
			return err
		}
		if err := webhooks.NewStore(b.db, b.keyring).ReplaceAPIKey(ctx, lost, ref); err != nil {
			return err
		}
	}
	return b.RecordAdminKey(ctx, ref)
}

func (b *Backups) adminKey(ctx context.Context) (ref string, err error) {
	err = b.db.QueryRow(ctx, "SELECT admin_key FROM birth").Scan(&ref)
	return ref, b.db.WrapError(err)
}
