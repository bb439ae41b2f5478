package liveness

import (
	"context"
	"slices"
	"time"

	"session-manager/node/cluster/etcd"
	"session-manager/node/cluster/health"
)

const (
	// whatsAppTimeout limits a probe. Like a login, it may take 10 s to connect and 10 s for the response. Together with
	// minProbePause, it is less than the 30 s that a node without WhatsApp gives the others to fail their probes too.
	whatsAppTimeout = 20 * time.Second

	// WhatsApp sees every probe, so they are frequent only for settleTime after something has changed. By then, a node has left or stayed.
	minProbePause = 5 * time.Second
	maxProbePause = time.Minute
	settleTime    = 45 * time.Second
)

// WhatsApp is this node's way to WhatsApp.
type WhatsApp interface {
	// Probe opens a new connection.
	Probe(ctx context.Context, timeout time.Duration) error
	// Reachable returns the error of the latest attempt to connect, whether a session or Probe has made it.
	Reachable() error
}

// SuspectNetwork reports that some work has failed in a way that this node's DNS or network could explain. That only starts a probe, so
// tenants may cause it.
func (l *Leaser) SuspectNetwork() { l.isSuspect.Store(true) }

// WatchWhatsApp records whether this node can reach WhatsApp, until ctx ends. A healthy cluster probes only at its start. Otherwise:
//
//	a session's result differs from the last probe's  immediately
//	this node or another lacks WhatsApp               every 5 s, and once a minute when that has settled
//	SuspectNetwork, while the probes pass             after a pause that doubles from 5 s to a minute
func (l *Leaser) WatchWhatsApp(ctx context.Context, whatsApp WhatsApp) {
	var schedule probeSchedule
	for ctx.Err() == nil {
		start := time.Now()
		next := time.After(l.Schedule.Within(minProbePause))

		if schedule.isDue(start, l.lackingWhatsApp(), whatsApp.Reachable() != nil, l.isSuspect.Load()) {
			l.isSuspect.Store(false)
			err := whatsApp.Probe(ctx, whatsAppTimeout)
			if ctx.Err() != nil {
				return
			}

			schedule.record(start, err != nil)
			l.RecordCheck(health.WhatsApp, start, err)
		}

		select {
		case <-ctx.Done():
		case <-next:
		}
	}
}

// lackingWhatsApp returns the names of the nodes that lack WhatsApp, including this one.
func (l *Leaser) lackingWhatsApp() (names []string) {
	for _, m := range append(l.others(), etcd.Member{Name: l.Record.Name, Health: l.Verdict().Health}) {
		if m.Lacks.OfWhatsApp() {
			names = append(names, m.Name)
		}
	}
	return names
}

// probeSchedule decides when WatchWhatsApp probes.
type probeSchedule struct {
	probedAt  time.Time
	hasFailed bool          // the last probe
	pause     time.Duration // before a suspicion starts another probe

	lacking   []string
	changedAt time.Time // when hasFailed or lacking last changed
}

func (s *probeSchedule) isDue(now time.Time, lacking []string, connectFails, isSuspect bool) bool {
	if !slices.Equal(lacking, s.lacking) {
		s.lacking = lacking
		s.changedAt = now
	}

	switch {
	case s.probedAt.IsZero(), connectFails != s.hasFailed:
		return true
	case s.hasFailed, len(lacking) > 0:
		return now.Sub(s.changedAt) < settleTime || now.Sub(s.probedAt) >= maxProbePause
	}
	return isSuspect && now.Sub(s.probedAt) >= s.pause
}

func (s *probeSchedule) record(start time.Time, hasFailed bool) {
	s.pause = min(2*s.pause, maxProbePause)
	if start.Sub(s.probedAt) > 2*maxProbePause {
		s.pause = minProbePause
	}
	if hasFailed != s.hasFailed {
		s.changedAt = start
	}

	s.probedAt = start
	s.hasFailed = hasFailed
}
