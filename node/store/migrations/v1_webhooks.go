package migrations

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync"

	"go.mau.fi/util/dbutil"

	"session-manager/node/ownership"
	"session-manager/node/store/database"
	"session-manager/node/store/seal"
)

// oldWebhook is a row of the table webhooks in schema 42. The exported fields had their own columns.
type oldWebhook struct {
	id        string
	cliente   ownership.Cliente
	config    []byte
	extension []byte // JSON with the real state of a bot's or a bridge's webhook, whose config says that it is disabled and has no events

	MaxAttempts  int  `json:"max_attempts,omitempty"`
	UserIDInFrom bool `json:"user_id_in_from,omitempty"`
}

// convertWebhooks puts each webhook's real configuration into the column config. A damaged webhook stays damaged, and doesn't stop the
// upgrade.
func (o Options) convertWebhooks(ctx context.Context, db *database.Client) error {
	rows, err := db.Query(ctx, "SELECT id, cliente, config, extension, max_attempts, user_id_in_from FROM webhooks")
	all, err := dbutil.ConvertRowFn[oldWebhook](func(row dbutil.Scannable) (w oldWebhook, err error) {
		err = row.Scan(&w.id, &w.cliente, &w.config, &w.extension, &w.MaxAttempts, &w.UserIDInFrom)
		return w, err
	}).NewRowIter(rows, err).AsList()
	if err != nil {
		return err
	}

	// A database from before 0.4 has no keyring yet, and no sealed values.
	openKeyring := sync.OnceValues(func() (*seal.Keyring, error) { return seal.OpenKeyring(ctx, db, o.MasterKeys) })
	convert := func(w oldWebhook) ([]byte, error) {
		if !bytes.HasPrefix(w.config, []byte(`{"sealed":`)) {
			return w.convert(w.config)
		}
		keyring, err := openKeyring()
		if err != nil {
			return nil, err
		}
		return w.convertSealed(ctx, keyring.Sealer(w.cliente))
	}

	for _, w := range all {
		config, err := convert(w)
		if errors.Is(err, seal.ErrCorrupt) {
			db.Logger.Warn("a webhook is damaged; delete it and create another", "webhook", w.id, "cliente", w.cliente, "err", err)
			continue
		}
		if err == nil {
			_, err = db.Exec(ctx, "UPDATE webhooks SET config = $2 WHERE id = $1", w.id, string(config))
		}
		if err != nil {
			return fmt.Errorf("webhook %s: %w", w.id, err)
		}
	}
	return nil
}

// convertSealed opens, converts and seals the configuration.
func (w oldWebhook) convertSealed(ctx context.Context, sealer *seal.Sealer) ([]byte, error) {
	const column = "webhooks.config"
	var stored struct {
		Sealed []byte `json:"sealed"`
	}
	if err := json.Unmarshal(w.config, &stored); err != nil {
		return nil, errors.Join(seal.ErrCorrupt, err)
	}

	config, err := sealer.OpenSealed(ctx, column, stored.Sealed)
	if err != nil {
		return nil, err
	}
	if config, err = w.convert(config); err != nil {
		return nil, err
	}

	write, err := sealer.Begin(ctx)
	if err != nil {
		return nil, err
	}
	defer write.End()
	if !write.Seals() { // a decryption was interrupted
		return config, nil
	}

	stored.Sealed = write.Seal(column, config)
	return json.Marshal(stored)
}

// convert returns the new form of an unencrypted configuration. Its errors wrap seal.ErrCorrupt.
func (w oldWebhook) convert(text []byte) ([]byte, error) {
	var config object
	var old struct {
		Format       string   `json:"format"`
		Events       []string `json:"events"`
		VerifyToken  string   `json:"verify_token"`  // in the format chatwoot, the bridge's settings as JSON
		CloudEnabled bool     `json:"cloud_enabled"` // in the format cloud, the real value of enabled
	}
	if err := errors.Join(json.Unmarshal(text, &config), json.Unmarshal(text, &old)); err != nil {
		return nil, errors.Join(seal.ErrCorrupt, err)
	}

	if old.CloudEnabled {
		config["enabled"] = json.RawMessage("true")
		delete(config, "cloud_enabled")
	}
	if old.Format == "chatwoot" {
		config["chatwoot"] = json.RawMessage(old.VerifyToken)
		delete(config, "verify_token")
	}

	// A caller who gave the webhook events through a node of 0.4 made it an ordinary one.
	var extensionErr error
	if len(w.extension) > 0 && len(old.Events) == 0 {
		extensionErr = json.Unmarshal(w.extension, &config)
	}

	columnsErr := config.merge(w)
	converted, err := json.Marshal(config)
	if err := errors.Join(extensionErr, columnsErr, err); err != nil {
		return nil, errors.Join(seal.ErrCorrupt, err)
	}
	return converted, nil
}
