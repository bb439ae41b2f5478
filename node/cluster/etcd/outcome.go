package etcd

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/stats"

	"session-manager/node/ownership"
)

// call tracks whether one request to etcd has been sent.
type call struct {
	sent atomic.Bool // a stream for the request was opened on a connection
}

type callKey struct{}

// begin starts a call with a timeout of RenewTimeout.
func (c *Client) begin(ctx context.Context) (context.Context, *call, context.CancelFunc) {
	return c.beginWithin(ctx, c.timing.RenewTimeout)
}

func (c *Client) beginWithin(ctx context.Context, timeout time.Duration) (context.Context, *call, context.CancelFunc) {
	k := &call{}
	k.sent.Store(c.remote == nil)
	ctx, cancel := context.WithTimeout(context.WithValue(ctx, callKey{}, k), timeout)
	return ctx, k, cancel
}

// failed translates the error of a read or another request that is safe to repeat.
func (c *call) failed(err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, rpctypes.ErrLeaseNotFound):
		return ErrLeaseGone
	case !c.sent.Load():
		// A server error at this point comes from the preceding login, so etcd is reachable and the advice is more
		// useful.
		unsent := fmt.Errorf("%w: %w", ErrUnreachable, err)
		var rejected *RejectedError
		if errors.As(withAdvice(err), &rejected) {
			return &RejectedError{err: unsent, serverErr: err, Advice: rejected.Advice}
		}
		return unsent
	}
	return withAdvice(err)
}

// outcome translates the error of a write. It returns ownership.ErrUnknownOutcome unless the write was definitely not
// applied, which is known in only two cases:
//
//   - The request was never sent. The client waits for a connection, so this looks like any other timeout, and only
//     trace distinguishes it from a lost response.
//   - etcd rejected the request with a code that it returns before applying anything; see rejectedBeforeApply.
//
// A timeout, a lost connection, "leader changed", "request timed out" and "server stopped" can all follow a proposal
// that the members still commit. "database space exceeded" is also the response to the write that crossed the quota,
// which is applied. Treating a rejection as unknown costs one read, whereas the reverse would lose track of a key.
func (c *call) outcome(err error) error {
	err = c.failed(err)
	if err == nil || errors.Is(err, ErrLeaseGone) || errors.Is(err, ErrUnreachable) || rejectedBeforeApply(err) {
		return err
	}
	return fmt.Errorf("%w: %w", ownership.ErrUnknownOutcome, err)
}

// rejectedBeforeApply reports whether etcd rejected the request before applying it. Only errors with etcd's own text
// (rpctypes.EtcdError) count, because a proxy may return the same codes. The server checks the lease, the revision,
// limits and permissions before the first write of a transaction.
func rejectedBeforeApply(err error) bool {
	var etcd rpctypes.EtcdError
	if !errors.As(err, &etcd) {
		return false
	}
	switch etcd.Code() {
	case codes.InvalidArgument, // malformed, too large, unknown user, old auth revision
		codes.NotFound,           // unknown lease
		codes.FailedPrecondition, // not capable, wrong cluster ID
		codes.OutOfRange,         // a compacted or future revision
		codes.PermissionDenied, codes.Unauthenticated:
		return true
	}
	return false
}

// trace is a gRPC stats handler that marks a call as sent. gRPC reports a request's header before it writes the
// message, so an unmarked call hasn't left this process.
type trace struct{}

// authenticate is the method that the client calls to get a token. It runs under the context of the call that needs the
// token, but must not mark that call as sent.
const authenticate = "/etcdserverpb.Auth/Authenticate"

func (trace) TagRPC(ctx context.Context, info *stats.RPCTagInfo) context.Context {
	if info.FullMethodName == authenticate {
		return context.WithValue(ctx, callKey{}, (*call)(nil))
	}
	return ctx
}

func (trace) HandleRPC(ctx context.Context, s stats.RPCStats) {
	if _, ok := s.(*stats.OutHeader); !ok {
		return
	}
	if k, _ := ctx.Value(callKey{}).(*call); k != nil {
		k.sent.Store(true)
	}
}

func (trace) TagConn(ctx context.Context, _ *stats.ConnTagInfo) context.Context { return ctx }
func (trace) HandleConn(context.Context, stats.ConnStats)                       {}
