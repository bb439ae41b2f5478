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

// storedWebhook is a webhook's configuration as it is stored. A webhook in the format "cloud" is stored as disabled, and
// cloud_enabled has its real state. Release 03a8744c reads and writes this form, so it must stay.
type storedWebhook struct {
	account.Webhook
	IsCloudEnabled bool `json:"cloud_enabled,omitempty"`
}

// extension is the column of that name, for a webhook that release 014e419c would deliver wrongly. Such a webhook's configuration is
// stored as disabled and without events, so that release delivers nothing, and rejects a change that doesn't name new events.
type extension struct {
	Enabled         bool          `json:"enabled"`
	Events          []string      `json:"events"`
	Burst           account.Burst `json:"burst,omitzero"`
	UnlessBotPaused bool          `json:"unless_bot_paused,omitempty"`
}

// sealedConfig is the column config in an encrypted store. The whole storedWebhook is sealed, because its URL and headers may hold
// credentials too.
type sealedConfig struct {
	Sealed []byte `json:"sealed"`
}

func isSealed(config string) bool { return strings.HasPrefix(config, `{"sealed":`) }

// webhookRow is a row that webhookColumns has selected.
type webhookRow struct {
	cliente   ownership.Cliente
	config    string
	extension string
	columns   account.Webhook // the fields that have their own columns
}

func scanRow(row dbutil.Scannable) (r webhookRow, err error) {
	var since int64
	err = row.Scan(&r.columns.ID, &r.cliente, &r.config, &since, &r.columns.LastError, &r.columns.MaxAttempts, &r.columns.UserIDInFrom,
		&r.extension)
	r.columns.FailingSince = database.FromMicros(since)
	return r, err
}

// queryWebhook returns the webhook that a query selects with webhookColumns, or sql.ErrNoRows. It returns errors untranslated.
func (s *Store) queryWebhook(ctx context.Context, query string, args ...any) (account.Webhook, error) {
	row, err := scanRow(s.db.QueryRow(ctx, query, args...))
	if err != nil {
		return account.Webhook{}, err
	}
	return s.decodeWebhook(ctx, row)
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

	stored := storedWebhook{Webhook: row.columns}
	if err := json.Unmarshal(config, &stored); err != nil {
		return row.damaged(err), nil
	}
	stored.FailingSince, stored.Enabled = row.columns.FailingSince, stored.Enabled || stored.IsCloudEnabled

	w := stored.Webhook
	if w.Format == account.FormatChatwoot {
		if err := json.Unmarshal([]byte(w.VerifyToken), &w.Chatwoot); err != nil {
			return row.damaged(err), nil
		}
		w.VerifyToken = ""
	}
	if row.extension == "" || len(w.Events) > 0 { // a caller who gives it events through an older node makes it an ordinary webhook
		return w, nil
	}
	var ext extension
	if err := json.Unmarshal([]byte(row.extension), &ext); err != nil {
		return row.damaged(err), nil
	}
	w.Enabled = ext.Enabled
	w.Events = ext.Events
	w.Burst = ext.Burst
	w.UnlessBotPaused = ext.UnlessBotPaused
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

// encodeWebhook returns the values of the columns config and extension. write must have begun in the transaction that stores them, so
// that the account's key can't be deleted in between.
func encodeWebhook(write seal.Write, w account.Webhook) (config, ext string, err error) {
	stored := storedWebhook{Webhook: w}
	if w.Format == account.FormatChatwoot { // these settings are secret, and need a field that older nodes keep but never show
		text, err := json.Marshal(w.Chatwoot)
		if err != nil {
			return "", "", err
		}
		stored.VerifyToken = string(text)
	}

	switch {
	case w.NeedsBots():
		text, err := json.Marshal(extension{Enabled: w.Enabled, Events: w.Events, Burst: w.Burst, UnlessBotPaused: w.UnlessBotPaused})
		if err != nil {
			return "", "", err
		}
		ext = string(text)
		stored.Enabled = false
		stored.Events = []string{}
	case w.Format == account.FormatCloud:
		stored.Enabled = false
		stored.IsCloudEnabled = w.Enabled
	}

	text, err := json.Marshal(stored)
	if err != nil {
		return "", "", err
	}
	config, err = sealConfig(write, text)
	return config, ext, err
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
