// Package sendrules declares which rules apply to each kind of request that reaches people, and why the others don't.
//
// The send pipeline asks a Kind before it applies a rule. TestEveryRouteHasSendingRules in package router fails if a route is missing
// here, and TestSendingRules in bench/endtoend checks every cell on real nodes.
package sendrules

import "slices"

// Rule is a protection or a record that requests are subject to. Its value is its name in the manual.
type Rule string

// The rules.
const (
	OptOuts     Rule = "Opt-outs"    // a person on the opt-out list gets nothing
	NewChats    Rule = "New chats"   // a stranger counts against new_chats_per_day
	Pace        Rule = "Pace"        // the request takes a turn under send_pace_ms
	Storage     Rule = "Storage"     // an account at its storage limit is rejected, unless it replies
	BotPause    Rule = "Bot pause"   // a request with unless_bot_paused is rejected in a paused chat, and beyond bot_turns_per_hour
	Suspension  Rule = "Suspension"  // a suspended account is rejected
	Idempotency Rule = "Idempotency" // a retry with the same key is replayed
	Metrics     Rule = "Metrics"     // the outcome is counted in sends_total
	Audit       Rule = "Audit"       // the request is recorded in the audit log
)

// Rules lists all rules.
var Rules = []Rule{OptOuts, NewChats, Pace, Storage, BotPause, Suspension, Idempotency, Metrics, Audit}

// Kind is a row of the table: requests to which the same rules apply.
type Kind struct {
	Name   string
	Routes []string // a route belongs to several kinds if its body decides
	Exempt []Exemption
}

// Exemption names rules that don't apply to a kind, with the reason.
type Exemption struct {
	Rules  []Rule
	Reason string
}

// Obeys reports whether a rule applies. Every rule does, unless the kind gives a reason against it.
func (k *Kind) Obeys(rule Rule) bool {
	return !slices.ContainsFunc(k.Exempt, func(e Exemption) bool { return slices.Contains(e.Rules, rule) })
}

// IsMessage reports whether requests of this kind go through the send pipeline, which counts them.
func (k *Kind) IsMessage() bool { return k.Obeys(Metrics) }
