// Package api answers callers' requests at the owner of their account: which answer a session in which state gives. It knows nothing of
// HTTP and of other nodes. What callers of the first release get is fixed to the byte (router/testdata/contract.txt).
//
// Each file has one kind of request. A handler returns call.NotStarted where it has done nothing, and the next owner may be asked.
package api

import (
	"context"
	"strings"
	"time"

	"session-manager/node/account"
	"session-manager/router/call"
)

// Handler answers for the sessions of this node.
type Handler struct {
	Node             string
	MaxReconnections int           // as callers are told
	ReadyWait        time.Duration // how long a send waits for a session that is on its way
	QRWait           time.Duration // how long POST .../qr waits for a first code
	pictures         pictures
}

// Owner answers a request with the account's session.
type Owner = func(ctx context.Context, q *call.Call, s account.Session) call.Answer

// Show returns what answers with the state of a session. show gets it by value: a pointer would move it to the heap for each request.
func Show(show func(q *call.Call, now account.Snapshot) call.Answer) Owner {
	return func(ctx context.Context, q *call.Call, s account.Session) call.Answer {
		now := s.Snapshot()
		if useOf(&now) != telling {
			var why string
			if now, why = await(ctx, s, telling); why != "" {
				return call.NotStarted(why)
			}
		}
		a := show(q, now)
		a.Reason = reasonOf(&now)
		noteFetch(ctx, s, &now)
		return a
	}
}

// noteFetch counts that a caller was shown a QR code. An account is listed once that has happened twice: its number may be a typing error.
func noteFetch(ctx context.Context, s account.Session, now *account.Snapshot) {
	if now.State == account.QRRequired && now.QR != "" && now.Fetches < account.FewFetches {
		_ = s.Do(ctx, &account.CodeFetched{}) // it has no errors
	}
}

// ShowQR is Show for a caller who wants a QR code. It begins a pairing where one is needed, and waits a moment for its first code.
func ShowQR(show func(q *call.Call, now account.Snapshot) call.Answer) Owner {
	return func(ctx context.Context, q *call.Call, s account.Session) call.Answer {
		renewQR(ctx, s)
		now, why := readable(ctx, s)
		if why != "" {
			return call.NotStarted(why)
		}
		reason := reasonOf(&now)
		now = firstQR(ctx, s)
		a := show(q, now)
		a.Reason = reason
		noteFetch(ctx, s, &now)
		return a
	}
}

// renewQR begins a pairing for a caller who is told that a QR code is needed. An error is in the state, too.
func renewQR(ctx context.Context, s account.Session) {
	if before := s.Snapshot().State; stateTable[before].needsQR && before != account.QRRequired {
		_ = s.Do(ctx, &account.RenewQR{})
	}
}

// reasonOf returns why an account is not READY, "" where it is, as a header can hold it: the contract fixes the bodies to the byte.
func reasonOf(now *account.Snapshot) string {
	why := whyNot(now)
	if why.Code == "" {
		return ""
	}
	return printable(why.Code + ": " + account.Discreet(why.Message))
}

// printable returns a text as a header can hold it.
func printable(text string) string {
	text = strings.Map(func(r rune) rune {
		if r < ' ' || r > '~' {
			return ' '
		}
		return r
	}, text)
	return text[:min(len(text), 300)]
}

// awaitState returns the first snapshot that is as it should be, or the last one when the time is over.
func awaitState(ctx context.Context, s account.Session, most time.Duration, isFine func(*account.Snapshot) bool) account.Snapshot {
	timer := time.NewTimer(most)
	defer timer.Stop()
	for {
		changed := s.Changed()
		now := s.Snapshot()
		if isFine(&now) {
			return now
		}
		select {
		case <-changed:
		case <-timer.C:
			return now
		case <-ctx.Done():
			return now
		}
	}
}
