package app

import (
	"context"
	"fmt"
	"runtime"
	"time"

	"github.com/dustin/go-humanize"

	"session-manager/cmd/session-manager/internal/memory"
	"session-manager/node/cluster/claims"
	"session-manager/node/cluster/health"
	"session-manager/node/cluster/liveness"
)

// memoryMonitor keeps a node from taking more accounts than fit into its memory. It never stops a running account.
type memoryMonitor struct {
	keeper     *claims.Keeper
	leaser     *liveness.Leaser
	isEnforced bool // otherwise it only reports

	idle     int64                      // the process's memory before it had accounts
	shortAt  map[health.Check]time.Time // when each limit last left no room
	accounts int                        // the most accounts since the last forced collection
}

// enforcesMemory reports whether a lack of memory limits the node's accounts. A single node has nowhere else to put them, and with
// --max-sessions, the operator has decided how many fit.
func (o Options) enforcesMemory() bool { return len(o.Etcd.Endpoints) > 0 && o.MaxSessions == 0 }

// newMemoryMonitor returns a monitor that has made its first measurement, so that no account starts without one.
func (a *app) newMemoryMonitor() *memoryMonitor {
	hard, _ := memory.Read()
	m := &memoryMonitor{
		keeper: a.keeper, leaser: a.leaser, isEnforced: a.opts.enforcesMemory(), idle: hard.Own, shortAt: make(map[health.Check]time.Time),
	}

	m.measure()
	return m
}

// Run measures once a second until ctx is done.
func (m *memoryMonitor) Run(ctx context.Context) {
	every(ctx, time.Second, m.measure)
}

func (m *memoryMonitor) measure() {
	accounts := m.keeper.Serving()
	m.collectAfterRelease(accounts)

	hard, soft := memory.Read()
	starts := hard.Starts()
	shortage := m.check(health.Memory, hard)
	if shortage != nil && m.isEnforced && hard.Source == memory.Machine {
		if rest := memory.ReadLastResort(m.idle); !rest.IsShort(false) {
			shortage = fmt.Errorf("%w; %w", shortage, health.ErrTolerable)
			starts = rest.Starts()
		}
	}

	m.leaser.RecordCheck(health.Memory, time.Now(), shortage)
	m.leaser.RecordCheck(health.GoMemLimit, time.Now(), m.check(health.GoMemLimit, soft))

	capacity := m.keeper.MaxAccounts()
	if m.isEnforced {
		capacity = min(capacity, hard.Capacity(accounts, m.idle))
		m.keeper.AllowStarts(starts)
	}
	m.leaser.SetCapacity(max(capacity, 1)) // 0 would mean unknown
}

// collectAfterRelease forces a collection if a node that is short of memory has lost accounts, as in a failover of the database. Their
// memory would otherwise count as used for up to two minutes.
func (m *memoryMonitor) collectAfterRelease(accounts int) {
	m.accounts = max(m.accounts, accounts)
	if m.wasShort(health.Memory) && accounts < m.accounts-m.accounts/16 {
		runtime.GC()
		m.accounts = accounts
	}
}

// check returns an error if a budget has no room for another account.
func (m *memoryMonitor) check(check health.Check, b memory.Budget) error {
	if b.IsShort(false) {
		m.shortAt[check] = time.Now()
	}

	if b.IsShort(m.wasShort(check)) {
		return fmt.Errorf("%s in use, and the limit of %s is %s", humanize.IBytes(uint64(b.Used)), b.Source, humanize.IBytes(uint64(b.Limit)))
	}
	return nil
}

// wasShort reports whether a limit has left no room within the last minute. After that, any room ends the shortage.
func (m *memoryMonitor) wasShort(check health.Check) bool {
	return time.Since(m.shortAt[check]) < time.Minute
}
