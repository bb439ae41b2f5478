// Package suspension rejects the requests that a suspended account may not make. rules.go says which those are.
//
// Every node polls the list of suspended accounts, so a request for an active account costs no query. Messages don't depend on that list:
// the send pipeline and the outbox check the plan themselves, because only they can tell a retry from a new message.
package suspension

import (
	"context"
	"net/http"
	"slices"
	"sync/atomic"
	"time"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/lib/tick"
	"session-manager/node/ownership"
	"session-manager/router/call"
)

const (
	pollInterval = 500 * time.Millisecond
	// Delay is the time after which all nodes know of a suspension, unless the database is slow.
	Delay = pollInterval + 250*time.Millisecond
	// storeTimeout limits each query.
	storeTimeout = 2 * time.Second
)

// Store reads plans.
type Store interface {
	Plan(ctx context.Context, c ownership.Cliente) (account.Plan, error)
	// SuspendedAccounts returns the suspended accounts in ascending order.
	SuspendedAccounts(ctx context.Context) ([]ownership.Cliente, error)
}

// Guard applies suspensions on the node that receives a request.
type Guard struct {
	Store    func() Store // returns nil while this node is starting
	Next     func(*call.Request) call.Response
	OnChange func() // called after the list has changed

	suspended atomic.Pointer[[]ownership.Cliente] // sorted; nil until the first poll
}

// Run keeps the list up to date until ctx ends. The node must have started.
func (g *Guard) Run(ctx context.Context) {
	for {
		g.poll(ctx)
		select {
		case <-time.After(tick.Second().Within(pollInterval)):
		case <-ctx.Done():
			return
		}
	}
}

// poll reads the list. While the store is unavailable, the previous one stays valid.
func (g *Guard) poll(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, storeTimeout)
	defer cancel()

	all, err := g.Store().SuspendedAccounts(ctx)
	if err != nil {
		return
	}
	if before := g.suspended.Swap(&all); before == nil || !slices.Equal(*before, all) {
		g.OnChange()
	}
}

func (g *Guard) isListed(c ownership.Cliente) (found bool) {
	if all := g.suspended.Load(); all != nil {
		_, found = slices.BinarySearch(*all, c)
	}
	return found
}

// EndsStream reports whether the stream that a request has opened must end.
func (g *Guard) EndsStream(req *call.Request) bool {
	return g.isListed(req.Cliente) && verdictOf(req) == reject
}

// Serve passes a request to Next, unless a suspension forbids it.
func (g *Guard) Serve(ctx context.Context, req *call.Request) call.Response {
	if req.Cliente == 0 || g.suspended.Load() != nil && !g.isListed(req.Cliente) {
		return g.Next(req)
	}

	v := verdictOf(req)
	if v == allow && req.Action.Flags&call.Contract != 0 && g.isListed(req.Cliente) && g.confirm(ctx, req.Cliente) {
		return withCause(g.Next(req))
	}
	if v == allow || !g.confirm(ctx, req.Cliente) {
		return g.Next(req)
	}

	if v == replayOnly {
		// Another rejection would give advice that doesn't help, such as to start the account.
		if resp := g.Next(req); resp.Status < http.StatusBadRequest || resp.Status >= http.StatusInternalServerError {
			return resp
		}
	}
	return req.Reject(codes.AccountSuspended)
}

// withCause names the suspension in a response whose body the contract fixes, and which may say that the account can send.
func withCause(resp call.Response) call.Response {
	if resp.Reason != "" {
		resp.Reason += "; "
	}
	resp.Reason += codes.AccountSuspended.Name + ": " + codes.AccountSuspended.Text
	return resp
}

// confirm asks the store whether an account is suspended, so that one that was resumed works immediately.
func (g *Guard) confirm(ctx context.Context, c ownership.Cliente) bool {
	store := g.Store()
	if store == nil {
		return false // the request fails anyway
	}

	ctx, cancel := context.WithTimeout(ctx, storeTimeout)
	defer cancel()

	plan, err := store.Plan(ctx, c)
	if err != nil {
		return g.isListed(c)
	}
	if !plan.Suspended {
		g.poll(ctx) // otherwise the outdated list would end a new stream
	}
	return plan.Suspended
}
