package etcd

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"go.etcd.io/etcd/server/v3/embed"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// Errors of the etcd server get advice, which doesn't affect whether the outcome is known. The same gRPC code from a
// proxy gets none.
func TestServerErrorsGetAdvice(t *testing.T) {
	for name, c := range map[string]struct {
		err     error
		advice  string // "": no advice
		unknown bool
	}{
		"no space":             {rpctypes.ErrGRPCNoSpace, "alarm disarm", true},
		"no space, translated": {rpctypes.ErrNoSpace, "alarm disarm", true},
		"permission":           {rpctypes.ErrPermissionDenied, "readwrite", false},
		"password":             {rpctypes.ErrAuthFailed, "--etcd-password-file", false},
		"no user":              {rpctypes.ErrUserEmpty, "--etcd-user", false},
		"too many requests":    {rpctypes.ErrTooManyRequests, "is overloaded", true},
		"no leader":            {rpctypes.ErrGRPCNoLeader, "no leader", true},
		"a proxy's":            {status.Error(codes.ResourceExhausted, "quota of the mesh"), "", true},
		"a deadline":           {status.Error(codes.DeadlineExceeded, "context deadline exceeded"), "", true},
	} {
		k := &call{}
		k.sent.Store(true)
		err := k.outcome(c.err)
		var r *RejectedError
		if errors.As(err, &r) != (c.advice != "") || c.advice != "" && !strings.Contains(err.Error(), c.advice) ||
			errors.Is(err, ownership.ErrUnknownOutcome) != c.unknown ||
			errors.Is(err, ownership.ErrRefused) != (c.advice != "") {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// When etcd's quota is exceeded, creating keys and leases fails with advice. Renewals and releases still work.
func TestExceededQuotaBlocksOnlyNewKeys(t *testing.T) {
	t.Parallel()
	e := embeddedIn(t, t.TempDir(), func(c *embed.Config) { c.QuotaBackendBytes = 64 << 10 })
	c, ctx := patientClient(t, e.Endpoint()), testContext(t)
	lease := grant(t, c)
	revision, err := c.CreateOwner(ctx, 1, lease, me)
	if err != nil {
		t.Fatal(err)
	}
	if err := c.TryWrite(ctx); err != nil {
		t.Fatalf("a trial write within the quota: %v", err)
	}

	filler := strings.Repeat("x", 32<<10)
	testwait.Eventually(t, "the quota to be exceeded", func() bool {
		_, err := c.kv.Put(ctx, fmt.Sprint("filler ", time.Now().UnixNano()), filler)
		return err != nil
	})
	testwait.Eventually(t, "the alarm", func() bool {
		_, _, err := c.Grant(context.WithoutCancel(ctx), time.Minute)
		return err != nil
	})
	var rejected *RejectedError
	if _, err := c.CreateOwner(ctx, 2, lease, me); !errors.As(err, &rejected) || !errors.Is(err, ownership.ErrUnknownOutcome) {
		t.Errorf("create: %v", err)
	}
	if _, _, err := c.Grant(ctx, time.Minute); !errors.As(err, &rejected) {
		t.Errorf("grant: %v", err)
	}
	if err := c.TryWrite(ctx); !errors.As(err, &rejected) {
		t.Errorf("trial write: %v", err)
	}
	if _, err := c.Renew(ctx, lease); err != nil {
		t.Errorf("renew: %v", err)
	}
	if err := c.DeleteOwner(ctx, 1, revision); err != nil {
		t.Errorf("delete: %v", err)
	}
}
