package app

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/node/cluster/liveness"
	"session-manager/node/lib/tick"
	"session-manager/node/store/database"
)

const (
	// unhealthyAfter is the number of consecutive checks that must fail. A single failure may be due to a failover.
	unhealthyAfter = 2
)

// /readyz shows these messages without authentication. /cluster and the log have the full cause.
var (
	errNoWrites = errors.New("the database rejects writes, so no message can be sent; " +
		"see /cluster and the log for the cause. The node resumes automatically")
	errStoreLogin = errors.New("the database rejected this node's login: check the password " +
		"(--store, or --store-password-file, which is read again on every attempt), and that the role is allowed to log in")
	errEtcdRejectsClaims = errors.New("etcd rejects this node's writes: its accounts keep running, " +
		"but it cannot take over others; see /cluster and the log for the cause")
	errStoreRejectsClaims = errors.New("this node recently failed to acquire an account because of a database error; " +
		"see /cluster and the log for the cause")
)

// storeHealth tracks whether the store accepts writes, which every send requires.
type storeHealth struct {
	store interface {
		CheckSpace(ctx context.Context) error
	}
	log        *slog.Logger
	onCheck    func(start time.Time, err error) // called with the outcome of each check; may be nil
	onRecovery func(context.Context)            // called when a check succeeds after a failure; may be nil
	state      liveness.Reason                  // why the store isn't writable
	outdated   func() error                     // returns advice if WhatsApp rejects this node's version; may be nil
}

func (h *storeHealth) versionError() error {
	if h.outdated == nil {
		return nil
	}
	return h.outdated()
}

// Run checks the store periodically until ctx is done.
func (h *storeHealth) Run(ctx context.Context) {
	timer := time.NewTimer(tick.Second().Within(liveness.CheckInterval))
	defer timer.Stop()
	failures := 0
	var failedAt time.Time
	for {
		select {
		case <-ctx.Done():
			return
		case <-timer.C:
		}
		start := time.Now()
		err := h.check(ctx)
		if ctx.Err() == nil && h.onCheck != nil {
			h.onCheck(start, err)
		}
		switch {
		case ctx.Err() != nil:
			return
		case err == nil:
			if failures > 0 && h.onRecovery != nil {
				h.onRecovery(ctx)
			}
			failures = 0
			if h.state.Set(nil) {
				h.log.Info("the database accepts writes again")
			}
			timer.Reset(tick.Second().Within(liveness.CheckPause(failedAt)))
			continue
		}

		failedAt = time.Now()
		if failures++; failures >= unhealthyAfter {
			first := h.state.Get() == nil
			if h.state.Set(err); first {
				h.log.Error("the database rejects writes; sending is unavailable until it recovers", "err", err)
			}
		}
		timer.Reset(liveness.CheckRetryInterval)
	}
}

func (h *storeHealth) check(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, liveness.CheckTimeout)
	defer cancel()
	err := h.store.CheckSpace(ctx)
	if errors.Is(err, context.DeadlineExceeded) {
		err = fmt.Errorf("%w: a write timed out after %v; "+
			"check that the database is running, and also its standby if Postgres has synchronous_standby_names", err, liveness.CheckTimeout)
	}
	return err
}

// Ready returns nil if the store accepts writes, and otherwise the reason.
func (h *storeHealth) Ready() error {
	switch err := h.state.Get(); {
	case err == nil:
		return nil
	case errors.Is(err, database.ErrLogin):
		return errStoreLogin
	}
	return errNoWrites
}

// registerMetrics registers the gauge for the store's state.
func (h *storeHealth) registerMetrics(r prometheus.Registerer) {
	r.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "session_manager_store_writable", Help: "1 if this node can write to the database, otherwise 0.",
	}, func() float64 {
		if h.state.Get() == nil {
			return 1
		}
		return 0
	}))
}
