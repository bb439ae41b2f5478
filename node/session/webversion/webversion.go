// Package webversion determines the version of WhatsApp Web with which all sessions of a node log in. Start with
// Keeper.
//
// WhatsApp phases out old versions in two steps. First, phones refuse to link devices with that version, and the device
// gets no error. Later, logins fail with 405. So the version is looked up on WhatsApp's page: at startup, daily, before
// a pairing if the last lookup failed, and every ten minutes while logins are rejected. The node uses the highest of
// that version, the one built into whatsmeow, and the stored one with which a node last logged in, unless an operator
// has set another.
package webversion

import (
	"context"
	"fmt"
	"log/slog"
	"strconv"
	"strings"
	"sync"
	"time"

	wastore "go.mau.fi/whatsmeow/store"
)

// Version is a version of WhatsApp Web, 2.3000.N.
type Version = wastore.WAVersionContainer

const (
	// Timeout bounds one lookup.
	Timeout = 10 * time.Second
	// maxAge is how old a lookup may be when a device is linked. WhatsApp still links versions that are a few months
	// old.
	maxAge = 24 * time.Hour
	// retryInterval is the time between lookups while logins are rejected, or after a failed lookup.
	retryInterval = 10 * time.Minute
	// minRetry is the minimum time after a failed lookup before a pairing triggers another one.
	minRetry = time.Minute
)

// Config configures a Keeper.
type Config struct {
	BuiltIn  Version // the version built into whatsmeow
	Override Version // set by an operator; zero to look the version up
	// Lookup reads the version from WhatsApp's page. It is never called concurrently.
	Lookup func(context.Context) (Version, error)
	Rate   int // accounts per second that try a new version after a rejection; 0 for no limit
	Log    *slog.Logger
	// Store shares the version among nodes and across restarts. It may be nil.
	Store Store
}

// Keeper determines the version for a node. It is safe for concurrent use.
type Keeper struct {
	cfg  Config
	wake chan struct{} // capacity 1: Run has a version to look up or to store

	mu          sync.Mutex // guards the fields below
	current     Version
	changed     chan struct{} // closed when current changes
	page        Version       // result of the last successful lookup; zero if there was none
	lastSuccess time.Time     // time of that lookup
	lastAttempt time.Time     // end of the last lookup
	lookupDone  chan struct{} // closed when the running or requested lookup ends; nil if there is none
	rejected    Version       // rejected by WhatsApp; a lookup has been requested since
	waiting     int           // accounts that wait for another version
	lastLogged  time.Time     // when the rejection was last logged
	lastSlot    time.Time     // when the last account in the queue may try a new version
	accepted    Version       // the newest version with which any node has logged in; zero if none is known
	unsaved     bool          // accepted has yet to be stored
	retired     Version       // worked until WhatsApp rejected it; the store may still have it
}

// New returns a Keeper. It looks nothing up before Run.
func New(cfg Config) *Keeper {
	k := &Keeper{cfg: cfg, current: cfg.BuiltIn, wake: make(chan struct{}, 1), changed: make(chan struct{}), lookupDone: make(chan struct{})}
	if !cfg.Override.IsZero() {
		k.current = cfg.Override
	}
	return k
}

// Parse parses a version that an operator has set. It rejects obsolete ones, such as 2.2412.54.
func Parse(text string) (Version, error) {
	builtIn := wastore.GetWAVersion()
	var v Version
	parts := strings.SplitN(text, ".", len(v)+1)
	for i := range min(len(parts), len(v)) {
		n, _ := strconv.ParseUint(parts[i], 10, 32) // after an error, v differs from text below
		v[i] = uint32(n)
	}
	if v.String() != text || v[2] == 0 || v.LessThan(Version{builtIn[0], builtIn[1]}) {
		return Version{}, fmt.Errorf("%q is not a version of WhatsApp Web, such as %s", text, builtIn)
	}
	return v, nil
}

// Run looks the version up when that is due, and stores the one that works, until ctx ends.
func (k *Keeper) Run(ctx context.Context) {
	ticker := time.NewTicker(retryInterval)
	defer ticker.Stop()
	for ctx.Err() == nil {
		k.save(ctx)
		if k.due() {
			k.lookUp(ctx)
		}
		select {
		case <-ctx.Done():
		case <-ticker.C:
		case <-k.wake:
		}
	}
}

// due reports whether a lookup is due, and if so marks it as running.
func (k *Keeper) due() bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.lookupDone == nil && k.waiting == 0 && k.isFreshLocked() {
		return false
	}
	if k.lookupDone == nil {
		k.lookupDone = make(chan struct{})
	}
	return true
}

func (k *Keeper) isFreshLocked() bool {
	return !k.lastSuccess.IsZero() && time.Since(k.lastSuccess) < maxAge
}

func (k *Keeper) lookUp(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, Timeout)
	defer cancel()
	k.Load(ctx) // another node's lookup may have succeeded where this one fails
	page, err := k.cfg.Lookup(ctx)
	k.mu.Lock()
	defer k.mu.Unlock()
	close(k.lookupDone)
	k.lookupDone, k.lastAttempt = nil, time.Now()
	if err != nil {
		return
	}
	isNew := page != k.page
	k.page, k.lastSuccess = page, k.lastAttempt
	if !k.cfg.Override.IsZero() {
		if isNew && k.current.LessThan(page) {
			k.cfg.Log.Warn("--whatsapp-version is older than WhatsApp Web: phones may be unable to link new devices",
				"version", k.current.String(), "newest", page.String())
		}
		return
	}
	for _, known := range []Version{k.cfg.BuiltIn, k.accepted} {
		if page.LessThan(known) {
			page = known
		}
	}
	k.useLocked(page)
	if isNew {
		k.cfg.Log.Info("looked up the WhatsApp Web version", "version", k.current.String())
	}
}

// useLocked makes v the version to log in with.
func (k *Keeper) useLocked(v Version) {
	if v != k.current {
		k.current, k.lastLogged = v, time.Time{}
		close(k.changed)
		k.changed = make(chan struct{})
	}
}

// Current returns the version to log in with.
func (k *Keeper) Current() Version {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.current
}

// closedChan is a closed channel.
var closedChan = func() <-chan struct{} {
	c := make(chan struct{})
	close(c)
	return c
}()

// Check requests a lookup.
func (k *Keeper) Check() {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.requestLookupLocked()
}

// requestLookupLocked requests a lookup, and returns a channel that is closed when it has ended.
func (k *Keeper) requestLookupLocked() <-chan struct{} {
	if k.lookupDone == nil {
		k.lookupDone = make(chan struct{})
		k.wakeRun()
	}
	return k.lookupDone
}

func (k *Keeper) wakeRun() {
	select {
	case k.wake <- struct{}{}:
	default:
	}
}

// Fresh returns a channel that is closed once the version is at most a day old, or a lookup has failed. Wait for it
// briefly before linking a device.
func (k *Keeper) Fresh() <-chan struct{} {
	k.mu.Lock()
	defer k.mu.Unlock()
	if !k.cfg.Override.IsZero() || k.isFreshLocked() || k.lookupDone == nil && time.Since(k.lastAttempt) < minRetry {
		return closedChan
	}
	return k.requestLookupLocked()
}
