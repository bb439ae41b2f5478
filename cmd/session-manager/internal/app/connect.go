package app

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/cmd/session-manager/internal/crash"
	"session-manager/node/cluster/etcd"
	"session-manager/node/cluster/etcd/local"
	"session-manager/node/cluster/liveness"
	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/database"
)

// connect opens the store and etcd, and makes sure that they belong together. It waits for whatever is not there yet.
func (a *assembly) connect(ctx context.Context) error {
	a.leaseMetrics = liveness.NewMetrics(a.registry)
	a.refused = prometheus.NewCounter(prometheus.CounterOpts{
		Name: "session_manager_store_refused_values_total",
		Help: "Values that came from WhatsApp and that the credential store does not take: set aside, see the log."})
	a.registry.MustRegister(a.refused)
	for _, step := range []func(context.Context) error{
		a.openStore, a.judge, a.openEtcd, a.reachEtcd, a.agree, a.bind, a.watch,
	} {
		if err := persist(ctx, a.reason, a.o.Log, a.o.Timing.Renew, step); err != nil {
			return err
		}
	}
	return nil
}

func (a *assembly) openStore(ctx context.Context) (err error) {
	a.store, err = store.Open(ctx, store.Config{
		URL: a.o.Store, PasswordFile: a.o.StorePasswordFile, Process: a.process, Log: a.o.Log,
		MaxConns: a.files.store, OnRefused: a.refused.Inc,
	})
	if errors.Is(err, database.ErrMisconfigured) {
		return configError(fmt.Errorf("--store: %w", err))
	}
	return err
}

// judge convicts whatever crashed this node's last process, before anything is taken here: it must rest.
func (a *assembly) judge(ctx context.Context) error {
	return crash.JudgeAll(ctx, a.o.Data, a.process, court{a.store.Quarantine}, a.o.Log)
}

// openEtcd creates a client of etcd, or of a local.Authority if no etcd is configured. All errors are about the configuration or the data
// directory.
func (a *assembly) openEtcd(ctx context.Context) (err error) {
	a.endpoints = a.o.Etcd.Endpoints
	if len(a.endpoints) == 0 {
		dir := a.data.file("etcd")
		if a.lone, err = local.Open(ctx, local.Config{Dir: dir, Log: a.o.Log}); err != nil {
			return dataError(a.o.Data, err)
		}
		a.endpoints = []string{dir}
	}
	a.etcd, err = etcd.Open(etcd.Config{
		Lone: a.lone, Endpoints: a.endpoints, Prefix: a.o.Etcd.Prefix, TLS: a.o.Etcd.TLS,
		Username: a.o.Etcd.Username, PasswordFile: a.o.Etcd.PasswordFile, Timing: a.o.Timing, Log: a.o.Log,
	})
	if err != nil {
		return ConfigError{fmt.Errorf("--etcd: %w", err)}
	}
	return nil
}

func (a *assembly) reachEtcd(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, a.o.Timing.TTL)
	defer cancel()
	if err := a.etcd.Ping(ctx); err != nil {
		return fmt.Errorf("etcd %s: %w", strings.Join(a.endpoints, ","), err)
	}
	if err := a.etcd.CheckVersions(ctx); err != nil {
		return ConfigError{fmt.Errorf("--etcd: %w", err)}
	}
	return nil
}

// agree finds out which secret the nodes prove themselves by.
func (a *assembly) agree(ctx context.Context) (err error) {
	if a.secrets, err = a.agreeOnSecrets(ctx, a.secrets); err == nil {
		a.proof.Use(a.secrets)
	}
	return err
}

// bind makes sure that this etcd and this store belong to each other (rule 1).
func (a *assembly) bind(ctx context.Context) error {
	if a.binding == nil {
		a.binding = &liveness.Binding{Etcd: a.etcd, Store: a.store.Identity, Log: a.o.Log, Metrics: a.leaseMetrics}
		a.ownEtcd = ownEtcd{others: a.store.DB.Others, wait: a.o.Timing.Failover(), newGeneration: func(ctx context.Context) error {
			_, err := a.store.Identity.NewGeneration(ctx)
			return err
		}}
	}
	_, err := a.binding.Bind(ctx)
	if errors.Is(err, ownership.ErrOldStore) {
		return nil // the node starts without a lease, and its list of accounts says why they don't run
	}
	if a.lone == nil {
		return err
	}
	if err != nil {
		if err := a.ownEtcd.replace(ctx, err); err != nil {
			return err
		}
		a.o.Log.Warn("the data directory was lost or is an old copy, so that the cluster is in a new generation: keep it over restarts",
			"data", a.o.Data)
		if _, err := a.binding.Bind(ctx); err != nil {
			return err
		}
	}
	return a.resetIfCopied(ctx)
}

// watch begins to follow what etcd knows of nodes and owners.
func (a *assembly) watch(context.Context) (err error) {
	a.view, err = a.etcd.Watch(a.life)
	return err
}

// persist calls try until it succeeds or ctx ends, and meanwhile says why nothing goes on. It returns what
// no waiting cures at once.
func persist(ctx context.Context, why *liveness.Reason, log *slog.Logger, every time.Duration, try func(context.Context) error) error {
	for n := 0; ; n++ {
		err := try(ctx)
		if err == nil {
			return nil
		}
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if config := (ConfigError{}); errors.As(err, &config) {
			return err
		}
		if why.Set(err) || n%10 == 0 {
			log.Error("this node cannot go on yet, retrying", "err", err)
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(every):
		}
	}
}
