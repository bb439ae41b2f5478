package ownership

import (
	"errors"
	"fmt"
	"time"
)

// Identity is what tells one cluster of etcd from another: it is in etcd's `cluster` key and
// in the store's birth row, and both must agree. The zero Identity stands for "none".
type Identity struct {
	UUID       string
	Generation int64
}

// Lineage tells one database from another, and a promoted copy from what it was a copy of. The
// zero value of a field stands for "not known".
type Lineage struct {
	System   string // of the database and its physical copies
	Timeline int64  // another one each time a copy is promoted
}

// Found is what a node found at start in both places (rule 1).
type Found struct {
	Store         Identity
	Was, Is       Lineage // of the store: as it is written down there, and now (rule 13)
	Born          bool    // the store knows that etcd has once confirmed the identity
	StoreRevision int64   // the highest etcd revision that the store has seen
	Etcd          Identity
	EtcdRevision  int64 // etcd's header revision

	Copy        Copy  // of the store
	EtcdCounter int64 // Copy.Counter as last written to etcd
}

// Copy holds what tells an old copy of the store from the store that the cluster uses.
type Copy struct {
	Counter int64     // advanced while the cluster runs, and written to etcd afterwards
	At      time.Time // of the last advance, by the database's clock
	Backup  Backup
}

func (c Copy) lastUsed() string {
	if c.At.IsZero() {
		return "unknown"
	}
	return c.At.Format(time.RFC3339)
}

// Backup says whether the store is a backup that was restored.
type Backup string

// The states of a backup. The zero value is a store that is none.
const (
	BackupMade     Backup = "made"     // marked as a backup when it was made: no account starts
	BackupAccepted Backup = "accepted" // an operator has accepted it, and no node has bound etcd to it yet
)

// MaxMissing is the number of advances of the counter that a store may miss, as the standby of a failover does that was a moment behind.
const MaxMissing = 2

// Birth is the next step to a cluster and a store that belong together.
type Birth uint8

const (
	BirthWriteStore Birth = iota // both empty: write the store's row, born = false
	BirthWriteEtcd               // create etcd's record from the store's by compare-and-set
	BirthRenewEtcd               // replace etcd's record of an older generation likewise
	BirthLineage                 // write down the store's lineage; another timeline begins a new generation
	BirthAccept                  // an accepted backup: bring its generation and counter to etcd's
	BirthMark                    // both stand and agree: mark the store's row as born
	BirthDone                    // nothing left to do
)

var (
	// ErrOtherStore: this etcd belongs to another credential store.
	ErrOtherStore = errors.New("this etcd belongs to another credential store (its cluster record is not the store's): check " +
		"--etcd and --store")
	// ErrWiped: etcd lost its data. Fencing tokens would start again below those of the fences.
	ErrWiped = errors.New("etcd is empty but the credential store was born with one: this is another etcd, check --etcd; or it was " +
		"wiped, then run session-manager new-generation, or accept-backup if the store was restored from a backup")
	// ErrOtherDatabase: what the store says was written when it was in another database.
	ErrOtherDatabase = errors.New("the credential store is another database than the one that the cluster ran with: check --store; " +
		"or, if it was moved while all nodes were stopped (dump and restore, pg_upgrade), run session-manager new-generation; " +
		"if it was restored from a backup, run session-manager accept-backup")
	// ErrOldStore: the store is an old copy, whose ratchets the cluster has stepped since.
	ErrOldStore = errors.New("the credential store is an old copy, so no account starts: its encryption keys were used since. " +
		"Check --store; if a backup was restored on purpose, run session-manager accept-backup")
	// ErrRestored: etcd was restored from an old copy, and would give out tokens a second time.
	ErrRestored = errors.New("etcd is behind what the credential store has seen of it: etcd was restored from an old copy, run " +
		"session-manager new-generation")
)

// Next says what comes next, step by step until BirthDone, or why this store and this
// etcd must not be used together. The order (store, etcd, mark) makes a crash between two
// steps harmless: an unborn store may meet an empty etcd, a born one may not.
func (f Found) Next() (Birth, error) {
	none := Identity{}
	known := f.Store != none && f.Store.UUID == f.Etcd.UUID
	switch {
	case f.Copy.Backup == BackupMade:
		return 0, fmt.Errorf("%w (a backup; last used: %s)", ErrOldStore, f.Copy.lastUsed())
	case f.Copy.Backup == BackupAccepted && (known || f.Etcd == none):
		return BirthAccept, nil
	case known && f.EtcdCounter > f.Copy.Counter+MaxMissing:
		return 0, fmt.Errorf("%w (last used: %s; its counter: %d; etcd's: %d)",
			ErrOldStore, f.Copy.lastUsed(), f.Copy.Counter, f.EtcdCounter)
	case f.Was.System != "" && f.Is.System != f.Was.System:
		return 0, fmt.Errorf("%w (system identifier now: %s; written down: %s)", ErrOtherDatabase, f.Is.System, f.Was.System)
	case f.Store == none && f.Etcd == none:
		return BirthWriteStore, nil
	case f.Store == none:
		return 0, fmt.Errorf("%w (etcd: %s; the store is empty)", ErrOtherStore, f.Etcd.UUID)
	case f.Etcd == none && f.Born:
		return 0, fmt.Errorf("%w (store: %s, generation %d)", ErrWiped, f.Store.UUID, f.Store.Generation)
	case f.Etcd == none:
		return BirthWriteEtcd, nil
	case !f.Born && f.Etcd.UUID == f.Store.UUID && f.Etcd.Generation < f.Store.Generation:
		return BirthRenewEtcd, nil // an operator has begun a new generation
	case f.Etcd.UUID == f.Store.UUID && f.Etcd.Generation < f.Store.Generation:
		return 0, fmt.Errorf("%w (etcd: generation %d; store: %d)", ErrRestored, f.Etcd.Generation, f.Store.Generation)
	case f.Etcd.UUID == f.Store.UUID && f.Etcd.Generation > f.Store.Generation:
		return 0, fmt.Errorf("%w (etcd: generation %d; store: %d)", ErrOldStore, f.Etcd.Generation, f.Store.Generation)
	case f.Etcd != f.Store:
		return 0, fmt.Errorf("%w (etcd: %s generation %d; store: %s generation %d)",
			ErrOtherStore, f.Etcd.UUID, f.Etcd.Generation, f.Store.UUID, f.Store.Generation)
	case f.EtcdRevision < f.StoreRevision:
		return 0, fmt.Errorf("%w (etcd: %d, store has seen %d)", ErrRestored, f.EtcdRevision, f.StoreRevision)
	case f.Is != f.Was:
		return BirthLineage, nil
	case !f.Born:
		return BirthMark, nil
	}
	return BirthDone, nil
}
