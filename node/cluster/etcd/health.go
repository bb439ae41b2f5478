package etcd

import (
	"slices"
	"strings"
)

// Health is the part of a node's record that package health decides. Releases before 1.2 publish only Lacks and LacksSince.
type Health struct {
	Lacks      Lack  `json:"lacks,omitempty"`
	LacksSince int64 `json:"lacks_since,omitempty"` // Unix time in seconds; 0: it lacks nothing

	PublishesFindings bool      `json:"publishes_findings,omitempty"`
	Findings          []Finding `json:"findings,omitempty"`
	Unreached         []Port    `json:"unreached,omitempty"`
	IsJoining         bool      `json:"joining,omitempty"` // it rests until another node has reached it
}

// Fails reports whether a check has a finding.
func (h Health) Fails(check string) bool {
	return slices.ContainsFunc(h.Findings, func(f Finding) bool { return f.Check == check })
}

// Finding is a fault of a node. It has its own text and effect, so that nodes can show the findings of a later release.
type Finding struct {
	Check   string `json:"check"`
	Effect  string `json:"effect"`
	Since   int64  `json:"since"` // Unix time in seconds
	Message string `json:"message"`
}

// Port is a port of another process that a node can't reach.
type Port struct {
	Incarnation string `json:"incarnation"`
	Kind        string `json:"kind"`            // peer or gossip
	Since       int64  `json:"since"`           // Unix time in seconds
	Cause       string `json:"cause,omitempty"` // empty if connecting fails
}

// Lack names the failed checks for which a node hands its accounts over, such as "store and whatsapp".
type Lack string

// Common values of Lack.
const (
	LacksNothing  Lack = "nothing"
	LacksStore    Lack = "store"
	LacksWhatsApp Lack = "whatsapp"
)

const lackSeparator = " and "

// LackOf joins the names of checks.
func LackOf(checks []string) Lack {
	if len(checks) == 0 {
		return LacksNothing
	}
	return Lack(strings.Join(checks, lackSeparator))
}

// Checks returns the names of the checks.
func (l Lack) Checks() []string {
	if !l.Any() {
		return nil
	}
	return strings.Split(string(l), lackSeparator)
}

// Any reports whether the node is known to lack something.
func (l Lack) Any() bool { return l != "" && l != LacksNothing }

// Has reports whether a check is among the lacks.
func (l Lack) Has(check string) bool { return slices.Contains(l.Checks(), check) }

// OfWhatsApp reports whether the node is known to lack WhatsApp.
func (l Lack) OfWhatsApp() bool { return l.Has(string(LacksWhatsApp)) }
