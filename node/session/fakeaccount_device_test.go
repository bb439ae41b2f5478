package session

import (
	"context"
	"database/sql"
	"errors"
	"os"
	"path/filepath"
	"sync"

	"go.mau.fi/whatsmeow"
	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/store/sqlstore"
	"go.mau.fi/whatsmeow/util/keys"
)

// openSQLite opens a database with a single connection. Tests don't need durability, so it never syncs.
func openSQLite(path string) (*sql.DB, error) {
	const pragmas = "?_pragma=foreign_keys(1)&_pragma=busy_timeout(5000)&_pragma=journal_mode(MEMORY)&_pragma=synchronous(OFF)"
	db, err := sql.Open("sqlite", "file:"+path+pragmas)
	if err == nil {
		db.SetMaxOpenConns(1)
	}
	return db, err
}

// emptyDatabase returns the file of a database with whatsmeow's schema. Copying it is much cheaper than running the migrations.
var emptyDatabase = sync.OnceValues(func() ([]byte, error) {
	dir, err := os.MkdirTemp("", "session-schema")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	path := filepath.Join(dir, "wa.db")
	db, err := openSQLite(path)
	if err != nil {
		return nil, err
	}
	if err := errors.Join(sqlstore.NewWithDB(db, "sqlite3", nil).Upgrade(context.Background()), db.Close()); err != nil {
		return nil, err
	}
	return os.ReadFile(path)
})

// fewPreKeys limits the size of a batch of prekeys. whatsmeow asks for 50 or 812, and generating them would dominate the cost of a
// pairing.
type fewPreKeys struct{ wastore.PreKeyStore }

func (s fewPreKeys) GetOrGenPreKeys(ctx context.Context, count uint32) ([]*keys.PreKey, error) {
	return s.PreKeyStore.GetOrGenPreKeys(ctx, min(count, 2*whatsmeow.MinPreKeyCount))
}

// fewPreKeysContainer installs fewPreKeys in a new device, which gets its stores when it is first saved.
type fewPreKeysContainer struct{ wastore.DeviceContainer }

func (c fewPreKeysContainer) PutDevice(ctx context.Context, device *wastore.Device) error {
	isNew := !device.Initialized
	err := c.DeviceContainer.PutDevice(ctx, device)
	if isNew && err == nil {
		device.PreKeys = fewPreKeys{device.PreKeys}
	}
	return err
}
