package seal

import (
	"context"
	"errors"
	"fmt"

	"go.mau.fi/util/dbutil"

	"session-manager/node/ownership"
)

// rotateBatchSize is how many account keys one transaction wraps. It is small because new keys wait for that transaction.
const rotateBatchSize = 200

// Rotate makes the last master key the one that wraps, and wraps all account keys with it. It returns how many it has changed. Once it
// has succeeded, the store needs no other master key. It may be repeated after an interruption. Call CheckNodes first.
func (k *Keyring) Rotate(ctx context.Context) (rotated int, err error) {
	masters := k.Masters()
	var damaged []error
	for after := ownership.Cliente(-1); ; {
		var batch []wrappedKey
		var changed int
		err := k.db.DoTxn(ctx, nil, func(ctx context.Context) (err error) {
			if batch, err = k.nextToRotate(ctx, masters.Last(), after); err != nil {
				return err
			}
			for _, w := range batch {
				switch err := k.rewrap(ctx, masters, w); {
				case errors.Is(err, ErrCorrupt): // one damaged row must not keep all others under the old key
					damaged = append(damaged, err)
				case err != nil:
					return err
				default:
					changed++
				}
			}
			return nil
		})
		if errors.Is(err, ErrModeConflict) {
			return rotated, err
		}
		if err != nil {
			return rotated, k.db.WrapError(err)
		}
		if rotated += changed; len(batch) < rotateBatchSize {
			return rotated, errors.Join(damaged...)
		}
		after = batch[len(batch)-1].cliente
	}
}

// nextToRotate selects master for new account keys, and returns the next keys that another master key wraps.
func (k *Keyring) nextToRotate(ctx context.Context, master MasterID, after ownership.Cliente) ([]wrappedKey, error) {
	state, err := lockState(ctx, k.db)
	if err != nil {
		return nil, err
	}
	if state.Mode == Plain {
		return nil, fmt.Errorf("%w: the database is not encrypted", ErrModeConflict)
	}
	if err := k.Masters().Require(state.Master); err != nil { // another rotation has selected a newer key
		return nil, unavailable(err)
	}
	if _, err := k.db.Exec(ctx, "UPDATE encryption SET master = $1", string(master)); err != nil {
		return nil, err
	}
	rows, err := k.db.Query(ctx, `SELECT cliente, id, master, wrapped FROM account_keys
		WHERE cliente > $1 AND master <> $2 ORDER BY cliente LIMIT $3`, int64(after), string(master), rotateBatchSize)
	return dbutil.ConvertRowFn[wrappedKey](scanKey).NewRowIter(rows, err).AsList()
}

func (k *Keyring) rewrap(ctx context.Context, masters *MasterKeys, w wrappedKey) error {
	key, err := masters.unwrap(w)
	if err != nil {
		return err
	}
	wrapped, err := masters.wrap(w.keyRef, masters.Last(), key)
	if err != nil {
		return err
	}
	_, err = k.db.Exec(ctx, "UPDATE account_keys SET master = $3, wrapped = $4 WHERE cliente = $1 AND id = $2",
		int64(w.cliente), w.id, string(masters.Last()), wrapped)
	return err
}
