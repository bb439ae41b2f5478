package webversion

import (
	"context"
	"time"
)

// storeTimeout bounds one call of the Store.
const storeTimeout = 3 * time.Second

// Store holds the latest version with which any node has logged in, so that a node doesn't depend on the lookup when it
// starts.
type Store interface {
	// WebVersion returns the stored version, or "" if there is none.
	WebVersion(ctx context.Context) (string, error)
	// PutWebVersion replaces the stored version.
	PutWebVersion(ctx context.Context, version string) error
}

// Load reads the stored version, and uses it if it is newer than the current one. Call it before the first login. Run
// calls it again with each lookup.
func (k *Keeper) Load(ctx context.Context) {
	if k.cfg.Store == nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, storeTimeout)
	defer cancel()
	text, err := k.cfg.Store.WebVersion(ctx)
	var stored Version
	if err == nil && text != "" {
		stored, err = Parse(text)
	}
	if err != nil {
		k.cfg.Log.Warn("reading the stored WhatsApp Web version failed", "err", err)
		return
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	if stored == k.retired || !k.accepted.LessThan(stored) {
		return
	}
	k.accepted, k.unsaved = stored, false
	if k.cfg.Override.IsZero() && k.current.LessThan(stored) {
		k.useLocked(stored)
		k.cfg.Log.Info("using the stored version of WhatsApp Web", "version", stored.String())
	}
}

// Accepted reports that WhatsApp has accepted a login with v. If no newer version is known to work, Run stores v.
// Accepted doesn't block.
func (k *Keeper) Accepted(v Version) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.cfg.Store != nil && k.accepted.LessThan(v) {
		k.accepted, k.unsaved = v, true
		k.wakeRun()
	}
}

// save stores the version that has worked, unless the store has it or a newer one. After a failure, the next call tries again.
func (k *Keeper) save(ctx context.Context) {
	if _, ok := k.toSave(); !ok {
		return
	}
	k.Load(ctx) // another node may have stored a newer one
	v, ok := k.toSave()
	if !ok {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, storeTimeout)
	defer cancel()
	if err := k.cfg.Store.PutWebVersion(ctx, v.String()); err != nil {
		k.cfg.Log.Warn("storing the WhatsApp Web version failed", "err", err)
		return
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	k.unsaved = k.unsaved && k.accepted != v
}

// toSave returns the version that has worked, and whether it still has to be stored.
func (k *Keeper) toSave() (Version, bool) {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.accepted, k.unsaved
}
