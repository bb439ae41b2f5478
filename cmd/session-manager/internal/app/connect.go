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
	"session-manager/node/store/seal"
)

// connect opens the store and etcd and verifies that they belong together. It waits for as long as either is
// unavailable.
func (a *app) connect(ctx context.Context) error {
	a.leaseMetrics = liveness.NewMetrics(a.registry)
	a.rejectedValues = prometheus.NewCounter(prometheus.CounterOpts{
		Name: "session_manager_store_refused_values_total",
		Help: "Values from WhatsApp, such as names or messages, that the database rejected. Each is skipped and logged."})
	a.registry.MustRegister(a.rejectedValues)
	for _, step := range []func(context.Context) error{
		a.openStore, a.readStoreOrigin, a.handleCrashReports, a.openEtcd, a.checkEtcd, a.establishSecrets, a.bind, a.watchEtcd,
	} {
		if err := retryDependency(ctx, a.reason, a.opts.Log, a.opts.Timing.Renew, step); err != nil {
			return err
		}
	}
	return nil
}

func (a *app) openStore(ctx context.Context) (err error) {
	a.store, err = store.Open(ctx, store.Config{
		URL: a.opts.Store, PasswordFile: a.opts.StorePasswordFile, Process: a.process, Log: a.opts.Log,
		MaxConns: a.fds.store, OnRejected: a.rejectedValues.Inc, MasterKeys: a.opts.StoreKeys, NeedsSecrets: true,
		Results: a.results,
		Members: a.memberVersions, DataDir: a.opts.Data,
	})
	if errors.Is(err, database.ErrMisconfigured) {
		return configError(fmt.Errorf("--store: %w", err))
	}
	if seal.IsKeyFileError(err) {
		return ConfigError{err}
	}
	if err == nil {
		a.stopFollowing = a.followEncryption()
	}
	return err
}

// handleCrashReports quarantines the account that crashed this node's previous process, before this process can acquire
// it.
func (a *app) handleCrashReports(ctx context.Context) error {
	return crash.HandleReports(ctx, a.opts.Data, a.process, quarantineStore{a.store.Quarantine}, a.opts.Log)
}

// openEtcd creates a client of etcd, or of a local.Authority if no etcd is configured. All of its errors concern the
// configuration or the data directory.
func (a *app) openEtcd(ctx context.Context) (err error) {
	if a.etcd != nil { // memberVersions has needed it
		return nil
	}

	a.endpoints = a.opts.Etcd.Endpoints
	if len(a.endpoints) == 0 {
		dir := a.data.file("etcd")
		if a.localEtcd, err = local.Open(ctx, local.Config{Dir: dir, Log: a.opts.Log}); err != nil {
			return dataError(a.opts.Data, err)
		}
		a.endpoints = []string{dir}
	}
	a.etcd, err = etcd.Open(etcd.Config{
		Local: a.localEtcd, Endpoints: a.endpoints, Prefix: a.opts.Etcd.Prefix, TLS: a.opts.Etcd.TLS,
		Username: a.opts.Etcd.Username, PasswordFile: a.opts.Etcd.PasswordFile, Timing: a.opts.Timing, Log: a.opts.Log,
	})
	if err != nil {
		return ConfigError{fmt.Errorf("--etcd: %w", err)}
	}
	return nil
}

func (a *app) checkEtcd(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, a.opts.Timing.TTL)
	defer cancel()
	if err := a.etcd.Ping(ctx); err != nil {
		return fmt.Errorf("etcd %s: %w", strings.Join(a.endpoints, ","), err)
	}
	if err := a.etcd.CheckVersions(ctx); err != nil {
		return ConfigError{fmt.Errorf("--etcd: %w", err)}
	}
	return nil
}

// establishSecrets determines the secrets with which nodes authenticate each other.
func (a *app) establishSecrets(ctx context.Context) (err error) {
	if a.secrets, err = a.agreeOnSecrets(ctx, a.secrets); err == nil {
		a.peerAuth.SetSecrets(a.secrets)
	}
	return err
}

// bind verifies that this etcd and this store belong together (rule 1).
func (a *app) bind(ctx context.Context) error {
	if a.binding == nil {
		checked := checkedIdentity{a.store.Identity, a.store.Keyring, a.fail, &a.identity}
		identity := inheritingIdentity{checked, a.store.Backups, a.opts.AdminKeyRef}
		a.binding = &liveness.Binding{
			Etcd: a.etcd, Store: identity, ChooseHost: a.store.DB.Pool.ChooseHost, Log: a.opts.Log, Metrics: a.leaseMetrics,
		}
		a.recovery = localRecovery{others: a.store.DB.OtherNodes, wait: a.opts.Timing.Failover(), newGeneration: a.replaceLocalEtcd}
	}
	_, err := a.binding.Bind(ctx)
	if errors.Is(err, ownership.ErrOldStore) {
		return nil // the node starts without a lease, and the account list explains why nothing runs
	}
	if a.localEtcd != nil {
		err = a.recoverSingleNode(ctx, err)
	}
	if err != nil {
		return err
	}
	return a.store.Backups.RecordAdminKey(ctx, a.opts.AdminKeyRef) // last, because a backup needs its own record until it is bound
}

// recoverSingleNode handles a lost or copied data directory. err is the result of the first attempt to bind.
func (a *app) recoverSingleNode(ctx context.Context, err error) error {
	if err != nil {
		if err := a.recovery.tryNewGeneration(ctx, err); err != nil {
			return err
		}
		a.opts.Log.Warn("the data directory was lost or is an old copy; started a new generation (keep the directory across restarts)",
			"data", a.opts.Data)
		if _, err := a.binding.Bind(ctx); err != nil {
			return err
		}
	}
	return a.resetIfCopied(ctx)
}

// watchEtcd starts following the members and owners in etcd.
func (a *app) watchEtcd(context.Context) (err error) {
	a.view, err = a.etcd.Watch(a.rootCtx)
	return err
}

// retryDependency calls try until it succeeds, returns a ConfigError, or ctx is done. Meanwhile it publishes the latest
// error in reason.
func retryDependency(
	ctx context.Context, reason *liveness.Reason, log *slog.Logger, interval time.Duration, try func(context.Context) error,
) error {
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
		if reason.Set(err) || n%10 == 0 {
			log.Error("this node is not ready yet, retrying", "err", err)
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(interval):
		}
	}
}
