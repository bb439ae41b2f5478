package health

import (
	"errors"
	"time"
)

// Check names something that a node needs. The names appear in etcd, /cluster and a metric.
type Check string

// The checks, with their evidence.
const (
	Store      Check = "store"      // the node's own write to the database
	WhatsApp   Check = "whatsapp"   // the node's own WebSocket upgrade
	Peers      Check = "peers"      // whom each node can't reach; Decide derives it
	Disk       Check = "disk"       // the node's own small write to its media directory
	Memory     Check = "memory"     // memory that can't be freed, against the limit of the cgroup or the machine
	GoMemLimit Check = "gomemlimit" // the same against GOMEMLIMIT
	Crashes    Check = "crashes"    // the number of processes in a row that didn't shut down; Decide derives it
	Files      Check = "files"      // the same write as for Disk, if tenants' files have taken the space
	Failing    Check = "failing"    // the results of the node's work; see package tally
	Overload   Check = "overload"   // the wait that new sends must expect
	Clock      Check = "clock"      // the node's clock against the database's
	Flags      Check = "flags"      // the policy flags of all nodes; Decide derives it
)

// ErrTolerable marks the failure of a check as mild: the node still takes accounts that no other node would.
var ErrTolerable = errors.New("it has room only for accounts that no other node can take")

// Effect is what a node does while a check fails.
type Effect string

// The effects.
const (
	Leave      Effect = "leave"        // hand the accounts over, if most other nodes are better off
	TakeNoMore Effect = "take_no_more" // keep the accounts, and accept no others
	Report     Effect = "report"       // only report the fault
	Notice     Effect = "notice"       // like Report, but it may be intended, so it fails no check and raises no alert
)

// rule is one row of the table of checks.
type rule struct {
	check    Check
	effect   Effect
	patience time.Duration // how long the check must fail before that counts; 0 if one result is conclusive
	// isMild means that accounts are better off on such a node than on none, so the effect applies only while another node can take them.
	isMild  bool
	problem string
	advice  string
}

// rules is the table of checks. The order of the first two rows is that of etcd.Member.Lacks in earlier releases.
var rules = []rule{
	{check: Store, effect: Leave, patience: lostAfter,
		problem: "unable to write to the database",
		advice:  "Check that the database is running and accepts writes, and the node's network, firewall and DNS"},
	{check: WhatsApp, effect: Leave, patience: lostAfter,
		problem: "no connection to WhatsApp", advice: "Check its network, firewall, DNS and --proxy"},
	{check: Peers, effect: Leave, patience: PeerProbeInterval, // by then all nodes have published their side
		problem: "no connection with other nodes",
		advice:  "Check the firewall, the MTU and any peer certificates, and that the flag names an address that all nodes can reach"},
	{check: Disk, effect: Leave, patience: lostAfter, isMild: true,
		problem: "unable to write to its disk", advice: "Free up space or repair the disk (--media-dir, or else --data)"},

	{check: Memory, effect: TakeNoMore,
		problem: "short of memory", advice: "Add memory or nodes"},
	{check: GoMemLimit, effect: TakeNoMore, isMild: true,
		problem: "close to GOMEMLIMIT", advice: "Raise GOMEMLIMIT or add nodes"},
	{check: Crashes, effect: TakeNoMore, isMild: true,
		problem: "unstable", advice: "Look for the cause in its log and the kernel's; a regular restart resets the count"},

	{check: Files, effect: Report, patience: lostAfter,
		problem: "no disk space for more files", advice: "Enlarge the disk, or lower --media-space and --media-cache"},
	{check: Failing, effect: Report,
		problem: "work is failing", advice: "Look for that error in its log. If only this node has it, drain the node until it is repaired"},
	{check: Overload, effect: Report,
		problem: "overloaded", advice: "If this lasts, add CPUs or nodes; check the database's load too"},
	{check: Clock, effect: Report,
		problem: "wrong clock", advice: "Check time synchronization on its machine and the database's"},
	{check: Flags, effect: Notice,
		problem: "different flags than other nodes", advice: "Give all nodes the same values"},
}

// isMild reports whether a check is mild. A check of a later release isn't.
func isMild(check string) bool {
	for _, r := range rules {
		if string(r.check) == check {
			return r.isMild
		}
	}
	return false
}

// Checks returns all checks.
func Checks() (checks []Check) {
	for _, r := range rules {
		checks = append(checks, r.check)
	}
	return checks
}
