package dump

import (
	"context"

	"session-manager/node/ownership"
)

// NewGeneration starts a new generation for an operator. If the store's lineage has changed, it also resets the Signal sessions, because
// without etcd's counter a restore looks like a failover or a move. Unlike AcceptBackup, it keeps the outbox and needs no master key.
func (b *Backups) NewGeneration(ctx context.Context) (id ownership.Identity, wasReset bool, err error) {
	err = b.db.DoTxn(ctx, nil, func(ctx context.Context) error {
		record, err := b.identity.ReadIdentity(ctx)
		if err != nil {
			return err
		}

		wasReset = record.Current.DiffersFrom(record.Recorded)
		if id, err = b.identity.NewGeneration(ctx); err != nil || !wasReset {
			return err
		}
		return b.resetRatchets(ctx)
	})
	return id, wasReset, err
}

// resetRatchets deletes all Signal sessions and sender keys. Its transaction must have started a new generation.
func (b *Backups) resetRatchets(ctx context.Context) error {
	for _, statement := range []string{
		"UPDATE fences SET generation = (SELECT generation FROM birth), revision = 0", // ends sessions that still run
		"DELETE FROM whatsmeow_sessions",
		"DELETE FROM whatsmeow_sender_keys",
	} {
		if _, err := b.db.Exec(ctx, statement); err != nil {
			return b.db.WrapError(err)
		}
	}
	return nil
}
