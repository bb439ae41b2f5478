package store

import (
	"context"
	"errors"
	"os"
	"strings"

	"session-manager/node/store/database"
	"session-manager/node/store/seal"
)

// CheckKeys returns the error of seal.Check if the store is encrypted and cfg.MasterKeys lacks one of its keys. Unlike Open, it neither
// creates nor migrates the store.
func CheckKeys(ctx context.Context, cfg Config) error {
	if file, ok := strings.CutPrefix(cfg.URL, "sqlite:"); ok {
		if _, err := os.Stat(strings.TrimPrefix(file, "//")); err != nil {
			return err
		}
	}
	pool, err := database.Open(ctx, database.Config{URL: cfg.URL, PasswordFile: cfg.PasswordFile, Process: cfg.Process})
	if err != nil {
		return err
	}
	db, err := database.NewClient(pool, cfg.Process, cfg.Log)
	if err != nil {
		return errors.Join(err, pool.Close())
	}
	defer db.Close()
	return seal.Check(ctx, db, cfg.MasterKeys)
}
