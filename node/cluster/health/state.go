package health

import (
	"slices"
	"time"

	"session-manager/node/cluster/etcd"
)

// Config holds what doesn't change while a process runs.
type Config struct {
	Crashes    int     // earlier processes in a row that didn't shut down; see CountCrash
	ReportOnly []Check // checks whose effect is Report on this node
}

// Facts is what a node knows about its cluster at one moment.
type Facts struct {
	Self   etcd.Member // with the last verdict; Lease is 0 until the record is first published
	Others []etcd.Member
	Gossip []string // the names of the nodes that are alive in gossip

	WasContacted bool // another node has connected to this process's peer port
	IsVouchedFor bool // etcd has renewed the lease lately, so Others is current and accounts can move
}

// Verdict is what a node should do and publish.
type Verdict struct {
	etcd.Health

	IsCutOff  bool     // the accounts should run elsewhere
	Targets   []string // the nodes that can take them
	IsResting bool     // the node accepts no accounts, because it crashed or hasn't been reached
	IsFull    bool     // the node has no memory for more accounts
	IsUnready bool     // requests that enter at this node would fail, so load balancers should avoid it

	Summary string // what the node lacks, without addresses or errors; "" if it lacks nothing
}

// State holds one process's evidence. It isn't safe for concurrent use.
type State struct {
	cfg      Config
	started  time.Time
	evidence map[Check]*evidence
	links    map[link]*evidence

	joiningSince time.Time // when the other nodes could first see this one
	aloneSince   time.Time // since when this node has been worse off than the others; zero if it isn't
	isCutOff     bool
}

// NewState returns the state of a process that starts at now.
func NewState(c Config, now time.Time) *State {
	s := &State{cfg: c, started: now, evidence: make(map[Check]*evidence), links: make(map[link]*evidence)}
	for _, r := range rules {
		s.evidence[r.check] = new(evidence)
	}
	return s
}

// Record records the result of a check that ran from start to now. Operators see the error's text.
func (s *State) Record(check Check, start, now time.Time, err error) {
	s.evidence[check].record(start, now, err)
}

// Decide returns the verdict at now. It must be called about once a second.
func (s *State) Decide(now time.Time, f Facts) Verdict {
	f.Self.Unreached = s.unreached(now, f)
	f.Self.IsJoining = s.isJoining(now, f)
	s.Record(Peers, now, now, s.checkPeers(now, f))
	s.Record(Crashes, now, now, checkCrashes(s.cfg.Crashes, s.started, now))
	s.Record(Flags, now, now, checkFlags(f.Self, f.Others))

	faults := s.faults(now, f.Others)
	v := Verdict{Health: etcd.Health{PublishesFindings: true, Unreached: f.Self.Unreached, IsJoining: f.Self.IsJoining}}
	v.Lacks, v.LacksSince = lacksOf(faults)
	v.Targets = s.decideCutOff(now, faults, f)
	v.IsCutOff = s.isCutOff
	v.IsResting = v.IsJoining

	for _, fault := range faults {
		applies := v.applies(fault, f.Others)
		if applies {
			v.apply(fault)
		}

		v.Findings = append(v.Findings, fault.finding(applies))
		if fault.effect == Leave && v.Summary == "" {
			v.Summary = fault.withoutCause().finding(applies).Message
		}
	}
	return v
}

// faults returns the checks that count as failed, in the order of the table.
func (s *State) faults(now time.Time, others []etcd.Member) (faults []fault) {
	for _, r := range rules {
		e := s.evidence[r.check]
		if slices.Contains(s.cfg.ReportOnly, r.check) {
			r.effect = Report
		}

		// Three probes that hang would take longer than cutOffAfter, so one is enough to tell another node that it isn't alone.
		if r.check == WhatsApp && slices.ContainsFunc(others, mayLeaveOverWhatsApp) {
			r.patience = 0
		}

		var recovery time.Duration
		switch {
		case r.effect == Leave && s.isCutOff:
			recovery = e.stableFor
		case r.effect == Leave && e.isFlapping && r.check != Peers: // each link has its own recovery
			recovery = flapRecovery
		}

		if e.evaluate(now, r.patience, recovery); e.isFaulty {
			faults = append(faults, e.fault(r, recovery))
		}
	}
	return faults
}

func mayLeaveOverWhatsApp(m etcd.Member) bool {
	return m.Lacks.OfWhatsApp() && m.State != etcd.StateCutOff
}

// applies reports whether a fault has its effect now.
func (v *Verdict) applies(f fault, others []etcd.Member) bool {
	switch f.effect {
	case Leave:
		return v.IsCutOff || v.IsJoining
	case TakeNoMore:
		return !f.isMild || slices.ContainsFunc(others, isPreferable)
	}
	return false
}

func (v *Verdict) apply(f fault) {
	switch f.check {
	case Memory, GoMemLimit:
		v.IsFull = true
	case Crashes:
		v.IsResting = true
	case Disk: // a file passes through the disk of the node that gets the request
		v.IsUnready = true
	case Peers: // a node that only can't be reached still forwards requests
		v.IsUnready = v.IsUnready || len(v.Unreached) > 0
	}
}

// isPreferable reports whether a node takes accounts, and not just for lack of a better one. Two impaired nodes would otherwise keep
// making way for each other.
func isPreferable(m etcd.Member) bool {
	isReluctant := slices.ContainsFunc(m.Findings, func(f etcd.Finding) bool { return Effect(f.Effect) == TakeNoMore })
	return m.State == etcd.StateReady && !m.Lacks.Any() && !isReluctant
}
