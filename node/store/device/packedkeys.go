package device

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"

	"session-manager/node/store/seal"
)

// keySize is the size of a private key in bytes.
const keySize = 32

// ErrInvalidKey means that a private key has the wrong length or consists of zeros.
var ErrInvalidKey = errors.New("a private key has the wrong length or is all zeros")

// PackedKeys describes a table whose private keys can't be sealed in place, because whatsmeow's schema limits them to 32 bytes. In a
// sealed row those columns hold zeros, and our own column sealed holds their values, concatenated and sealed.
//
// The zeros decide which form a row has. Real keys always take precedence over an older value in sealed.
type PackedKeys struct {
	Table   string
	Columns []string
	fixed   int // the number of leading columns that have keySize bytes; one column of any length may follow
}

var (
	// DeviceKeys are the keys with which a device logs in.
	DeviceKeys = PackedKeys{"whatsmeow_device", []string{"noise_key", "identity_key", "signed_pre_key", "adv_key"}, 3}
	// PreKeys are a device's one-time prekeys.
	PreKeys = PackedKeys{"whatsmeow_pre_keys", []string{"key"}, 1}
)

// PackedKeysOf returns the description of a table, and reports whether the table has packed keys.
func PackedKeysOf(table string) (PackedKeys, bool) {
	for _, p := range []PackedKeys{DeviceKeys, PreKeys} {
		if p.Table == table {
			return p, true
		}
	}
	return PackedKeys{}, false
}

// StoredKeys is what one row holds of packed keys.
type StoredKeys struct {
	Columns [][]byte // in the order of PackedKeys.Columns
	Sealed  []byte   // nil for NULL
}

// Seal returns keys in the form that w writes. It returns ErrInvalidKey for keys that Open would reject.
func (p PackedKeys) Seal(w seal.Write, keys ...[]byte) (StoredKeys, error) {
	if !p.areValid(keys) {
		return StoredKeys{}, ErrInvalidKey
	}
	if !w.Seals() {
		return StoredKeys{Columns: keys}, nil
	}
	stored := StoredKeys{Sealed: w.Seal(p.sealedColumn(), slices.Concat(keys...))}
	for range keys {
		stored.Columns = append(stored.Columns, make([]byte, keySize))
	}
	return stored, nil
}

// Open returns the keys of a row in either form. It never returns zeros in place of a key: the error then wraps seal.ErrCorrupt. Other
// errors are as for seal.Sealer.Open.
func (p PackedKeys) Open(ctx context.Context, sealer *seal.Sealer, stored StoredKeys) ([][]byte, error) {
	keys := slices.Clone(stored.Columns)
	if p.isSealed(stored) {
		packed, err := sealer.OpenSealed(ctx, p.sealedColumn(), stored.Sealed)
		if err != nil {
			return nil, err
		}
		for i := range keys {
			n := min(keySize, len(packed))
			if i == len(keys)-1 {
				n = len(packed)
			}
			keys[i], packed = packed[:n:n], packed[n:]
		}
	}
	if !p.areValid(keys) {
		return nil, fmt.Errorf("%w: %s: %w", seal.ErrCorrupt, p.Table, ErrInvalidKey)
	}
	if last := len(keys) - 1; keys[last] == nil { // SQLite's driver reads an empty value as nil, which would be written as NULL
		keys[last] = []byte{}
	}
	return keys, nil
}

// Reseal converts a row to the form that w writes, and reports whether that changes it. Errors are as for Open.
func (p PackedKeys) Reseal(ctx context.Context, w seal.Write, stored StoredKeys) (converted StoredKeys, changed bool, err error) {
	if w.Seals() && p.hasZeros(stored) || !w.Seals() && stored.Sealed == nil {
		return stored, false, nil
	}
	keys, err := p.Open(ctx, w.Sealer(), stored)
	if err != nil {
		return stored, false, err
	}
	converted, err = p.Seal(w, keys...)
	return converted, err == nil, err
}

func (p PackedKeys) sealedColumn() seal.Column { return seal.Column(p.Table + ".sealed") }

func (p PackedKeys) isSealed(stored StoredKeys) bool {
	return stored.Sealed != nil && p.hasZeros(stored)
}

// hasZeros reports whether all private keys of a row are placeholders.
func (p PackedKeys) hasZeros(stored StoredKeys) bool {
	return !slices.ContainsFunc(stored.Columns[:p.fixed], func(key []byte) bool { return !isZeroKey(key) })
}

func (p PackedKeys) areValid(keys [][]byte) bool {
	return len(keys) == len(p.Columns) &&
		!slices.ContainsFunc(keys[:p.fixed], func(key []byte) bool { return len(key) != keySize || isZeroKey(key) })
}

func isZeroKey(key []byte) bool { return bytes.Equal(key, make([]byte, keySize)) }
