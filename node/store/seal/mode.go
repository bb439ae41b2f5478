package seal

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"session-manager/node/store/database"
)

// Mode says in which form new values are written. The values are stored, so they never change.
type Mode string

// The modes of a store. While it is Encrypting or Decrypting, it has values of both forms.
const (
	Plain      Mode = "plain"
	Encrypting Mode = "encrypting"
	Encrypted  Mode = "encrypted"
	Decrypting Mode = "decrypting"
)

// Seals reports whether new values are sealed in this mode.
func (m Mode) Seals() bool { return m == Encrypting || m == Encrypted }

// nextModes lists the permitted changes. A conversion may be reversed before it has finished.
var nextModes = map[Mode][]Mode{
	Plain:      {Encrypting},
	Encrypting: {Encrypted, Decrypting},
	Encrypted:  {Encrypting, Decrypting},
	Decrypting: {Plain, Encrypting},
}

// ErrModeConflict means that the store's mode doesn't permit an operation, usually because another command has changed it.
var ErrModeConflict = errors.New("the database's encryption mode does not permit this")

// State is the only row of the table encryption.
type State struct {
	Mode   Mode
	Epoch  int64    // incremented by each change of Mode
	Master MasterID // wraps new account keys; empty if Mode is Plain
}

func readState(ctx context.Context, db *database.Client) (s State, err error) {
	err = db.QueryRow(ctx, "SELECT mode, epoch, master FROM encryption").Scan(&s.Mode, &s.Epoch, &s.Master)
	return s, err
}

// lockState reads the state and keeps others from using or changing it until the caller's transaction ends.
func lockState(ctx context.Context, db *database.Client) (s State, err error) {
	err = db.QueryRow(ctx, "UPDATE encryption SET epoch = epoch RETURNING mode, epoch, master").Scan(&s.Mode, &s.Epoch, &s.Master)
	return s, err
}

// State returns the state as it was last read.
func (k *Keyring) State() State {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.state
}

// Refresh reads the store's state, which applies to all writes that begin afterwards. It returns errors untranslated.
func (k *Keyring) Refresh(ctx context.Context) (State, error) {
	start := time.Now()
	state, err := readState(ctx, k.db)
	if err != nil {
		return State{}, err
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	// Reads may overlap. The epoch goes back only if the database was restored, which a read that began after the last one ended shows.
	if state.Epoch >= k.state.Epoch || start.After(k.appliedAt) {
		k.state, k.readAt, k.appliedAt = state, start, time.Now()
	}
	return k.state, nil
}

// SetMode changes the store's mode, or does nothing if the store already has it. Leaving Plain selects the last master key.
// Returning to Plain deletes all account keys, so no sealed value may be left.
func (k *Keyring) SetMode(ctx context.Context, mode Mode) error {
	masters := k.Masters()
	if masters == nil {
		return errors.New("changing the database's encryption requires --store-key-file")
	}
	var from Mode
	err := k.db.DoTxn(ctx, nil, func(ctx context.Context) error {
		state, err := lockState(ctx, k.db)
		if from = state.Mode; err != nil || from == mode {
			return err
		}
		switch {
		case !slices.Contains(nextModes[from], mode):
			return ErrModeConflict
		case from == Plain:
			state.Master = masters.Last()
		case mode == Plain:
			state.Master = ""
			if _, err := k.db.Exec(ctx, "DELETE FROM account_keys"); err != nil {
				return err
			}
		}
		return writeMode(ctx, k.db, mode, state.Master)
	})
	if errors.Is(err, ErrModeConflict) {
		return fmt.Errorf("%w: it cannot change from %s to %s", err, from, mode)
	}
	if err == nil {
		_, err = k.Refresh(ctx)
	}
	return k.db.WrapError(err)
}

func writeMode(ctx context.Context, db *database.Client, mode Mode, master MasterID) error {
	_, err := db.Exec(ctx, "UPDATE encryption SET mode = $1, master = $2, epoch = epoch + 1", string(mode), string(master))
	return err
}
