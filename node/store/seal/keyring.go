package seal

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/store/database"
)

var (
	// ErrCorrupt means that a sealed value doesn't open: it was altered, belongs elsewhere, or its account key is gone.
	ErrCorrupt = account.ErrCorrupt
	// ErrNoKeyFile means that the store is encrypted and this process has no master keys.
	ErrNoKeyFile = errors.New("the database is encrypted, but no key file was given")
	// ErrWrongKeyFile means that the key file lacks a master key that the store needs.
	ErrWrongKeyFile = errors.New("wrong key file")
)

// Keyring holds a process's master keys and its view of the store's encryption. It is safe for concurrent use.
type Keyring struct {
	db      *database.Client
	marker  []byte // starts every sealed value, and never changes
	masters atomic.Pointer[MasterKeys]
	// unwrapped caches account keys for reading. Entries can't become wrong, because values name their key, and an account whose ID is
	// reused gets a key with another ID.
	unwrapped database.Cache[keyRef, *accountKey]

	mu        sync.Mutex // guards the fields below
	state     State
	readAt    time.Time     // when the statement that read state began
	appliedAt time.Time     // when that statement ended
	writes    map[int64]int // number of writes in progress, by the epoch in which they began
}

// Prepare creates the store's encryption state if it is missing. If masters isn't nil and the store has never been used, Prepare marks it
// as encrypted. The caller must hold the migration lock. Prepare returns errors untranslated.
func Prepare(ctx context.Context, db *database.Client, masters *MasterKeys) error {
	var exists, isUsed bool
	err := db.QueryRow(ctx, `SELECT EXISTS (SELECT 1 FROM encryption), EXISTS (SELECT 1 FROM birth)
		OR EXISTS (SELECT 1 FROM whatsmeow_device) OR EXISTS (SELECT 1 FROM webhooks) OR EXISTS (SELECT 1 FROM settings)`).Scan(&exists, &isUsed)
	if err == nil && !exists {
		_, err = db.Exec(ctx, "INSERT INTO encryption (id, value_marker) VALUES (1, $1) ON CONFLICT (id) DO NOTHING", randomBytes(markerSize))
	}
	if err != nil {
		return err
	}
	state, err := readState(ctx, db)
	if err != nil {
		return err
	}
	if state.Mode == Plain && masters != nil && !isUsed {
		return writeMode(ctx, db, Encrypted, masters.Last())
	}
	return nil
}

// OpenKeyring returns the keyring of a store that has been prepared. masters may be nil. It returns errors untranslated.
func OpenKeyring(ctx context.Context, db *database.Client, masters *MasterKeys) (*Keyring, error) {
	k := &Keyring{db: db, writes: make(map[int64]int)}
	k.masters.Store(masters)
	if err := db.QueryRow(ctx, "SELECT value_marker FROM encryption").Scan(&k.marker); err != nil {
		return nil, err
	}
	_, err := k.Refresh(ctx)
	return k, err
}

// Masters returns the master keys in use, or nil if the process has no key file.
func (k *Keyring) Masters() *MasterKeys { return k.masters.Load() }

// SetMasters replaces the master keys, unless the new ones lack a key that the store needs.
func (k *Keyring) SetMasters(ctx context.Context, masters *MasterKeys) error {
	if err := Check(ctx, k.db, masters); err != nil {
		return err
	}
	k.masters.Store(masters)
	return nil
}

// Check returns an error that wraps ErrNoKeyFile or ErrWrongKeyFile if the store needs a master key that masters lacks. It writes
// nothing, and works on any schema. Other errors are untranslated.
func Check(ctx context.Context, db *database.Client, masters *MasterKeys) error {
	_, needed, err := Inspect(ctx, db)
	if err != nil {
		return err
	}
	for _, id := range needed {
		if err := masters.Require(id); err != nil {
			return err
		}
	}
	return nil
}

// Inspect returns the mode of a store with any schema, and the master keys that it needs. It returns errors untranslated.
func Inspect(ctx context.Context, db *database.Client) (Mode, []MasterID, error) {
	if migrated, err := db.HasColumn(ctx, "encryption", "master"); err != nil || !migrated {
		return Plain, nil, err
	}

	needed, err := neededMasters(ctx, db)
	if err != nil || len(needed) == 0 {
		return Plain, nil, err
	}
	state, err := readState(ctx, db)
	return state.Mode, needed, err
}

// IsKeyFileError reports whether err is due to a missing or wrong key file.
func IsKeyFileError(err error) bool {
	return errors.Is(err, ErrNoKeyFile) || errors.Is(err, ErrWrongKeyFile)
}

func neededMasters(ctx context.Context, db *database.Client) ([]MasterID, error) {
	rows, err := db.Query(ctx, "SELECT master FROM encryption WHERE master <> '' UNION SELECT master FROM account_keys ORDER BY 1")
	return dbutil.ConvertRowFn[MasterID](dbutil.ScanSingleColumn[MasterID]).NewRowIter(rows, err).AsList()
}

// unavailable marks the lack of a master key as a failure of the store. Unlike corruption, it ends when the key file is corrected.
func unavailable(err error) error { return fmt.Errorf("%w: %w", account.ErrStoreUnavailable, err) }
