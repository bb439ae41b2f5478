package settings

import (
	"go.mau.fi/util/ptr"

	"session-manager/node/account"
	"session-manager/node/store/database"
)

// PlanColumns lists the columns of the table plans that make up a PlanRow.
const PlanColumns = "suspended_at, retention_seconds, storage_bytes, min_send_pace_ms, max_new_chats_per_day, transcribe_minutes_per_day"

// PlanRow receives PlanColumns. They are NULL in an outer join if the account has no plan.
type PlanRow struct {
	suspendedAt, retention, storage, pace, newChats, transcribe *int64
}

// Fields returns the destinations for scanning or unmarshaling PlanColumns.
func (r *PlanRow) Fields() []any {
	return []any{&r.suspendedAt, &r.retention, &r.storage, &r.pace, &r.newChats, &r.transcribe}
}

// Plan returns the plan that was read.
func (r *PlanRow) Plan() account.Plan {
	return account.Plan{
		Suspended:         ptr.Val(r.suspendedAt) > 0,
		SuspendedAt:       database.FromMicros(ptr.Val(r.suspendedAt)),
		RetentionSeconds:  ptr.Val(r.retention),
		StorageBytes:      ptr.Val(r.storage),
		MinSendPaceMillis: ptr.Val(r.pace),
		MaxNewChatsPerDay: ptr.Val(r.newChats),
		TranscribeMinutes: ptr.Val(r.transcribe),
	}
}
