package app

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/node/cluster/claims"
	"session-manager/node/cluster/liveness"
	"session-manager/node/lib/tick"
	"session-manager/node/store/database"
)

const (
	// unhealthyAfter is how many looks in a row must fail: one may fall into a failover.
	unhealthyAfter = 2
)

// What /readyz says without a key; the cause in full is on /cluster and in the log.
var (
	errNoWrites = errors.New("the credential store takes no writes, so that no message can be sent: " +
		"/cluster and the log say why; this goes on by itself")
	errStoreLogin = errors.New("the credential store refuses this node's login: check the password " +
		"(--store, --store-password-file, which is read again at each try), and that the role may log in")
	errEtcdTakesNo = errors.New("etcd refuses this node's writes: what runs goes on, " +
		"and nothing is taken over; /cluster and the log say what to do")
	errStoreTakesNo = errors.New("no cliente could be taken a moment ago, as the credential store did not do its part; " +
		"/cluster and the log say why")
)

// health knows whether the store takes writes, which is what every send needs, whoever sends.
type health struct {
	store interface {
		Room(ctx context.Context) error
	}
	log      *slog.Logger
	tried    func(begun time.Time, err error) // called with the outcome of each check; may be nil
	state    liveness.Reason                  // why it does not
	outdated func() error                     // returns what to do if WhatsApp refuses this node's version, or nil; set later
}

func (h *health) version() error {
	if h.outdated == nil {
		return nil
	}
	return h.outdated()
}

// Run looks until ctx ends.
func (h *health) Run(ctx context.Context) {
	timer := time.NewTimer(tick.Second().Within(liveness.CheckInterval))
	defer timer.Stop()
	failures := 0
	for {
		select {
		case <-ctx.Done():
			return
		case <-timer.C:
		}
		begun := time.Now()
		err := h.look(ctx)
		if ctx.Err() == nil && h.tried != nil {
			h.tried(begun, err)
		}
		switch {
		case ctx.Err() != nil:
			return
		case err == nil:
			failures = 0
			if h.state.Set(nil) {
				h.log.Info("the credential store takes writes again")
			}
			timer.Reset(tick.Second().Within(liveness.CheckInterval))
			continue
		}
		if failures++; failures >= unhealthyAfter {
			first := h.state.Get() == nil
			if h.state.Set(err); first {
				h.log.Error("the credential store takes no writes, so that no message can be sent; this goes on by itself when it does", "err", err)
			}
		}
		timer.Reset(liveness.CheckRetryInterval)
	}
}

func (h *health) look(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, liveness.CheckTimeout)
	defer cancel()
	err := h.store.Room(ctx)
	if errors.Is(err, context.DeadlineExceeded) {
		err = fmt.Errorf("%w: a write was not answered within %v; "+
			"on Postgres with synchronous_standby_names, see that the standby is there", err, liveness.CheckTimeout)
	}
	return err
}

// Ready returns why the store takes no writes, or nil.
func (h *health) Ready() error {
	switch err := h.state.Get(); {
	case err == nil:
		return nil
	case errors.Is(err, database.ErrLogin):
		return errStoreLogin
	}
	return errNoWrites
}

// watch adds the gauge.
func (h *health) watch(r prometheus.Registerer) {
	r.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "session_manager_store_writable", Help: "1 while the credential store takes writes, as this node sees it.",
	}, func() float64 {
		if h.state.Get() == nil {
			return 1
		}
		return 0
	}))
}

// troubles returns what keeps this node from doing all that it should, in full.
func (a *assembly) troubles() []string {
	all := []string{}
	if lacks, why := a.leaser.Lacks(); lacks != nil {
		all = append(all, fmt.Sprintf("%s: %s (%s)", a.o.Name, lacks, why))
	}
	for _, t := range []struct {
		what string
		err  error
	}{
		{"credential store", a.health.state.Get()}, {"taking clientes", a.keeper.Setback()},
		{"etcd", a.leaser.Doubted()}, {"taking clientes", a.leaser.Barred()},
		{"this node", a.reason.Get()}, {"WhatsApp", a.health.version()},
	} {
		if t.err != nil {
			all = append(all, t.what+": "+t.err.Error())
		}
	}
	return all
}

// Note returns what a probe is told of a node that is ready, or "".
func (b *backend) Note() string {
	a := b.assembly.Load()
	if a == nil {
		return ""
	}
	if err := a.keeper.Setback(); err != nil {
		if claims.Culprit(err) == "etcd" {
			return errEtcdTakesNo.Error()
		}
		return errStoreTakesNo.Error()
	}
	if err := a.leaser.Doubted(); err != nil && a.keeper.Riding() {
		return "etcd does not vouch for this node: its sessions ride on the credential store's word, " +
			"and nothing is taken over; /cluster and the log say why"
	}
	if err := a.leaser.Barred(); err != nil {
		return err.Error()
	}
	if lacks, _ := a.leaser.Lacks(); lacks != nil {
		return lacks.Error()
	}
	if err := a.health.version(); err != nil {
		return err.Error()
	}
	return ""
}
