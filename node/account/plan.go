package account

import (
	"time"

	"session-manager/node/codes"
)

// Plan holds what an operator has imposed on an account. The tenant can't change it. A zero field selects the node's default.
type Plan struct {
	Suspended   bool
	SuspendedAt time.Time // set by the store

	RetentionSeconds  int64
	StorageBytes      int64
	MinSendPaceMillis int64
	MaxNewChatsPerDay int64
	TranscribeMinutes int64 // per day
}

// ErrAccountSuspended means that the account's plan forbids a request.
var ErrAccountSuspended = codes.AccountSuspended.New("the account is suspended; contact your provider")

// CheckActive returns ErrAccountSuspended if the account is suspended.
func (p Plan) CheckActive() error {
	if p.Suspended {
		return ErrAccountSuspended
	}
	return nil
}

// Retention returns how long the account's events are kept on a node with the given retention. 0 means forever.
func (p Plan) Retention(ofNode time.Duration) time.Duration {
	return lowerLimit(ofNode, time.Duration(p.RetentionSeconds)*time.Second)
}

// MinSendInterval returns the minimum time between two messages that the settings and the plan require.
func (s Settings) MinSendInterval() time.Duration {
	return time.Duration(max(int64(s.SendPace), s.Plan.MinSendPaceMillis)) * time.Millisecond
}

// EffectiveRules returns the sending rules within the limits of the plan.
func (s Settings) EffectiveRules() SendingRules {
	rules := s.Rules
	rules.NewChatsPerDay = lowerLimit(rules.NewChatsPerDay, int(s.Plan.MaxNewChatsPerDay))
	return rules
}

// lowerLimit returns the stricter of two limits, of which 0 means no limit.
func lowerLimit[T int | time.Duration](a, b T) T {
	if a == 0 || b == 0 {
		return max(a, b)
	}
	return min(a, b)
}
