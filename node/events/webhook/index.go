package webhook

import (
	"maps"
	"slices"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

// allAccounts is the account of the webhooks that receive the events of every account.
const allAccounts ownership.Cliente = 0

// hookIndex holds the webhooks that this node delivers to: those of the accounts that it owns, and those for all accounts.
// Dispatcher.mu guards it.
type hookIndex struct {
	byAccount map[ownership.Cliente]*accountHooks // has an entry for allAccounts, and for each account with a queue
	byID      map[string]*hook
}

// accountHooks holds the webhooks of one account.
type accountHooks struct {
	list   []*hook // replaced, never modified
	loaded bool    // list has been read from the store
	queues int     // two if the account was acquired again before its previous queue ended
}

func newHookIndex() hookIndex {
	return hookIndex{byAccount: map[ownership.Cliente]*accountHooks{allAccounts: {}}, byID: make(map[string]*hook)}
}

// forAccount returns the webhooks for an account. Callers must not modify the slice.
func (x *hookIndex) forAccount(c ownership.Cliente) []*hook {
	own, global := x.byAccount[c], x.byAccount[allAccounts].list
	if own == nil || len(own.list) == 0 {
		return global
	}
	return slices.Concat(own.list, global)
}

// isLoaded reports whether all webhooks for an account are known.
func (x *hookIndex) isLoaded(c ownership.Cliente) bool {
	own := x.byAccount[c]
	return own != nil && own.loaded && x.byAccount[allAccounts].loaded
}

// addQueue registers the queue of a newly acquired account, and has its webhooks loaded. The caller must hold mu.
func (d *Dispatcher) addQueue(q *AccountQueue) {
	c := q.hold.Cliente()
	d.queues[q] = struct{}{}
	if d.hooks.byAccount[c] == nil {
		d.hooks.byAccount[c] = new(accountHooks)
	}
	d.hooks.byAccount[c].queues++
	d.registry.load(selection{cliente: c})
}

// removeQueue removes a queue that has ended. The account's webhooks go with its last queue. The caller must hold mu.
func (d *Dispatcher) removeQueue(q *AccountQueue) {
	c := q.hold.Cliente()
	delete(d.queues, q)
	own := d.hooks.byAccount[c]
	if own.queues--; own.queues > 0 {
		return
	}
	delete(d.hooks.byAccount, c)
	for _, id := range d.replaceHooks(own, selectionSet{{cliente: c}: {}}, nil) {
		d.resetEndpoints(id)
	}
}

// followed implements follower.
func (d *Dispatcher) followed() (all []selection) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for c := range d.hooks.byAccount {
		all = append(all, selection{cliente: c})
	}
	return all
}

// follows implements follower.
func (d *Dispatcher) follows(c ownership.Cliente) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.hooks.byAccount[c] != nil
}

// setWebhooks implements follower. It also updates the lanes that the changes affect.
func (d *Dispatcher) setWebhooks(selections []selection, webhooks []account.Webhook) {
	read, byAccount := make(selectionSet), make(map[ownership.Cliente][]account.Webhook)
	for _, t := range selections {
		read[t], byAccount[t.cliente] = struct{}{}, nil
	}
	for _, w := range webhooks {
		c := ownership.Cliente(w.Cliente)
		byAccount[c] = append(byAccount[c], w)
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	changed, firstLoad := make(map[string]bool), false
	for c, found := range byAccount {
		own := d.hooks.byAccount[c]
		if own == nil { // the account was released during the read
			continue
		}
		if !own.loaded && read.covers(selection{cliente: c}) {
			own.loaded, firstLoad = true, true
		}
		for _, id := range d.replaceHooks(own, read, found) {
			changed[id] = true
		}
	}
	if len(changed) > 0 {
		d.version++
		d.updateLanes(changed)
		_, global := byAccount[allAccounts]
		for q := range d.queues {
			if _, own := byAccount[q.hold.Cliente()]; own || global {
				q.informProducer()
			}
		}
		notify(d.staleCursors)
	}
	if firstLoad {
		for q := range d.queues {
			q.publishEarly()
		}
	}
}

// replaceHooks replaces those webhooks of one account that were read, and returns the IDs of the ones that were added, changed or
// removed. Their hooks get the next Dispatcher.version. The caller must hold mu.
func (d *Dispatcher) replaceHooks(own *accountHooks, read selectionSet, webhooks []account.Webhook) (changed []string) {
	list, found := make([]*hook, len(webhooks)), make(map[string]bool, len(webhooks))
	for i, w := range webhooks {
		h := d.hooks.byID[w.ID]
		if h == nil || !sameConfig(h.Webhook, w) {
			h = newHook(w, h, d.version+1)
			d.hooks.byID[w.ID], changed = h, append(changed, w.ID)
			if w.Damaged {
				d.log.Error("webhook is damaged; delete it and create another", "webhook", w.ID, "cliente", w.Cliente, "cause", w.Reason)
			}
		}
		list[i], found[w.ID] = h, true
		if w.Cliente == 0 {
			d.held[w.ID] = w.Held
		}
		if !w.FailingSince.IsZero() {
			d.failing[w.ID] = failure{w.FailingSince, w.LastError}
		} else if _, wasFailing := d.failing[w.ID]; wasFailing { // another node has seen the endpoint recover
			delete(d.failing, w.ID)
			d.resume(w.ID, false)
		}
	}
	for _, h := range own.list {
		switch {
		case found[h.ID]:
		case !read.covers(selectionOf(&h.Webhook)):
			list = append(list, h)
		default:
			delete(d.hooks.byID, h.ID)
			delete(d.failing, h.ID)
			delete(d.held, h.ID)
			changed = append(changed, h.ID)
		}
	}
	own.list = list
	return changed
}

// updateLanes ends the pauses of the changed webhooks, and points their lanes at the current versions. The caller must hold mu.
func (d *Dispatcher) updateLanes(changed map[string]bool) {
	for q := range d.queues {
		maps.DeleteFunc(q.attempts, func(webhook string, _ recentAttempts) bool { return d.hooks.byID[webhook] == nil })
		for _, l := range q.lanes {
			if changed[l.webhook] {
				l.update(d.hooks.byID[l.webhook])
			}
		}
	}
	for id := range changed {
		d.resetEndpoints(id)
	}
}

// update ends a lane's pauses, and points it at the current version of its webhook. h is nil if the webhook was deleted.
func (l *lane) update(h *hook) {
	l.pauseEnd = time.Time{}
	if deliveries, ok := l.content.(*deliveryLane); ok {
		deliveries.holdEnd = time.Time{}
	}

	l.hook = h
	if h == nil || !h.active() {
		l.hook = nil
		l.closeIfIdle()
	}
}

// resetEndpoints makes the lanes of a changed webhook due, and lets the endpoints of a removed one end. The caller must hold mu.
func (d *Dispatcher) resetEndpoints(webhook string) {
	d.resume(webhook, false)
	for _, kind := range laneKinds {
		if e := d.endpoints[laneKey{webhook, kind}]; e != nil {
			e.down = e.down && d.hooks.byID[webhook] != nil
			e.reset()
		}
	}
}
