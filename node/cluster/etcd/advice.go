package etcd

import (
	"errors"
	"fmt"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"session-manager/node/ownership"
)

// advice maps errors of the etcd server to their remedies. An immediate retry doesn't fix them, so they are reported to
// the caller.
var advice = []struct {
	err  error
	text string
}{
	{rpctypes.ErrNoSpace, "etcd is out of space: compact it (etcdctl compact), defragment each member (etcdctl defrag) or raise " +
		"--quota-backend-bytes, then run etcdctl alarm disarm"},
	{rpctypes.ErrPermissionDenied, "the etcd user lacks permission: grant its role readwrite under --etcd-prefix (etcdctl role " +
		"grant-permission --prefix=true)"},
	{rpctypes.ErrAuthFailed, "etcd rejected the login: check --etcd-user and --etcd-password-file, which is read again on every attempt"},
	{rpctypes.ErrUserEmpty, "etcd requires authentication: set --etcd-user and --etcd-password-file, or a client certificate"},
	{rpctypes.ErrUserNotFound, "the etcd user does not exist: check --etcd-user"},
	{rpctypes.ErrInvalidAuthToken, "etcd rejected the auth token: check that all members have the same --auth-token"},
	{rpctypes.ErrAuthOldRevision, "etcd's users have just changed: the node retries automatically"},
	{rpctypes.ErrTooManyRequests, "etcd is overloaded: check the load and disks of its members"},
	{rpctypes.ErrNoLeader, "etcd has no leader: check that a majority of its members are running and can reach each other"},
	{rpctypes.ErrCorrupt, "etcd's members have inconsistent data: replace the member that etcdctl alarm list reports"},
}

// RejectedError means that etcd responded with an error that has a known remedy. The request may still have been
// applied; see call.outcome.
type RejectedError struct {
	err, serverErr error
	Advice         string // the remedy
}

func (r *RejectedError) Error() string { return fmt.Sprintf("%s (%v)", r.Advice, r.serverErr) }

// Unwrap returns etcd's error, wrapped in ErrUnreachable if the request was not sent.
func (r *RejectedError) Unwrap() error { return r.err }

// Is makes every RejectedError match ownership.ErrRefused.
func (r *RejectedError) Is(target error) bool { return target == ownership.ErrRefused }

// withAdvice wraps err in a RejectedError if it is an etcd server error with a known remedy.
func withAdvice(err error) error {
	serverErr, ok := asServerError(err)
	if !ok {
		return err
	}
	for _, a := range advice {
		if errors.Is(serverErr, a.err) {
			return &RejectedError{err, err, a.text}
		}
	}
	return err
}

// asServerError returns the etcd server error in err, whether or not the client has translated it from gRPC.
func asServerError(err error) (serverErr rpctypes.EtcdError, ok bool) {
	return serverErr, errors.As(err, &serverErr) || errors.As(rpctypes.Error(err), &serverErr)
}
