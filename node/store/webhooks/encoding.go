package webhooks

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
	"session-manager/node/store/seal"
)

const sealedColumn seal.Column = "webhooks.config"

// sealedConfig is the column config in an encrypted store. The whole configuration is sealed, because its URL and headers may hold
// credentials too.
type sealedConfig struct {
	Sealed []byte `json:"sealed"`
}

func isSealed(config string) bool { return strings.HasPrefix(config, `{"sealed":`) }

// webhookRow is a row that webhookColumns has selected.
type webhookRow struct {
	cliente ownership.Cliente
	config  string
	columns account.Webhook // the fields that have their own columns
}

func scanRow(row dbutil.Scannable) (r webhookRow, err error) {
	var since int64
	w := &r.columns
	err = row.Scan(&w.ID, &r.cliente, &r.config, &since, &w.LastError, &w.Suspended, dbutil.JSON{Data: &w.Held.Accounts}, &w.Held.InARow)

	w.FailingSince = database.FromMicros(since)
	slices.Sort(w.Held.Accounts)
	return r, err
}

// readWebhook returns a webhook and the value of its column config, or sql.ErrNoRows. It returns errors untranslated.
func (s *Store) readWebhook(ctx context.Context, id string) (w account.Webhook, config string, err error) {
	row, err := scanRow(s.db.QueryRow(ctx, webhookColumns+"WHERE id = $1", id))
	if err != nil {
		return w, "", err
	}

	w, err = s.decodeWebhook(ctx, row)
	return w, row.config, err
}

// queryWebhooks returns the webhooks that a query selects with webhookColumns. It returns errors untranslated.
func (s *Store) queryWebhooks(ctx context.Context, query string, args ...any) ([]account.Webhook, error) {
	webhooks, err := s.readWebhooks(ctx, query, args)
	// An account may have been erased between reading its webhook and reading its key.
	if slices.ContainsFunc(webhooks, func(w account.Webhook) bool { return w.Damaged }) {
		return s.readWebhooks(ctx, query, args)
	}
	return webhooks, err
}

// readWebhooks reads all rows before it decodes any, because decoding may need the connection.
func (s *Store) readWebhooks(ctx context.Context, query string, args []any) ([]account.Webhook, error) {
	rows, err := s.db.Query(ctx, query, args...)
	list, err := dbutil.ConvertRowFn[webhookRow](scanRow).NewRowIter(rows, err).AsList()
	if err != nil {
		return nil, err
	}
	var webhooks []account.Webhook
	for _, row := range list {
		w, err := s.decodeWebhook(ctx, row)
		if err != nil {
			return nil, err
		}
		webhooks = append(webhooks, w)
	}
	return webhooks, nil
}

func (s *Store) decodeWebhook(ctx context.Context, row webhookRow) (account.Webhook, error) {
	config, err := openConfig(ctx, s.keyring.Sealer(row.cliente), row.config)
	if errors.Is(err, seal.ErrCorrupt) {
		return row.damaged(err), nil
	}
	if err != nil {
		return account.Webhook{}, fmt.Errorf("a webhook of account %d: %w", int64(row.cliente), err)
	}

	w := row.columns
	if err := json.Unmarshal(config, &w); err != nil {
		return row.damaged(err), nil
	}
	return w, nil
}

// damaged returns a disabled webhook in place of one whose configuration can't be read. An error would also fail all webhooks that are
// read with it.
func (r webhookRow) damaged(cause error) account.Webhook {
	return account.Webhook{
		ID: r.columns.ID, Cliente: int64(r.cliente), Damaged: true, Reason: "the webhook's settings can't be read: " + cause.Error(),
		Events: []string{}, Ignore: []string{}, Headers: map[string]string{}, Metadata: map[string]string{},
		Signature: "none", Format: "event", Media: "link",
	}
}

// encodeWebhook returns the value of the column config. write must have begun in the transaction that stores it, so
// that the account's key can't be deleted in between.
func encodeWebhook(write seal.Write, w account.Webhook) (string, error) {
	text, err := json.Marshal(w)
	if err != nil {
		return "", err
	}
	return sealConfig(write, text)
}

// rewriteWebhook is like encodeWebhook, but keeps the unknown fields of the column's previous value.
func rewriteWebhook(ctx context.Context, write seal.Write, previous string, w account.Webhook) (string, error) {
	config, err := openConfig(ctx, write.Sealer(), previous)
	if err != nil {
		return "", err
	}

	config, err = database.RewriteJSON(config, w)
	if err != nil {
		return "", err
	}
	return sealConfig(write, config)
}

func sealConfig(w seal.Write, config []byte) (string, error) {
	if !w.Seals() {
		return string(config), nil
	}
	text, err := json.Marshal(sealedConfig{w.Seal(sealedColumn, config)})
	return string(text), err
}

func openConfig(ctx context.Context, sealer *seal.Sealer, config string) ([]byte, error) {
	if !isSealed(config) {
		return []byte(config), nil
	}
	var stored sealedConfig
	if err := json.Unmarshal([]byte(config), &stored); err != nil {
		return nil, fmt.Errorf("%w: %s: %w", seal.ErrCorrupt, sealedColumn, err)
	}
	return sealer.OpenSealed(ctx, sealedColumn, stored.Sealed)
}

// Reseal converts a value of the column config to the form of w, and reports whether it had the other form.
func Reseal(ctx context.Context, w seal.Write, config string) (converted string, changed bool, err error) {
	if isSealed(config) == w.Seals() {
		return config, false, nil
	}
	plaintext, err := openConfig(ctx, w.Sealer(), config)
	if err == nil {
		converted, err = sealConfig(w, plaintext)
	}
	return converted, err == nil, err
}
