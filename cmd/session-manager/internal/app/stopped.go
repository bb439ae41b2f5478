package app

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"

	"session-manager/node/cluster/etcd"
	"session-manager/node/cluster/etcd/local"
	"session-manager/node/ownership"
)

// CheckStoreIsCurrent returns ownership.ErrOldStore if the local etcd in a stopped node's data directory shows that the node has run on a
// later state of the store. state needs only the store's fields. A directory without a local etcd passes.
func CheckStoreIsCurrent(ctx context.Context, data string, state ownership.BootstrapState) error {
	dir := filepath.Join(data, "etcd")
	if _, err := os.Stat(dir); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err := readLocalEtcd(ctx, dir, &state); err != nil {
		return fmt.Errorf("read %s: %w; if it is damaged, move it away", dir, err)
	}
	if _, err := state.Next(); errors.Is(err, ownership.ErrOldStore) {
		return err
	}
	return nil
}

// readLocalEtcd fills in etcd's fields of state. It reads a copy of dir, because opening rewrites the files, and the node could no longer
// use them if a command has run as root.
func readLocalEtcd(ctx context.Context, dir string, state *ownership.BootstrapState) error {
	scratch := dir + ".check"
	if err := os.RemoveAll(scratch); err != nil {
		return err
	}
	if err := os.Mkdir(scratch, 0o700); err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	copied := filepath.Join(scratch, "etcd")
	if err := os.CopyFS(copied, os.DirFS(dir)); err != nil {
		return err
	}
	log := slog.New(slog.DiscardHandler)
	authority, err := local.Open(ctx, local.Config{Dir: copied, Log: log})
	if err != nil {
		return err
	}
	defer authority.Close()
	client, err := etcd.Open(etcd.Config{Local: authority, Timing: ownership.DefaultTiming(), Log: log})
	if err != nil {
		return err
	}
	defer client.Close()
	if state.EtcdCounter, err = client.StoreCounter(ctx); err != nil {
		return err
	}
	state.Etcd, state.EtcdRevision, err = client.Cluster(ctx)
	return err
}
