package api

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"time"

	"go.mau.fi/util/ptr"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/internal/jsonbody"
	"session-manager/router/internal/rest"
	"session-manager/router/internal/suspension"
	"session-manager/router/keys"
)

// The bounds of a plan. The lower ones catch a mistaken unit, such as days or megabytes, before it deletes an account's messages.
const (
	minPlanRetention = time.Hour
	maxPlanRetention = 10 * 365 * 24 * time.Hour
	minPlanStorage   = 1_000_000
	maxPlanStorage   = 1 << 50
	maxPlanNewChats  = 100_000
	maxPlanMinutes   = 100_000
)

func (h *Handler) planRoutes() []call.Action {
	return []call.Action{
		{Name: "sessions", Route: "GET /session/plan", Scope: keys.Read, Local: h.showPlan},
		{Name: "settings", Route: "PATCH /session/plan", Scope: keys.Operator, Flags: call.HasBody | call.Audited | call.Repeatable,
			Local: h.changePlan},
	}
}

// PlanStore holds the plans of accounts.
type PlanStore interface {
	suspension.Store
	// FirstExpiry returns when the first of an account's queued items expires, or the zero time if there is none.
	FirstExpiry(ctx context.Context, c ownership.Cliente) (time.Time, error)
	ChangePlan(ctx context.Context, c ownership.Cliente, change func(*account.Plan)) (account.Plan, error)
}

// planBody is the JSON form of a plan.
type planBody struct {
	Suspended         bool    `json:"suspended"`
	SuspendedAt       *string `json:"suspended_at"`
	RetentionSeconds  *int64  `json:"retention_seconds"`
	StorageBytes      *int64  `json:"storage_bytes"`
	MinSendPaceMillis *int64  `json:"min_send_pace_ms"`
	MaxNewChatsPerDay *int64  `json:"max_new_chats_per_day"`

	// TranscribeMinutes is omitted instead of null, because callers may send a response back, and release 1.1 rejects the field.
	TranscribeMinutes int64 `json:"transcribe_minutes_per_day,omitempty"`
}

func planOf(p account.Plan) planBody {
	return planBody{
		Suspended:         p.Suspended,
		SuspendedAt:       rest.TimeOrNull(p.SuspendedAt),
		RetentionSeconds:  ptr.NonZero(p.RetentionSeconds),
		StorageBytes:      ptr.NonZero(p.StorageBytes),
		MinSendPaceMillis: ptr.NonZero(p.MinSendPaceMillis),
		MaxNewChatsPerDay: ptr.NonZero(p.MaxNewChatsPerDay),
		TranscribeMinutes: p.TranscribeMinutes,
	}
}

// showPlan handles GET /session/plan. The account need not exist.
func (h *Handler) showPlan(ctx context.Context, req *call.Request) call.Response {
	store := h.Plans()
	if store == nil {
		return rest.RejectError(h.Log, req, rest.ErrStarting)
	}

	plan, err := store.Plan(ctx, req.Cliente)
	if err != nil {
		return rest.RejectError(h.Log, req, err)
	}
	return h.planWithLosses(ctx, req, plan, plan.Suspended)
}

// lossesBody says when a suspension begins to lose something. A nil time means never.
type lossesBody struct {
	OutboxAt *string `json:"outbox_at"`
	EventsAt *string `json:"events_at"`
}

// planWithLosses builds the response of both routes. For an active account, the losses are those of a suspension that begins now. If
// expectsAccount is true, an ID without an account gets a warning, because it may be a typo.
func (h *Handler) planWithLosses(ctx context.Context, req *call.Request, plan account.Plan, expectsAccount bool) call.Response {
	expiry, err := h.Plans().FirstExpiry(ctx, req.Cliente)
	if err != nil {
		return rest.RejectError(h.Log, req, err)
	}

	losses := lossesBody{OutboxAt: rest.TimeOrNull(expiry)}
	if retention := plan.Retention(h.Retention()); retention > 0 {
		losses.EventsAt = rest.TimeOrNull(cmp.Or(plan.SuspendedAt, time.Now()).Add(retention))
	}

	var warning string
	if exists, err := h.Exists(ctx, req.Cliente); expectsAccount && err == nil && !exists {
		warning = "No account has this ID, so this applies only to a future one"
	}
	return call.JSON(http.StatusOK, struct {
		planBody
		Losses  lossesBody `json:"losses"`
		Warning string     `json:"warning,omitempty"`
	}{planOf(plan), losses, warning})
}

