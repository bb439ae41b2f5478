package admin

import (
	"cmp"
	"context"
	"log/slog"
	"net"
	"net/http"
	"time"

	"session-manager/node/account"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
	"session-manager/router/keys"
)

func (d *Desk) auditRoutes() []call.Action {
	return []call.Action{
		{Name: "order", Route: "GET /audit", Scope: keys.Operator, Account: call.ByHeaderOrAll, Query: "limit cursor", Any: d.Audit},
	}
}

// AuditStore holds the audit log.
type AuditStore interface {
	PutAct(ctx context.Context, act account.Act) error
	Acts(ctx context.Context, before string, limit int) ([]account.Act, error)
}

// actBody is an act with its time as all routes write it.
type actBody struct {
	account.Act
	At string `json:"at"`
}

// mostActsRead is how many acts are looked at for one answer. Where few of them match, the caller goes on by next_cursor.
const mostActsRead = 10_000

// actsAtOnce is how many acts are read in a statement where those of one cliente are looked for.
const actsAtOnce = 500

// Audit answers GET /audit: who has ordered what, the latest first. Where X-Cliente-Id names an account, it lists the orders for that one
// alone.
func (d *Desk) Audit(ctx context.Context, q *call.Call) call.Answer {
	store := d.cfg.Stores().Audit
	if store == nil {
		return d.refuse(q, rest.ErrStarting)
	}
	limit, _, err := rest.Page(q, false)
	if err != nil {
		return d.refuse(q, err)
	}
	c := q.Cliente
	atOnce := limit
	if c != 0 { // few of them match
		atOnce = max(limit, actsAtOnce)
	}
	shown, cursor, more := []actBody{}, q.Arg("cursor"), true
	for read := 0; more && len(shown) < limit && read < mostActsRead; {
		acts, err := store.Acts(ctx, cursor, atOnce)
		if err != nil {
			return d.refuse(q, err)
		}
		for _, act := range acts {
			if cursor = act.ID; c == 0 || act.Cliente == int64(c) {
				shown = append(shown, actBody{act, rest.Time(act.At)})
			}
			if len(shown) == limit {
				break
			}
		}
		read, more = read+len(acts), len(acts) == atOnce || len(shown) == limit
	}
	next := &cursor
	if !more {
		next = nil
	}
	return call.JSON(http.StatusOK, struct {
		Acts []actBody `json:"acts"`
		Next *string   `json:"next_cursor"`
	}{shown, next})
}

// entryWait is for how long any order may wait for room in the audit, however long it has taken itself.
const entryWait = 500 * time.Millisecond

// Enter notes an order in the audit. The request waits for that only while many orders are on their way to the store. An order that the
// store does not take stands in the log alone.
func (d *Desk) Enter(begun time.Time, act account.Act) {
	act.Node = d.cfg.Node
	level, what := slog.LevelInfo, "an order was taken"
	if act.Status >= http.StatusBadRequest {
		level, what = slog.LevelWarn, "an order was not taken"
	}
	d.cfg.Log.Log(context.Background(), level, what, "key", cmp.Or(act.Key, "none"), "method", act.Method, "path", act.Path,
		"from", act.From, "request_id", act.RequestID, "cliente", act.Cliente, "status", act.Status)
	if host, _, err := net.SplitHostPort(act.From); err == nil {
		act.From = host
	}
	store := d.cfg.Stores().Audit
	nothingDone := act.Status == http.StatusServiceUnavailable ||
		act.Status >= http.StatusBadRequest && act.Status < http.StatusInternalServerError
	if store == nil || nothingDone {
		return
	}
	select { // an order may have taken longer than a look may
	case d.entering <- struct{}{}:
	case <-time.After(max(entryWait, d.cfg.Look-time.Since(begun))):
		d.cfg.Log.Warn("an order is not in the audit, but only here: the store takes none", "request_id", act.RequestID)
		return
	}
	d.entries.Go(func() {
		defer func() { <-d.entering }()
		ctx, cancel := context.WithTimeout(context.Background(), d.cfg.Look)
		defer cancel()
		if err := store.PutAct(ctx, act); err != nil {
			d.cfg.Log.Warn("an order is not in the audit, but only here", "request_id", act.RequestID, "err", err)
		}
	})
}
