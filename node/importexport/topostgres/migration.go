package topostgres

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"

	"session-manager/node/ownership"
)

var (
	// ErrSourceInUse means that another process has the SQLite file open.
	ErrSourceInUse = errors.New("the SQLite database is in use: stop the node first")
	// ErrTargetNotEmpty means that the target holds data that a migration would overwrite.
	ErrTargetNotEmpty = errors.New("the target is not empty; pass a new, empty database as --to")
	// ErrOtherTarget means that the source was migrated, but not to this target.
	ErrOtherTarget = errors.New("--to is not the database to which this store was migrated")
	// ErrTargetUsed means that a migration can't be undone, because the source's data is outdated.
	ErrTargetUsed = errors.New("the target has been used since the migration, so the SQLite database is outdated")
)

// Migration describes a move from SQLite to Postgres. Its errors never contain the password.
type Migration struct {
	File         string // the SQLite file, which must exist
	To           string // postgres://...
	PasswordFile string // holds the password for To; optional

	// ReplaceInvalidText replaces NUL and invalid UTF-8 in text by U+FFFD, as nodes on Postgres do. Otherwise such text is an error.
	ReplaceInvalidText bool
	// CheckSource, if set, is called with the source's identity before the target changes. An error ends the migration.
	CheckSource func(context.Context, ownership.BootstrapState) error
	// Progress, if set, receives lines of text for the operator.
	Progress func(line string)

	afterStep func(step int) error // lets tests interrupt a run between the steps that the package comment lists
}

// Result describes a successful call of Run or Undo.
type Result struct {
	Target   string // the target's URL without the password
	Changed  bool   // false if an earlier call had already done everything
	Replaced int64  // the number of texts that ReplaceInvalidText has changed
}

func (m *Migration) report(format string, args ...any) {
	if m.Progress != nil {
		m.Progress(fmt.Sprintf(format, args...))
	}
}

// Run migrates the store, or completes a migration that was interrupted.
func (m *Migration) Run(ctx context.Context) (Result, error) { return m.withDatabases(ctx, m.run) }

// Undo makes the source usable again and blocks the target, provided that the target hasn't been used.
func (m *Migration) Undo(ctx context.Context) (Result, error) { return m.withDatabases(ctx, m.undo) }

func (m *Migration) withDatabases(ctx context.Context, do func(context.Context, *source, *target) (Result, error)) (Result, error) {
	src, err := openSource(ctx, m.File)
	if err != nil {
		return Result{}, err
	}
	defer src.db.Close()
	dst, err := openTarget(ctx, m)
	if err != nil {
		return Result{}, err
	}
	defer dst.close()
	result, err := do(ctx, src, dst)
	result.Target = dst.db.Pool.Address
	return result, err
}

func (m *Migration) run(ctx context.Context, src *source, dst *target) (Result, error) {
	if src.copyID != "" {
		if err := checkPair(src, dst); err != nil || !dst.blocked {
			return Result{}, err
		}
		return Result{Changed: true}, dst.inTransaction(ctx, dst.unblock)
	}
	if err := dst.checkFreeFor(ctx, src.identity.UUID); err != nil {
		return Result{}, err
	}
	m.report("Migrating %s to %s.", m.File, dst.db.Pool.Address)
	if err := src.prepare(ctx, m.CheckSource); err != nil {
		return Result{}, err
	}
	c, copyID := &copier{Migration: m, src: src, dst: dst}, rand.Text()
	for i, step := range []func() error{
		func() error { return dst.createTables(ctx) },
		func() error { return dst.reserve(ctx, src.identity.UUID) },
		func() error { return dst.replaceContents(ctx, copyID, c.copyAll) },
		func() error { return src.block(ctx, copyID, dst.db.Pool.Address) },
		func() error { return dst.inTransaction(ctx, dst.unblock) },
	} {
		err := step()
		if err == nil && m.afterStep != nil {
			err = m.afterStep(i + 1)
		}
		if err != nil {
			return Result{}, err
		}
	}
	return Result{Changed: true, Replaced: c.replaced}, nil
}

// checkPair returns an error unless dst received the copy for which src was blocked.
func checkPair(src *source, dst *target) error {
	if dst.blocked && dst.copyID == src.copyID ||
		!dst.blocked && dst.identity.UUID == src.identity.UUID && dst.identity.Generation > src.identity.Generation {
		return nil
	}
	return fmt.Errorf("%w, which was %s", ErrOtherTarget, src.movedTo)
}

func (m *Migration) undo(ctx context.Context, src *source, dst *target) (Result, error) {
	if src.copyID == "" {
		return Result{}, nil
	}
	if err := checkPair(src, dst); err != nil {
		return Result{}, err
	}
	if !dst.blocked {
		err := dst.inTransaction(ctx, func(ctx context.Context) error {
			if err := m.checkUnused(ctx, src, dst); err != nil {
				return err
			}
			return dst.block(ctx, src.identity.UUID, src.copyID)
		})
		if err != nil {
			return Result{}, err
		}
	}
	return Result{Changed: true}, src.unblock(ctx)
}

// checkUnused locks the target's tables, and returns ErrTargetUsed if a node has started on them or a command has changed them.
func (m *Migration) checkUnused(ctx context.Context, src *source, dst *target) error {
	checkIdentity := func(ctx context.Context) error {
		var unused bool
		err := dst.conn.QueryRow(ctx, "SELECT NOT bootstrapped AND generation = $1 FROM birth", src.identity.Generation+1).Scan(&unused)
		if err == nil && !unused {
			return ErrTargetUsed
		}
		return err
	}
	// The first check keeps the locks from stalling a cluster that is running.
	for _, step := range []func(context.Context) error{checkIdentity, dst.lockTables, checkIdentity} {
		if err := step(ctx); err != nil {
			return err
		}
	}
	c := &copier{Migration: &Migration{ReplaceInvalidText: true, Progress: m.Progress}, src: src, dst: dst}
	for _, name := range dataTables() {
		if name == "birth" {
			continue
		}
		t, err := c.describe(ctx, name)
		if err == nil {
			err = c.verify(ctx, t)
		}
		if errors.Is(err, errDiffers) {
			return fmt.Errorf("%w: %w", ErrTargetUsed, err)
		} else if err != nil {
			return err
		}
	}
	return nil
}
