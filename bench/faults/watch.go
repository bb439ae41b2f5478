package faults

import (
	"context"
	"time"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/workload"
	"session-manager/node/ownership"
)

// timeline tells when each account was connected, by the emulator's clock.
type timeline struct{ *workload.Watcher }

// firstLogin returns the account's first login after the given time, if there has been one.
func (t timeline) firstLogin(c ownership.Cliente, after time.Time) (at time.Time, ok bool) {
	for _, e := range t.Sockets(cluster.NumberOf(c)) {
		if e.Login && e.At.After(after) {
			return e.At, true
		}
	}
	return time.Time{}, false
}

// loginAfter waits for the account's first login after the given time.
func (t timeline) loginAfter(ctx context.Context, c ownership.Cliente, after time.Time) (at time.Time, err error) {
	err = t.Await(ctx, func() (ok bool) {
		at, ok = t.firstLogin(c, after)
		return ok
	})
	return at, err
}

// moved returns the delay between from and the first login, for each of the accounts that logged in between from and to.
func (t timeline) moved(accounts []ownership.Cliente, from, to time.Time) (delays []time.Duration) {
	for _, c := range accounts {
		if at, ok := t.firstLogin(c, from); ok && at.Before(to) {
			delays = append(delays, at.Sub(from))
		}
	}
	return delays
}

// gaps returns the durations for which the accounts had no socket. It counts the gaps that began after from, and cuts them off at to.
func (t timeline) gaps(accounts []ownership.Cliente, from, to time.Time) (gaps []time.Duration) {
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

// away returns the spans in which an account had no socket. A span that is still open ends now.
func (t timeline) away(c ownership.Cliente) []span {
	return offlineSpans(t.Sockets(cluster.NumberOf(c)))
}

func offlineSpans(events []workload.SocketEvent) (spans []span) {
	open := 0
	var since time.Time // of the absence, while open is 0
	for _, m := range events {
		switch {
		case m.Login:
			if open++; open == 1 {
				spans = append(spans, span{since, m.At})
			}
		case open > 0:
			if open--; open == 0 {
				since = m.At
			}
		}
	}
	if open == 0 {
		spans = append(spans, span{since, time.Now()})
	}
	return spans
}
