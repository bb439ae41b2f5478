package settings

import (
	"context"
	"encoding/json"
	"fmt"

	"session-manager/node/account"
	"session-manager/node/store/database"
	"session-manager/node/store/seal"
)

const sealedColumn seal.Column = "settings.settings"

// storedSettings is the JSON in the column settings. In an encrypted store, SealedProxy replaces Proxy.
type storedSettings struct {
	account.Settings
	SealedProxy []byte `json:"sealed_proxy,omitempty"`
}

// decode adds the settings that are stored as JSON to those of the other columns.
func decode(ctx context.Context, sealer *seal.Sealer, columns account.Settings, text string) (account.Settings, error) {
	stored := storedSettings{Settings: columns}
	if err := json.Unmarshal([]byte(text), &stored); err != nil {
		return account.Settings{}, err
	}
	if stored.SealedProxy != nil {
		proxy, err := sealer.OpenSealed(ctx, sealedColumn, stored.SealedProxy)
		if err != nil {
			return account.Settings{}, err
		}
		stored.Proxy = string(proxy)
	}
	return stored.Settings, nil
}

// encode returns the value of the column settings, which keeps the unknown fields of its previous value.
func encode(w seal.Write, previous string, set account.Settings) (string, error) {
	stored := storedSettings{Settings: set}
	if w.Seals() && set.Proxy != "" {
		stored.Proxy, stored.SealedProxy = "", w.Seal(sealedColumn, []byte(set.Proxy))
	}
	text, err := database.RewriteJSON([]byte(previous), stored)
	return string(text), err
}

// Reseal converts a value of the column settings to the form of w, and reports whether it had the other form.
func Reseal(ctx context.Context, w seal.Write, text string) (converted string, changed bool, err error) {
	var stored storedSettings
	if err := json.Unmarshal([]byte(text), &stored); err != nil {
		return "", false, fmt.Errorf("%w: %s: %w", seal.ErrCorrupt, sealedColumn, err)
	}
	if w.Seals() && stored.Proxy == "" || !w.Seals() && stored.SealedProxy == nil {
		return text, false, nil
	}
	set, err := decode(ctx, w.Sealer(), account.Settings{}, text)
	if err == nil {
		converted, err = encode(w, text, set)
	}
	return converted, err == nil, err
}