// changePlan handles PATCH /session/plan.
func (h *Handler) changePlan(ctx context.Context, req *call.Request) call.Response {
	store := h.Plans()
	if store == nil {
		return rest.RejectError(h.Log, req, rest.ErrStarting)
	}

	patch, err := jsonbody.Object(req.Body)
	if err == nil {
		err = h.applyPlanPatch(&account.Plan{}, patch)
	}
	if err != nil {
		return req.Reject(codes.InvalidRequest, err.Error())
	}

	plan, err := store.ChangePlan(ctx, req.Cliente, func(plan *account.Plan) {
		_ = h.applyPlanPatch(plan, patch) // the patch is valid
	})
	if err != nil {
		return rest.RejectError(h.Log, req, err)
	}

	isApplied := !h.IsOwned(req.Cliente) || h.applySettings(req)
	if h.WakeOutbox(ctx, req.Cliente) != nil || !isApplied {
		return req.Reject(codes.SettingsNotApplied)
	}

	resp := h.planWithLosses(ctx, req, plan, plan.Suspended || patch["suspended"] != nil)
	resp.Audit.Changed = slices.Sorted(maps.Keys(patch))

	// The caller's next request may reach any node. SuspendedAt can be from a clock that is ahead, hence the limit.
	select {
	case <-time.After(min(time.Until(plan.SuspendedAt.Add(suspension.Delay)), suspension.Delay)):
	case <-ctx.Done():
	}
	return resp
}

// applyPlanPatch sets the fields that patch has. Its errors don't depend on plan.
func (h *Handler) applyPlanPatch(plan *account.Plan, patch map[string]json.RawMessage) (err error) {
	for name, value := range patch {
		switch name {
		case "suspended":
			plan.Suspended = false
			if !jsonbody.Unmarshal(value, &plan.Suspended) {
				err = fmt.Errorf("%s must be true or false", name)
			}
		case "retention_seconds":
			plan.RetentionSeconds, err = h.parsePlanRetention(name, value)
		case "storage_bytes":
			plan.StorageBytes, err = parsePlanLimit(name, value, minPlanStorage, maxPlanStorage)
		case "min_send_pace_ms":
			plan.MinSendPaceMillis, err = parsePlanLimit(name, value, 0, account.MaxSendPace.Milliseconds())
		case "max_new_chats_per_day":
			plan.MaxNewChatsPerDay, err = parsePlanLimit(name, value, 1, maxPlanNewChats)
		case "transcribe_minutes_per_day":
			plan.TranscribeMinutes, err = parsePlanLimit(name, value, 1, maxPlanMinutes)
		case "suspended_at", "losses", "warning": // callers may send a response back
		default:
			err = fmt.Errorf("unknown field %q: use suspended, retention_seconds, storage_bytes, min_send_pace_ms, max_new_chats_per_day "+
				"or transcribe_minutes_per_day", name)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (h *Handler) parsePlanRetention(name string, value json.RawMessage) (int64, error) {
	seconds, err := parsePlanLimit(name, value, int64(minPlanRetention.Seconds()), int64(maxPlanRetention.Seconds()))
	if ofNode := int64(h.Retention().Seconds()); err == nil && ofNode > 0 && seconds > ofNode {
		err = fmt.Errorf("%s can't exceed the node's --events-retention, which is %d seconds", name, ofNode)
	}
	return seconds, err
}

// parsePlanLimit parses a number from lowest to highest. It returns 0 for null.
func parsePlanLimit(name string, value json.RawMessage, lowest, highest int64) (int64, error) {
	var n int64
	if !jsonbody.IsNull(value) && (!jsonbody.Unmarshal(value, &n) || n < lowest || n > highest) {
		return 0, fmt.Errorf("%s must be a whole number from %d to %d, or null for the node's default", name, lowest, highest)
	}
	return n, nil
}
