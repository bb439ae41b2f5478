package usage

import (
	"cmp"
	"context"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

// An account's limit is that of its plan, or else the node's. The copy in an entry only decides when to measure. Each measurement reads
// the plan again, so an outdated copy never causes pruning.

const planLimitSQL = "SELECT COALESCE((SELECT storage_bytes FROM plans WHERE cliente = $1::bigint), 0)"

// ApplyPlan sets the limit of an owned account. Call it whenever the owner has read the plan. It doesn't block.
func (m *Meter) ApplyPlan(plan account.Plan) {
	t := m.tracker
	t.mu.Lock()
	defer t.mu.Unlock()

	// The first call is part of a takeover, which must not measure every account that has a plan.
	e := t.entryOf(m.cliente)
	if t.setLimit(e, plan.StorageBytes) && m.knowsPlan {
		t.start(m.cliente, e)
	}
	m.knowsPlan = true
}

// refreshLimit reads an account's plan, unless this node learns of its changes as the owner.
func (t *Tracker) refreshLimit(ctx context.Context, c ownership.Cliente) error {
	t.mu.Lock()
	owner := t.entryOf(c).owner
	isKnown := owner != nil && owner.knowsPlan
	t.mu.Unlock()
	if isKnown {
		return nil
	}

	var ofPlan int64
	if err := t.db.QueryRow(ctx, planLimitSQL, int64(c)).Scan(&ofPlan); err != nil {
		return t.db.WrapError(err)
	}

	t.mu.Lock()
	defer t.mu.Unlock()
	if e := t.entryOf(c); t.setLimit(e, ofPlan) {
		t.start(c, e)
	}
	return nil
}

// setLimit reports whether the limit has changed, which voids the account's measurements. The caller holds mu.
func (t *Tracker) setLimit(e *entry, ofPlan int64) bool {
	limit := cmp.Or(ofPlan, t.defaultLimit)
	if limit == e.usage.Limit {
		return false
	}

	e.usage.Full = e.usage.Full && limit > 0 && limit < e.usage.Limit
	e.usage.Limit = limit
	e.current = false
	e.resets++
	return true
}

// isLimited reports whether an account has a limit, as far as this node knows.
func (t *Tracker) isLimited(c ownership.Cliente) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.entryOf(c).usage.Limit > 0
}
