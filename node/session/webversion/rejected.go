package webversion

import (
	"fmt"
	"time"
)

// logInterval is the minimum time between two log lines about rejected logins.
const logInterval = time.Hour

// Rejected reports that WhatsApp has rejected a login with v. It returns a channel that is closed after the next
// lookup, which all sessions share. Call Retry after that.
func (k *Keeper) Rejected(v Version) <-chan struct{} {
	k.mu.Lock()
	defer k.mu.Unlock()
	if v == k.accepted {
		k.retired, k.accepted, k.unsaved = v, Version{}, false
	}
	if k.lookupDone == nil && (v != k.current || v == k.rejected) {
		return closedChan
	}
	k.rejected = v
	return k.requestLookupLocked()
}

// Retry returns how long an account that was rejected with v must wait before it tries the current version, so that
// accounts try it one by one. If there is no other version, the error says what an operator can do, and is logged at
// most once per logInterval.
func (k *Keeper) Retry(v Version) (in time.Duration, err error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	now := time.Now()
	if v == k.current {
		err := k.adviceLocked()
		if k.lastLogged.IsZero() || now.Sub(k.lastLogged) >= logInterval {
			k.lastLogged = now
			k.cfg.Log.Error("WhatsApp rejects this version of WhatsApp Web; accounts are waiting for another one", "err", err)
		}
		return 0, err
	}
	if k.lastSlot.Before(now) {
		k.lastSlot = now
	}
	if k.cfg.Rate > 0 {
		k.lastSlot = k.lastSlot.Add(time.Second / time.Duration(k.cfg.Rate))
	}
	return k.lastSlot.Sub(now), nil
}

// Changed returns a channel that is closed as soon as the version differs from v.
func (k *Keeper) Changed(v Version) <-chan struct{} {
	k.mu.Lock()
	defer k.mu.Unlock()
	if v != k.current {
		return closedChan
	}
	return k.changed
}

// AddWaiting adds delta to the number of accounts that are waiting for another version.
func (k *Keeper) AddWaiting(delta int) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.waiting += delta; k.waiting == 0 {
		k.rejected = Version{}
	}
}

// Waiting returns the number of accounts that wait for another version.
func (k *Keeper) Waiting() int {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.waiting
}

// Err returns an error that says what an operator can do about rejected logins, or nil if no account is waiting for
// another version.
func (k *Keeper) Err() error {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.waiting == 0 || k.rejected != k.current { // after a change, the new version is being tried
		return nil
	}
	return fmt.Errorf("%d accounts are waiting: %w", k.waiting, k.adviceLocked())
}

func (k *Keeper) adviceLocked() error {
	switch {
	case k.cfg.Override.IsZero():
		return fmt.Errorf("WhatsApp rejects WhatsApp Web %s (405), and no newer version is known: install a newer release, "+
			"or set a newer version with --whatsapp-version", k.current)
	case k.current.LessThan(k.page):
		return fmt.Errorf("WhatsApp rejects --whatsapp-version %s (405): remove the setting or set %s, and restart", k.current, k.page)
	}
	return fmt.Errorf("WhatsApp rejects --whatsapp-version %s (405): remove the setting or set a newer version, and restart", k.current)
}
