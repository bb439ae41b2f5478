package seal

import (
	"context"
	"slices"
	"time"
)

// WatchKeyFile reads the key file at each interval until ctx ends, and switches to its keys when they have changed. If the file is invalid
// or lacks a key that the store needs, the former keys stay in use, and the reason is logged once.
func (k *Keyring) WatchKeyFile(ctx context.Context, path string, interval time.Duration) {
	ticker := time.NewTicker(interval)
	defer ticker.Stop()
	var logged string
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
		switch err := k.reload(ctx, path); {
		case err == nil:
			logged = ""
		case ctx.Err() == nil && err.Error() != logged:
			logged = err.Error()
			k.db.Logger.Error("reloading the store's key file failed; keeping the previous keys", "file", path, "err", err)
		}
	}
}

func (k *Keyring) reload(ctx context.Context, path string) error {
	masters, err := ReadKeyFile(path)
	if err != nil || slices.Equal(masters.IDs(), k.Masters().IDs()) {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, k.db.Timeout)
	defer cancel()
	if err := k.SetMasters(ctx, masters); err != nil {
		return err
	}
	k.db.Logger.Info("reloaded the store's key file", "file", path, "masters", JoinIDs(masters.IDs()))
	return nil
}
