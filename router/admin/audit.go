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

func (h *Handler) auditRoutes() []call.Action {
	return []call.Action{
		{Name: "order", Route: "GET /audit", Scope: keys.Operator, Account: call.ByHeaderOrAll, Query: "limit cursor key", Local: h.Audit},
	}
}

// AuditStore holds the audit log.
type AuditStore interface {
	PutAuditEntry(ctx context.Context, entry account.AuditEntry) error
	AuditEntries(ctx context.Context, key, before string, limit int) ([]account.AuditEntry, error)
}

// auditEntryBody is an audit entry with its time in the API's format.
type auditEntryBody struct {
	account.AuditEntry
	At string `json:"at"`
}

// maxAuditScan limits the entries scanned for one response. If few of them match, the caller continues with
// next_cursor.
const maxAuditScan = 10_000

// auditBatchSize is the number of entries per query when filtering by account.
const auditBatchSize = 500

// Audit handles GET /audit. It lists the newest entries first, and only those of one account if X-Cliente-Id is set. The parameter key
// selects those of one API key, through an index, so that no number of other entries hides them.
func (h *Handler) Audit(ctx context.Context, req *call.Request) call.Response {
	store := h.cfg.Stores().Audit
	if store == nil {
		return h.reject(req, rest.ErrStarting)
	}
	limit, _, err := rest.Page(req, false)
	if err != nil {
		return h.reject(req, err)
	}
	c := req.Cliente
	batchSize := limit
	if c != 0 { // few entries will match
		batchSize = max(limit, auditBatchSize)
	}
	page, cursor, more := []auditEntryBody{}, req.Arg("cursor"), true
	for read := 0; more && len(page) < limit && read < maxAuditScan; {
		entries, err := store.AuditEntries(ctx, req.Arg("key"), cursor, batchSize)
		if err != nil {
			return h.reject(req, err)
		}
		for _, entry := range entries {
			if cursor = entry.ID; c == 0 || entry.Cliente == int64(c) {
				page = append(page, auditEntryBody{entry, rest.Time(entry.At)})
			}
			if len(page) == limit {
				break
			}
		}
		read, more = read+len(entries), len(entries) == batchSize || len(page) == limit
	}
	next := &cursor
	if !more {
		next = nil
	}
	return call.JSON(http.StatusOK, struct {
		Acts []auditEntryBody `json:"acts"`
		Next *string          `json:"next_cursor"`
	}{page, next})
}

// minAuditWait is the minimum time that a command waits for a free audit slot, however long the command took.
const minAuditWait = 500 * time.Millisecond

// RecordAudit logs a command and, unless it was rejected, stores an audit entry in the background. It blocks only while
// too many writes are in flight. If the write fails, the log line is the only record.
func (h *Handler) RecordAudit(req *call.Request, start time.Time, entry account.AuditEntry) {
	entry.Node = h.cfg.Node
	level, msg := slog.LevelInfo, "command accepted"
	if entry.Status >= http.StatusBadRequest {
		level, msg = slog.LevelWarn, "command rejected"
	}
	h.cfg.Log.Log(context.Background(), level, msg, "key", cmp.Or(entry.Key, "none"), "method", entry.Method, "path", entry.Path,
		"from", entry.From, "request_id", entry.RequestID, "cliente", entry.Cliente, "status", entry.Status)
	if host, _, err := net.SplitHostPort(entry.From); err == nil {
		entry.From = host
	}
	store := h.cfg.Stores().Audit
	nothingDone := entry.Status == http.StatusServiceUnavailable ||
		entry.Status >= http.StatusBadRequest && entry.Status < http.StatusInternalServerError
	if store == nil || nothingDone {
		return
	}

	slots := h.tenantSlots
	if req.Action.Scope != 0 && req.HasScope(keys.Operator) { // anyone can call a route without a scope
		slots = h.operatorSlots
	}
	holder := req.Holder()

	// The command may already have used up StoreTimeout.
	wait, cancel := context.WithTimeout(context.Background(), max(minAuditWait, h.cfg.StoreTimeout-time.Since(start)))
	defer cancel()
	if slots.Acquire(wait, holder, 1) != nil {
		h.cfg.Log.Warn("audit entry dropped: too many pending writes", "request_id", entry.RequestID)
		return
	}

	h.auditWrites.Go(func() {
		defer slots.Release(holder, 1)
		ctx, cancel := context.WithTimeout(context.Background(), h.cfg.StoreTimeout)
		defer cancel()
		if err := store.PutAuditEntry(ctx, entry); err != nil {
			h.cfg.Log.Warn("saving audit entry failed", "request_id", entry.RequestID, "err", err)
		}
	})
}
