package gossip

import (
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/memberlist"
)

// ErrNameConflict means that another node uses this node's name at another address.
var ErrNameConflict = errors.New("another node uses this node's name")

// conflictTTL is how long a conflict counts after it was last observed. Nodes with the same name meet at least at every
// push/pull.
const conflictTTL = 3 * pushPull

// nameConflict records that a node name is also in use at another address.
type nameConflict struct {
	address string // the other address
	seen    time.Time
}

// Conflict returns an error that wraps ErrNameConflict and includes the other node's address while another node uses
// this node's name. It returns nil once the conflict hasn't been observed for conflictTTL.
func (g *Gossip) Conflict() error {
	c := g.conflict.Load()
	if c == nil || time.Since(c.seen) > conflictTTL {
		return nil
	}
	return fmt.Errorf("%w: it gossips from %s; give one of the two another --node-name", ErrNameConflict, c.address)
}

// NotifyConflict implements memberlist.ConflictDelegate. memberlist holds its lock during the call.
func (g *Gossip) NotifyConflict(existing, other *memberlist.Node) {
	if existing.Name != g.cfg.Name {
		// This is only a warning: a node that restarts on another port conflicts with its previous process until that
		// is found dead.
		if g.shouldLog(existing.Name, other.Address()) {
			g.log.Warn("node name seen at two addresses; the node restarted or the name is duplicated",
				"node", existing.Name, "address", existing.Address(), "other", other.Address())
		}
		return
	}
	isNew := g.Conflict() == nil
	g.conflict.Store(&nameConflict{address: other.Address(), seen: time.Now()})
	if isNew {
		g.log.Error("another node uses this node's name: give one of the two another --node-name",
			"node", existing.Name, "address", existing.Address(), "other", other.Address())
	}
}

// shouldLog reports whether this conflict hasn't been logged recently. memberlist reports it many times a second.
func (g *Gossip) shouldLog(name, address string) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	last, logged := g.others[name]
	if logged && last.address == address && time.Since(last.seen) < conflictTTL {
		return false
	}
	if g.others == nil {
		g.others = make(map[string]nameConflict)
	}
	g.others[name] = nameConflict{address: address, seen: time.Now()}
	return true
}
