package health

import (
	"errors"
	"slices"
	"time"

	"session-manager/node/cluster/etcd"
)

// fault is a check that counts as failed.
type fault struct {
	rule
	since time.Time
	cause string
	until time.Time // when the fault ends if the check keeps passing; zero while it fails
}

// fault returns the current fault, which ends when the check has passed for recovery.
func (e *evidence) fault(r rule, recovery time.Duration) fault {
	f := fault{rule: r, since: e.since, cause: e.cause}
	f.isMild = f.isMild || errors.Is(e.err, ErrTolerable)
	if e.failures == 0 {
		f.cause = "" // it no longer holds
		f.until = e.passingSince.Add(recovery)
	}
	return f
}

func (f fault) withoutCause() fault {
	f.cause = ""
	return f
}

// finding describes the fault for operators. applies means that it has its effect now.
func (f fault) finding(applies bool) etcd.Finding {
	message := f.problem + " since " + formatTime(f.since)
	if f.cause != "" {
		message += " (" + f.cause + ")"
	}

	switch {
	case !f.until.IsZero() && !applies:
		message += ". The check passes again, but has failed repeatedly. " + f.advice
	case !f.until.IsZero():
		message += ". The check passes again; if that lasts, the node accepts accounts at " + formatTime(f.until)
	case f.effect == Leave && applies:
		message += ". Other nodes run its accounts until it has recovered. " + f.advice
	case f.effect == Leave:
		message += ". Its accounts stay on it unless most other nodes are healthy and can take them. " + f.advice
	case applies:
		message += ". It takes no more accounts. " + f.advice
	default:
		message += ". " + f.advice
	}

	return etcd.Finding{Check: string(f.check), Effect: string(f.effect), Since: f.since.Unix(), Message: message}
}

func formatTime(t time.Time) string { return t.UTC().Format(time.DateTime) + " UTC" }

// FindingsOf returns the findings of one of the members. Releases before 1.2 publish none, so theirs are derived from what they lack and
// from whom the others can't reach.
func FindingsOf(m etcd.Member, members []etcd.Member) (findings []etcd.Finding) {
	if m.PublishesFindings {
		return m.Findings
	}

	broken := blame(members)[m.Name]
	for _, r := range rules {
		switch {
		case slices.Contains(m.Lacks.Checks(), string(r.check)):
			findings = append(findings, fault{rule: r, since: time.Unix(m.LacksSince, 0)}.finding(m.State == etcd.StateCutOff))
		case r.check == Peers && len(broken) > 0:
			r.effect = Report // such a node doesn't yield
			findings = append(findings, fault{rule: r, since: time.Unix(broken[0].port.Since, 0), cause: describeLinks(broken)}.finding(false))
		}
	}
	return findings
}
