package device

import (
	"context"
	"database/sql"
	"errors"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
	"session-manager/node/store/fence"
)

// ReadHistoryImport returns the progress of any account's import, which is zero if none has begun.
func ReadHistoryImport(ctx context.Context, db *database.Client, c ownership.Cliente) (h account.HistoryImport, err error) {
	var updatedAt int64
	err = db.QueryRow(ctx, `SELECT state, imported, skipped, has_all_recent, has_full_chunk, has_lost_chunk, updated_at
		FROM history_imports WHERE cliente = $1`,
		int64(c)).Scan(&h.State, &h.Imported, &h.Skipped, &h.HasAllRecent, &h.HasFullChunk, &h.HasLostChunk, &updatedAt)
	if errors.Is(err, sql.ErrNoRows) {
		return h, nil
	}

	h.UpdatedAt = database.FromMicros(updatedAt)
	return h, db.WrapError(err)
}

// Progress is like ReadHistoryImport, for the account's owner.
func (h *History) Progress(ctx context.Context) (account.HistoryImport, error) {
	guard := h.container.guard
	return fence.Read(ctx, guard, func(ctx context.Context) (account.HistoryImport, error) {
		return ReadHistoryImport(ctx, guard.DB, guard.Hold.Cliente())
	})
}

// PutProgress stores the progress of the import.
func (h *History) PutProgress(ctx context.Context, p account.HistoryImport) error {
	guard := h.container.guard
	return guard.Transact(ctx, func(ctx context.Context) error {
		_, err := guard.DB.Exec(ctx, `INSERT INTO history_imports
			(cliente, state, imported, skipped, has_all_recent, has_full_chunk, has_lost_chunk, updated_at) VALUES ($1, $2, $3, $4, $5, $6, $7, $8)
			ON CONFLICT (cliente) DO UPDATE SET state = excluded.state, imported = excluded.imported, skipped = excluded.skipped,
				has_all_recent = excluded.has_all_recent, has_full_chunk = excluded.has_full_chunk,
				has_lost_chunk = excluded.has_lost_chunk, updated_at = excluded.updated_at`,
			int64(guard.Hold.Cliente()), string(p.State), p.Imported, p.Skipped, p.HasAllRecent, p.HasFullChunk, p.HasLostChunk,
			database.Micros(p.UpdatedAt))
		return err
	})
}
