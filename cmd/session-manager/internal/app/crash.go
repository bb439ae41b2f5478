package app

import (
	"context"
	"sync"
	"time"

	"session-manager/cmd/session-manager/internal/crash"
	"session-manager/node/ownership"
	"session-manager/node/store/admin"
	"session-manager/node/store/database"
)

// quarantineStore adapts the store to crash.QuarantineStore.
type quarantineStore struct{ *admin.QuarantineStore }

// Quarantine records that an account caused a crash.
func (c quarantineStore) Quarantine(ctx context.Context, incident crash.Incident) (time.Duration, error) {
	return c.QuarantineStore.Quarantine(ctx, admin.Crash(incident))
}

// enableCrashReport directs this process's crash report to a file and returns its path. It does nothing without a crash
// watcher.
func (o Options) enableCrashReport(p ownership.Process) (file string, err error) {
	if o.CrashWatcher == nil {
		return "", nil
	}
	return crash.SetOutput(o.Data, p)
}

// startCrashWatcher keeps a crash watcher running until ctx is done.
func (o Options) startCrashWatcher(ctx context.Context, wg *sync.WaitGroup, p ownership.Process, report string) {
	if o.CrashWatcher == nil {
		return
	}
	c := crash.WatcherConfig{Report: report, Process: p, Store: o.Store, StorePasswordFile: o.StorePasswordFile, LogFormat: o.LogFormat}
	wg.Go(func() { crash.Watch(ctx, o.CrashWatcher, c, o.Log) })
}

// OpenQuarantineStore connects the crash watcher to the store that c names.
func OpenQuarantineStore(c crash.WatcherConfig) (crash.QuarantineStore, error) {
	// Under the crashed process's name, a slow write would delay the takeover, which waits until that process has no connection.
	c.Process.Incarnation = "watcher-" + c.Process.Incarnation

	s, err := admin.OpenQuarantineStore(database.Config{URL: c.Store, PasswordFile: c.StorePasswordFile, Process: c.Process})
	if err != nil {
		return nil, err
	}
	return quarantineStore{s}, nil
}
