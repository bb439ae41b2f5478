package server

import (
	"encoding/json"
	"errors"
	"strconv"

	"session-manager/bench/emulator/fault"
)

// WhatsApp limits new chats with a lock (the reachout fault with a duration) and with a quota per cycle (the quota
// fault). Clients request both with GraphQL queries in the w:mex namespace, which are identified by number.

// Query IDs. The quota has two, for different client versions.
const (
	QueryLock       = "23983697327930364"
	QueryQuota      = "27910975521856601"
	QueryQuotaOlder = "24503548349331633"
)

var limitQueries = map[string]mexHandler{
	QueryLock:       (*Server).mexLock,
	QueryQuota:      mexQuota("INDIVIDUAL_NEW_CHAT_THREAD"),
	QueryQuotaOlder: mexQuota("INDIVIDUAL_NEW_CHAT_MSG"),
}

// nackQuota is the ack error for a new chat that exceeds the quota.
const nackQuota = 475

// quotaLocked counts a message that starts a chat against the quota fault. It returns the error code for the ack, or 0.
func (s *Server) quotaLocked(m *envelope) int {
	quota := s.faults.Find(fault.Quota, m.sender.Number)
	if _, known := m.sender.contacts[m.target]; quota == nil || known || m.target == nil || m.target == m.sender || m.resend() {
		return 0
	}
	if quota.StartChat(m.sender.Number) {
		return 0
	}
	if quota.Code != 0 {
		return int(quota.Code)
	}
	return nackQuota
}

func (s *Server) mexLock(d *device, _ json.RawMessage) (map[string]any, *iqError) {
	return map[string]any{"xwa2_fetch_account_reachout_timelock": lockInfo(s.faults.Find(fault.Reachout, d.account.Number))}, nil
}

// mexQuota returns the handler of a quota query that requires the given input.type.
func mexQuota(inputType string) mexHandler {
	return func(s *Server, d *device, variables json.RawMessage) (map[string]any, *iqError) {
		var in struct{ Input struct{ Type string } }
		if json.Unmarshal(variables, &in) != nil || in.Input.Type != inputType {
			return nil, badRequest(errors.New("input.type"))
		}
		number := d.account.Number
		return map[string]any{"xwa2_message_capping_info": quotaInfo(s.faults.Find(fault.Quota, number), number)}, nil
	}
}

// lockInfo describes the lock on new chats. lock may be nil.
func lockInfo(lock *fault.Active) map[string]any {
	if lock == nil || lock.End().IsZero() {
		return map[string]any{"is_active": false, "time_enforcement_ends": "0"}
	}
	return map[string]any{"is_active": true, "time_enforcement_ends": endTimestamp(lock), "enforcement_type": "RESTRICT_ALL_COMPANIONS"}
}

// quotaInfo describes a number's quota of new chats. quota may be nil.
func quotaInfo(quota *fault.Active, number string) map[string]any {
	if quota == nil {
		return map[string]any{"total_quota": -1, "used_quota": 0, "capping_status": "NONE"}
	}
	used := quota.StartedChats(number)
	info := map[string]any{"total_quota": quota.Chats, "used_quota": used, "capping_status": "NONE"}
	if used >= quota.Chats {
		info["capping_status"] = "CAPPED"
	}
	if !quota.End().IsZero() {
		info["cycle_end_timestamp"] = endTimestamp(quota)
	}
	return info
}

// endTimestamp returns a fault's end in Unix seconds, rounded up. WhatsApp sends such times as strings.
func endTimestamp(a *fault.Active) string { return strconv.FormatInt(a.End().Unix()+1, 10) }
