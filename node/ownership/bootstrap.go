package ownership

import (
	"errors"
	"fmt"
	"time"
)

// Identity identifies a cluster. It is stored in etcd's cluster key and in the store's birth table, and the two must
// agree. The zero Identity means that none is stored.
type Identity struct {
	UUID       string
	Generation int64
}

// Lineage distinguishes one database from another, and a promoted standby from its former primary. A zero field means
// unknown.
type Lineage struct {
	System   string // system identifier, shared by the database and its physical copies
	Timeline int64  // changes each time a standby is promoted
	Table    string // identifies the table birth within the system; a restored dump has another one
}

// DiffersFrom reports whether l contradicts a known field of recorded.
func (l Lineage) DiffersFrom(recorded Lineage) bool {
	return recorded.System != "" && l.System != recorded.System ||
		recorded.Timeline != 0 && l.Timeline != recorded.Timeline ||
		recorded.Table != "" && l.Table != recorded.Table
}

// BootstrapState is what a node has read from the store and from etcd in order to check that they belong together (rule
// 1).
type BootstrapState struct {
	Store Identity
	// Recorded is the lineage saved in the store, and Current is the one that the database reports (rule 13).
	Recorded, Current Lineage
	Bootstrapped      bool  // the store has recorded that etcd holds the same identity
	StoreRevision     int64 // highest etcd revision that the store has seen
	Etcd              Identity
	EtcdRevision      int64 // revision in etcd's response header

	Copy        Copy
	EtcdCounter int64 // Copy.Counter as last written to etcd
	EtcdMembers int   // the nodes that are alive in etcd; needed only if NeedsEmptyEtcd
}

// NeedsEmptyEtcd reports whether the store may join etcd only while no node is alive there. A suspended store may be a drill, and its new
// generation would stop the original's nodes.
func (s BootstrapState) NeedsEmptyEtcd() bool {
	return s.Copy.Backup == BackupSuspended || s.Copy.Restore.Suspended && s.Etcd != s.Store
}

// Copy holds the data that distinguishes an outdated copy of the store from the live one.
type Copy struct {
	Counter int64     // advanced while the cluster runs, and written to etcd afterwards
	At      time.Time // time of the last advance, by the database's clock
	Backup  Backup
	Restore Restore
}

// Restore describes when the store was last restored or copied. It is zero if that has never happened.
type Restore struct {
	At time.Time // or when the suspension ended
	// Suspended means that no account connects, no webhook is called and nothing is pruned. The API and the manual call this a hold.
	Suspended bool
}

// IsFresh reports whether the original may still be running by mistake. A day covers an original that restarts late.
func (r Restore) IsFresh(now time.Time) bool { return now.Sub(r.At) < 24*time.Hour }

func (c Copy) lastUsed() string {
	if c.At.IsZero() {
		return "unknown"
	}
	return c.At.Format(time.RFC3339)
}

// Backup is the state of a store that was restored from a backup.
type Backup string

// The backup states. The zero value means that the store is not a backup.
const (
	BackupMade      Backup = "made"      // marked when the backup was made; no account starts
	BackupAccepted  Backup = "accepted"  // accepted by an operator, but not yet bound to etcd
	BackupSuspended Backup = "suspended" // like BackupAccepted, with a suspension that may have ended since
)

// MaxCounterLag is how far the store's counter may be behind etcd's. A standby that lagged slightly at a failover
// misses that much.
const MaxCounterLag = 2

// BootstrapStep is the next step in binding etcd and the store to each other.
type BootstrapStep uint8

const (
	BootstrapWriteStore    BootstrapStep = iota // both are empty: write the store's row with bootstrapped = false
	BootstrapWriteEtcd                          // create etcd's record from the store's by compare-and-set
	BootstrapReplaceEtcd                        // replace etcd's record of an older generation by compare-and-set
	BootstrapRecordLineage                      // record the store's lineage; a new timeline starts a new generation
	BootstrapAcceptBackup                       // bring an accepted backup's generation and counter up to etcd's
	BootstrapMarkStore                          // both records agree: set bootstrapped = true in the store
	BootstrapDone                               // nothing is left to do
)

