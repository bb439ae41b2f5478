package seal

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"sync/atomic"
	"time"

	"session-manager/node/ownership"
)

// The header of a sealed value: marker, version and key ID.
const (
	markerSize = 8
	keyIDSize  = 8
	headerSize = markerSize + 1 + keyIDSize
	version    = 1
)

// Overhead is how many bytes sealing adds to a value: the header, the nonce and the tag.
const Overhead = headerSize + 12 + 16

// Column is the place of a value, as "table.column". A value opens only under the name with which it was sealed.
type Column string

// Sealer seals and opens the values of one account. It is safe for concurrent use.
//
// A Sealer keeps the key that Begin has read outside a transaction. Only an account's owner may rely on that, because no one else deletes
// the key of an account that exists. Other writers must call Begin within the transaction that stores the values.
type Sealer struct {
	keyring *Keyring
	cliente ownership.Cliente
	writing atomic.Pointer[epochKey]
	reading atomic.Pointer[accountKey] // the key that Open used last, which may have left the keyring's cache
}

// epochKey is an account's key during one epoch. It may differ in the next one, because decrypting a store deletes all keys.
type epochKey struct {
	epoch int64
	key   *accountKey
}

// Sealer returns a new Sealer for an account. It runs no statement.
func (k *Keyring) Sealer(c ownership.Cliente) *Sealer { return &Sealer{keyring: k, cliente: c} }

// Marker returns the bytes with which every sealed value of this store starts. The caller must not modify them.
func (k *Keyring) Marker() []byte { return k.marker }

// IsSealed reports whether a stored value is sealed.
func (k *Keyring) IsSealed(stored []byte) bool { return bytes.HasPrefix(stored, k.marker) }

// IsSealed reports whether a stored value is sealed.
func (s *Sealer) IsSealed(stored []byte) bool { return s.keyring.IsSealed(stored) }

// Open returns the plaintext of a stored value, which is the value itself unless it is sealed. The error wraps ErrCorrupt if the value
// doesn't open, and account.ErrStoreUnavailable if a master key is missing. Database errors are untranslated.
func (s *Sealer) Open(ctx context.Context, column Column, stored []byte) ([]byte, error) {
	if !s.IsSealed(stored) {
		return stored, nil
	}
	return s.OpenSealed(ctx, column, stored)
}

// OpenSealed is like Open, for a place that holds only sealed values. Any other value is corrupt.
func (s *Sealer) OpenSealed(ctx context.Context, column Column, stored []byte) ([]byte, error) {
	if !s.IsSealed(stored) || len(stored) < Overhead || stored[markerSize] != version {
		return nil, fmt.Errorf("%w: a sealed value in %s has an unknown format", ErrCorrupt, column)
	}
	ref := keyRef{s.cliente, int64(binary.BigEndian.Uint64(stored[markerSize+1:]))}
	key := s.reading.Load()
	if key == nil || key.keyRef != ref {
		var err error
		if key, err = s.keyring.keyForReading(ctx, ref); err != nil {
			return nil, err
		}
		s.reading.Store(key)
	}
	plaintext, err := key.aead.Open(make([]byte, 0, len(stored)-Overhead), nil, stored[headerSize:], s.associatedData(column))
	if err != nil {
		return nil, fmt.Errorf("%w: a sealed value in %s fails authentication", ErrCorrupt, column)
	}
	return plaintext, nil
}

func (s *Sealer) associatedData(column Column) []byte {
	data := append(make([]byte, 0, 1+8+len(column)), version)
	return append(binary.BigEndian.AppendUint64(data, uint64(s.cliente)), column...)
}

// Write seals the values of one statement or transaction, all in the same form.
type Write struct {
	sealer    *Sealer
	key       *accountKey // nil if values are written unsealed
	epoch     int64
	isCounted bool // in Keyring.writes
}

// Begin starts a write in the store's current mode. Unless it fails, the caller must call End once the statement that stores the values
// has returned. Errors are as for Open.
//
// Begin runs no statement in a process without a key file. Otherwise it reads the account's key once per mode. Within a transaction it
// does so every time, until a call outside one has succeeded, because a key that the transaction creates may be rolled back.
func (s *Sealer) Begin(ctx context.Context) (Write, error) {
	k := s.keyring
	if k.Masters() == nil {
		if k.State().Mode != Plain {
			return Write{}, unavailable(ErrNoKeyFile)
		}
		return Write{sealer: s}, nil
	}
	state, err := k.beginWrite(ctx)
	if err != nil {
		return Write{}, err
	}
	w := Write{sealer: s, epoch: state.Epoch, isCounted: true}
	if !state.Mode.Seals() {
		return w, nil
	}
	if kept := s.writing.Load(); kept != nil && kept.epoch == state.Epoch {
		w.key = kept.key
		return w, nil
	}
	if w.key, err = k.keyForWriting(ctx, s.cliente); err != nil {
		w.End()
		return Write{}, err
	}
	if w.key != nil && !k.inTransaction(ctx) {
		s.writing.Store(&epochKey{state.Epoch, w.key})
	}
	return w, nil
}

// beginWrite counts a write as in progress, and returns the state that applies to it.
func (k *Keyring) beginWrite(ctx context.Context) (State, error) {
	k.mu.Lock()
	if time.Since(k.readAt) > maxStateAge {
		k.mu.Unlock()
		if _, err := k.Refresh(ctx); err != nil {
			return State{}, err
		}
		k.mu.Lock()
	}
	defer k.mu.Unlock()
	k.writes[k.state.Epoch]++
	return k.state, nil
}

// End ends the write. It must be called exactly once. On the zero Write it does nothing.
func (w Write) End() {
	if !w.isCounted {
		return
	}
	k := w.sealer.keyring
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.writes[w.epoch]--; k.writes[w.epoch] == 0 {
		delete(k.writes, w.epoch)
	}
}

// Seals reports whether Seal encrypts.
func (w Write) Seals() bool { return w.key != nil }

// Seal returns a value in the form in which it must be stored. That is plaintext itself unless the mode seals. nil stays nil.
func (w Write) Seal(column Column, plaintext []byte) []byte {
	if w.key == nil || plaintext == nil {
		return plaintext
	}
	header := append(make([]byte, 0, Overhead+len(plaintext)), w.sealer.keyring.marker...)
	header = binary.BigEndian.AppendUint64(append(header, version), uint64(w.key.id))
	return w.key.aead.Seal(header, nil, plaintext, w.sealer.associatedData(column))
}

// Reseal converts a stored value to the form of this write, and reports whether it had the other form.
func (w Write) Reseal(ctx context.Context, column Column, stored []byte) (converted []byte, changed bool, err error) {
	if stored == nil || w.sealer.IsSealed(stored) == w.Seals() {
		return stored, false, nil
	}
	plaintext, err := w.sealer.Open(ctx, column, stored)
	return w.Seal(column, plaintext), err == nil, err
}

// Sealer returns the Sealer that began the write.
func (w Write) Sealer() *Sealer { return w.sealer }
