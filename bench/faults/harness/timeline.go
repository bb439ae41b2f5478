package harness

import (
	"context"
	"time"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/workload"
	"session-manager/node/ownership"
)

// Timeline reports when each account was connected, by the emulator's clock.
type Timeline struct{ *workload.Watcher }

// FirstLogin returns the account's first login after the given time, if there has been one.
func (t Timeline) FirstLogin(c ownership.Cliente, after time.Time) (at time.Time, ok bool) {
	for _, e := range t.Sockets(cluster.NumberOf(c)) {
		if e.Login && e.At.After(after) {
			return e.At, true
		}
	}
	return time.Time{}, false
}

// AwaitLogin waits for the account's first login after the given time.
func (t Timeline) AwaitLogin(ctx context.Context, c ownership.Cliente, after time.Time) (at time.Time, err error) {
	err = t.Await(ctx, func() (ok bool) {
		at, ok = t.FirstLogin(c, after)
		return ok
	})
	return at, err
}

// Moved returns the delay between from and the first login, for each of the accounts that logged in between from and to.
func (t Timeline) Moved(accounts []ownership.Cliente, from, to time.Time) (delays []time.Duration) {
	for _, c := range accounts {
		if at, ok := t.FirstLogin(c, from); ok && at.Before(to) {
			delays = append(delays, at.Sub(from))
		}
	}
	return delays
}

// Gaps returns the durations for which the accounts had no socket. It counts the gaps that began after from, and cuts them off at to.
func (t Timeline) Gaps(accounts []ownership.Cliente, from, to time.Time) (gaps []time.Duration) {
	for _, c := range accounts {
		gaps = append(gaps, gapsOf(t.Sockets(cluster.NumberOf(c)), from, to)...)
	}
	return gaps
}

func gapsOf(events []workload.SocketEvent, from, to time.Time) (gaps []time.Duration) {
	open := 0
	var since time.Time
	for _, m := range events {
		if m.At.After(to) {
			break
		}
		switch {
		case m.Login:
			if open++; open == 1 && since.After(from) {
				gaps = append(gaps, m.At.Sub(since))
			}
		case open > 0:
			if open--; open == 0 {
				since = m.At
			}
		}
	}
	if open == 0 && since.After(from) {
		gaps = append(gaps, to.Sub(since))
	}
	return gaps
}

// Offline returns the spans in which an account had no socket. A span that is still open ends now.
func (t Timeline) Offline(c ownership.Cliente) []Span {
	return offlineSpans(t.Sockets(cluster.NumberOf(c)))
}

func offlineSpans(events []workload.SocketEvent) (spans []Span) {
	open := 0
	var since time.Time // when the last socket closed; valid while open is 0
	for _, m := range events {
		switch {
		case m.Login:
			if open++; open == 1 {
				spans = append(spans, Span{since, m.At})
			}
		case open > 0:
			if open--; open == 0 {
				since = m.At
			}
		}
	}
	if open == 0 {
		spans = append(spans, Span{since, time.Now()})
	}
	return spans
}
