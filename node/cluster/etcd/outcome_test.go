package etcd

import (
	"context"
	"errors"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

func TestOutcomeOfErrors(t *testing.T) {
	for _, test := range []struct {
		err     error
		unknown bool
	}{
		{rpctypes.ErrPermissionDenied, false},
		{rpctypes.ErrInvalidAuthToken, false},
		{rpctypes.ErrAuthOldRevision, false},
		{rpctypes.ErrUserEmpty, false},
		{rpctypes.ErrRequestTooLarge, false},
		{rpctypes.ErrDuplicateKey, false},
		{rpctypes.ErrCompacted, false},
		{rpctypes.ErrNotCapable, false},
		{rpctypes.ErrLeaseNotFound, false},
		{rpctypes.ErrNoSpace, true}, // the write that crosses the quota is applied, and gets this error
		{rpctypes.ErrTimeout, true},
		{rpctypes.ErrTimeoutDueToLeaderFail, true},
		{rpctypes.ErrTimeoutDueToConnectionLost, true},
		{rpctypes.ErrLeaderChanged, true},
		{rpctypes.ErrStopped, true},
		{rpctypes.ErrCorrupt, true},
		{context.DeadlineExceeded, true},
		{context.Canceled, true},
		{status.Error(codes.Unavailable, "connection reset by peer"), true},
		{status.Error(codes.Internal, "stream terminated"), true},
		{status.Error(codes.ResourceExhausted, "received message larger than max"), true},
		{status.Error(codes.PermissionDenied, "a proxy's 403"), true}, // not an error of etcd itself
		{errors.New("something new"), true},
	} {
		sent := &call{}
		sent.sent.Store(true)
		if err := sent.outcome(test.err); errors.Is(err, ownership.ErrUnknownOutcome) != test.unknown {
			t.Errorf("%v, sent: got %v, want unknown %v", test.err, err, test.unknown)
		}
		if err := (&call{}).outcome(test.err); errors.Is(err, ownership.ErrUnknownOutcome) {
			t.Errorf("%v, never sent: got %v", test.err, err)
		}
	}
	if err := (&call{}).outcome(nil); err != nil {
		t.Error(err)
	}
}

// A write whose response is lost has an unknown outcome, and reading back shows that it was applied.
func TestLostReplies(t *testing.T) {
	t.Parallel()
	e := embedded(t)
	relay := newRelay(t, e.Endpoint())
	c := patientClient(t, relay.address())
	direct := patientClient(t, e.Endpoint())
	ctx := testContext(t)
	lease := grant(t, direct)

	revision := func() int64 {
		_, current, err := direct.Cluster(ctx)
		if err != nil {
			t.Fatal(err)
		}
		return current
	}

	// loseReply runs a write whose response never arrives, and gives up on it when etcd has applied it.
	loseReply := func(what string, write func(context.Context) error) {
		relay.heal(e.Endpoint())
		testwait.Eventually(t, "a request to succeed", func() bool { return c.Ping(ctx) == nil })
		relay.loseReplies()

		before := revision()
		waiting, giveUp := context.WithCancel(ctx)
		defer giveUp()
		result := make(chan error, 1)
		go func() { result <- write(waiting) }()

		testwait.Eventually(t, "etcd to apply "+what, func() bool { return revision() > before })
		giveUp()
		wantErr(t, what, <-result, ownership.ErrUnknownOutcome)
	}

	loseReply("create", func(ctx context.Context) error {
		_, err := c.CreateOwner(ctx, 5, lease, me)
		return err
	})
	created, ok, err := direct.Owner(ctx, 5)
	if err != nil || !ok || created.Process != me || created.Lease != lease {
		t.Fatalf("the key doesn't exist: %+v, %v, %v", created, ok, err)
	}
	if revision, err := direct.CreateOwner(ctx, 5, lease, me); err != nil || revision != created.Revision {
		t.Errorf("retried create: %d, %v; want %d", revision, err, created.Revision)
	}

	loseReply("delete", func(ctx context.Context) error { return c.DeleteOwner(ctx, 5, created.Revision) })
	// Another node creates the key meanwhile. The retried delete must not remove it.
	other, err := direct.CreateOwner(ctx, 5, grant(t, direct), ownership.Process{Node: "n2", Incarnation: "i2"})
	if err != nil {
		t.Fatal(err)
	}
	if err := direct.DeleteOwner(ctx, 5, created.Revision); err != nil {
		t.Errorf("retried delete: %v", err)
	}
	if o, ok, err := direct.Owner(ctx, 5); err != nil || !ok || o.Revision != other {
		t.Errorf("key of the other node: %+v, %v, %v", o, ok, err)
	}

	loseReply("put member", func(ctx context.Context) error {
		return c.PutMember(ctx, Member{Name: "n1", Incarnation: "i1", Lease: lease})
	})
	loseReply("create cluster", func(ctx context.Context) error {
		return c.CreateCluster(ctx, ownership.Identity{UUID: "u", Generation: 1})
	})
	if err := direct.CreateCluster(ctx, ownership.Identity{UUID: "u", Generation: 1}); err != nil {
		t.Errorf("retried create: %v", err)
	}
}

// A request that was never sent is definitely not applied, even though it times out like one whose response was lost.
func TestNoConnection(t *testing.T) {
	t.Parallel()
	c := client(t, closedPort(t))
	ctx := testContext(t)
	_, err := c.CreateOwner(ctx, 5, 1, me)
	wantErr(t, "create", err, ErrUnreachable)
	if errors.Is(err, ownership.ErrUnknownOutcome) {
		t.Errorf("never sent, but unknown: %v", err)
	}
	wantErr(t, "delete", c.DeleteOwner(ctx, 5, 1), ErrUnreachable)
	wantErr(t, "ping", c.Ping(ctx), ErrUnreachable)
	short, cancel := context.WithTimeout(ctx, 200*time.Millisecond)
	defer cancel()
	_, err = c.Watch(short)
	wantErr(t, "watch", err, ErrUnreachable)
}