var (
	// ErrOtherStore means that this etcd belongs to another credential store.
	ErrOtherStore = errors.New("this etcd belongs to a different database (their cluster records don't match): check " +
		"--etcd and --store")
	// ErrWiped means that etcd has lost its data, so new tokens would be lower than the existing fences.
	ErrWiped = errors.New("etcd is empty, but the database already belongs to a cluster: check --etcd; " +
		"if the database was restored from a backup, run session-manager accept-backup; " +
		"if only etcd is new or was wiped, run session-manager new-generation")
	// ErrOtherDatabase means that the store's data was written to a different database.
	ErrOtherDatabase = errors.New("this is not the database that the cluster last used: check --store; " +
		"if it was restored from a backup, run session-manager accept-backup; " +
		"if it was moved while all nodes were stopped (dump and restore, pg_upgrade), run session-manager new-generation")
	// ErrOldStore means that the store is an outdated copy: the cluster has advanced its ratchets since.
	ErrOldStore = errors.New("the database is an old copy with outdated encryption keys, so no account is started. " +
		"Check --store; if a backup was restored on purpose, run session-manager accept-backup")
	// ErrOriginalAlive means that a suspended store would evict the nodes of the store that it was copied from.
	ErrOriginalAlive = errors.New("this database was restored on hold, but other nodes are alive in this etcd: " +
		"for a drill, remove --etcd or use a separate etcd; to recover, stop those nodes")
	// ErrRestored means that etcd was restored from an old copy and would issue the same tokens again.
	ErrRestored = errors.New("etcd is older than the database expects, so it was restored from an old copy: " +
		"if the database was restored too, run session-manager accept-backup; otherwise run session-manager new-generation")
)

// Next returns the next step, or an error if this store and this etcd must not be used together. Callers repeat it
// until it returns BootstrapDone.
//
// The order (write the store, write etcd, mark the store) makes a crash between two steps harmless, because an empty
// etcd is acceptable until the store is marked.
func (s BootstrapState) Next() (BootstrapStep, error) {
	none := Identity{}
	known := s.Store != none && s.Store.UUID == s.Etcd.UUID
	switch {
	case s.Copy.Backup == BackupMade:
		return 0, fmt.Errorf("%w (a backup; last used: %s)", ErrOldStore, s.Copy.lastUsed())
	case s.NeedsEmptyEtcd() && s.EtcdMembers > 0:
		return 0, ErrOriginalAlive
	case (s.Copy.Backup == BackupAccepted || s.Copy.Backup == BackupSuspended) && (known || s.Etcd == none):
		return BootstrapAcceptBackup, nil
	case known && s.EtcdCounter > s.Copy.Counter+MaxCounterLag:
		return 0, fmt.Errorf("%w (last used: %s; its counter: %d; etcd's: %d)",
			ErrOldStore, s.Copy.lastUsed(), s.Copy.Counter, s.EtcdCounter)
	case s.Recorded.System != "" && s.Current.System != s.Recorded.System:
		return 0, fmt.Errorf("%w (system identifier: %s; recorded: %s)", ErrOtherDatabase, s.Current.System, s.Recorded.System)
	case s.Recorded.Table != "" && s.Current.Table != s.Recorded.Table:
		return 0, fmt.Errorf("%w (it is a copy on the same server)", ErrOtherDatabase)
	case s.Store == none && s.Etcd == none:
		return BootstrapWriteStore, nil
	case s.Store == none:
		return 0, fmt.Errorf("%w (etcd: %s; the database is empty)", ErrOtherStore, s.Etcd.UUID)
	case s.Etcd == none && s.Bootstrapped:
		return 0, fmt.Errorf("%w (database: %s, generation %d)", ErrWiped, s.Store.UUID, s.Store.Generation)
	case s.Etcd == none:
		return BootstrapWriteEtcd, nil
	case !s.Bootstrapped && s.Etcd.UUID == s.Store.UUID && s.Etcd.Generation < s.Store.Generation:
		return BootstrapReplaceEtcd, nil // an operator has started a new generation
	case s.Etcd.UUID == s.Store.UUID && s.Etcd.Generation < s.Store.Generation:
		return 0, fmt.Errorf("%w (etcd: generation %d; database: %d)", ErrRestored, s.Etcd.Generation, s.Store.Generation)
	case s.Etcd.UUID == s.Store.UUID && s.Etcd.Generation > s.Store.Generation:
		return 0, fmt.Errorf("%w (etcd: generation %d; database: %d)", ErrOldStore, s.Etcd.Generation, s.Store.Generation)
	case s.Etcd != s.Store:
		return 0, fmt.Errorf("%w (etcd: %s generation %d; database: %s generation %d)",
			ErrOtherStore, s.Etcd.UUID, s.Etcd.Generation, s.Store.UUID, s.Store.Generation)
	case s.EtcdRevision < s.StoreRevision:
		return 0, fmt.Errorf("%w (etcd: revision %d; the database has seen %d)", ErrRestored, s.EtcdRevision, s.StoreRevision)
	case s.Current != s.Recorded:
		return BootstrapRecordLineage, nil
	case !s.Bootstrapped:
		return BootstrapMarkStore, nil
	}
	return BootstrapDone, nil
}
