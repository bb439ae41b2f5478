package settings

import (
	"context"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
	"session-manager/node/store/fence"
	"session-manager/node/store/seal"
)

// Store reads and changes the settings of any account.
type Store struct {
	// RequireVersion applies the version rule to settings, in the transaction that stores them. It must be set before the first change.
	RequireVersion func(ctx context.Context, set account.Settings) error

	db      *database.Client
	keyring *seal.Keyring
}

// NewStore returns the settings in db.
func NewStore(db *database.Client, keyring *seal.Keyring) *Store {
	return &Store{db: db, keyring: keyring}
}

// Settings returns the settings of an account. Without any, it returns the zero Settings.
func (s *Store) Settings(ctx context.Context, c ownership.Cliente) (account.Settings, error) {
	set, err := read(ctx, s.db, s.keyring.Sealer(c), c)
	return set, s.db.WrapError(err)
}

func read(ctx context.Context, db *database.Client, sealer *seal.Sealer, c ownership.Cliente) (account.Settings, error) {
	columns, text, err := readRow(ctx, db, c)
	if err != nil {
		return columns, err
	}
	return decode(ctx, sealer, columns, text)
}

// readRow returns the settings that have their own columns, and the JSON of the others.
func readRow(ctx context.Context, db *database.Client, c ownership.Cliente) (columns account.Settings, text string, err error) {
	const query = `SELECT COALESCE(settings, '{}'), COALESCE(label, ''), no_recover_missed IS TRUE, has_opt_outs IS TRUE,
			has_bot_pauses IS TRUE, ` + PlanColumns + `
		FROM (SELECT 1) AS one LEFT JOIN settings s ON s.cliente = $1 LEFT JOIN plans p ON p.cliente = $1`

	var plan PlanRow
	fields := []any{&text, &columns.Label, &columns.NoRecoverMissed, &columns.HasOptOuts, &columns.HasBotPauses}
	err = db.QueryRow(ctx, query, int64(c)).Scan(append(fields, plan.Fields()...)...)
	columns.Plan = plan.Plan()
	return columns, text, err
}

// Lock locks an account's row of settings until the caller's transaction ends. It creates the row if it is missing, so that other tables
// can refer to it. It returns errors untranslated.
func Lock(ctx context.Context, db *database.Client, c ownership.Cliente) error {
	_, err := db.Exec(ctx, `INSERT INTO settings (cliente, settings) VALUES ($1, '{}')
		ON CONFLICT (cliente) DO UPDATE SET settings = settings.settings`, int64(c))
	return err
}

// ChangeSettings applies change to an account's settings while they are locked, and returns the result. If change fails,
// nothing is stored and its error is returned. change may be called more than once, and can't alter HasOptOuts, HasBotPauses or Plan.
func (s *Store) ChangeSettings(
	ctx context.Context, c ownership.Cliente, change func(*account.Settings) error,
) (set account.Settings, err error) {
	var changeErr error
	err = s.db.DoTxn(ctx, nil, func(ctx context.Context) error {
		changeErr = nil
		if err := fence.CheckNotDeleted(ctx, s.db, c); err != nil {
			return err
		}
		w, err := s.keyring.Sealer(c).Begin(ctx) // locks the account's key before the settings, in the same order as an erasure
		if err != nil {
			return err
		}
		defer w.End()
		if err := Lock(ctx, s.db, c); err != nil {
			return err
		}

		columns, previous, err := readRow(ctx, s.db, c)
		if err != nil {
			return err
		}
		if set, err = decode(ctx, w.Sealer(), columns, previous); err != nil {
			return err
		}

		if changeErr = change(&set); changeErr != nil {
			return changeErr
		}
		if changeErr = s.RequireVersion(ctx, set); changeErr != nil {
			return changeErr
		}
		set.HasOptOuts = columns.HasOptOuts
		set.HasBotPauses = columns.HasBotPauses
		set.Plan = columns.Plan

		text, err := encode(w, previous, set)
		if err != nil {
			return err
		}
		_, err = s.db.Exec(ctx, "UPDATE settings SET settings = $2, label = $3, no_recover_missed = $4 WHERE cliente = $1",
			int64(c), text, set.Label, set.NoRecoverMissed)
		return err
	})
	if changeErr != nil {
		return account.Settings{}, changeErr
	}
	return set, s.db.WrapError(err)
}
