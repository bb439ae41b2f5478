package api

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/lib/netguard"
	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/internal/jsonbody"
	"session-manager/router/internal/rest"
	"session-manager/router/keys"
)

// reloadSettingsNumber is the wire number of the action that makes an owner reload the settings.
const reloadSettingsNumber = 20

func (h *Handler) settingsRoutes() []call.Action {
	return []call.Action{
		{Name: "sessions", Route: "GET /session/settings", Scope: keys.Control, Local: h.ShowSettings},
		{Name: "settings", Route: "PATCH /session/settings", Scope: keys.Control, Number: reloadSettingsNumber,
			Flags: call.HasBody | call.Audited | call.Repeatable, Owner: h.ReadSettings, Local: h.ChangeSettings},
	}
}

// ReadSettings makes the session reload the settings that the receiving node has stored.
func (h *Handler) ReadSettings(ctx context.Context, req *call.Request, s account.Session) call.Response {
	switch err := s.Do(ctx, &account.ReloadSettings{}); {
	case err == nil:
		return call.NoContent
	case OwnerMoved(err):
		return RejectError(req, err)
	}
	return req.Reject(codes.StoreUnavailable)
}

// Settings builds the response with an account's settings. The proxy password is masked.
func Settings(set account.Settings) call.Response { return settingsWithWarning(set, "") }

// changedSettings is like Settings, and warns of settings that probably won't have the intended effect.
func (h *Handler) changedSettings(set account.Settings) call.Response {
	var warnings []string
	if warning := cmp.Or(set.Rules.OptOutKeywords.Warning(), set.Rules.OptInKeywords.Warning()); warning != "" {
		warnings = append(warnings, warning)
	}
	if set.History == account.HistoryFull && set.Plan.Retention(h.Retention()) > 0 {
		advice := "To keep them, start the nodes with --events-retention 0"
		if set.Plan.RetentionSeconds > 0 {
			advice = "The account's plan limits the retention"
		}
		warnings = append(warnings, fmt.Sprintf("imported messages are deleted %.0fh after the import, and the phone sends them only once. %s",
			set.Plan.Retention(h.Retention()).Hours(), advice))
	}
	if set.Transcribes() && !h.HasTranscriber {
		warnings = append(warnings, "this node has no transcription provider. To get transcripts, start the nodes with --transcribe-url")
	}
	return settingsWithWarning(set, strings.Join(warnings, "; "))
}

// settingsWithWarning joins the fields itself, because a map would lose their order.
func settingsWithWarning(set account.Settings, warning string) call.Response {
	var fields []string
	add := func(name string, value any) {
		text, _ := json.Marshal(value) // all settings can be marshaled
		fields = append(fields, fmt.Sprintf("%q:%s", name, text))
	}

	for _, setting := range account.SettingTable {
		add(setting.Name, showSetting(setting, &set))
	}
	if warning != "" {
		add("warning", warning)
	}
	return call.Response{Status: http.StatusOK, Body: []byte("{" + strings.Join(fields, ",") + "}")}
}

// ParseSettings parses a patch of an account's settings. null restores a default, and absent fields are unchanged.
// Sending back the masked proxy URL keeps its password.
func ParseSettings(body []byte) (func(*account.Settings) error, error) {
	in, err := jsonbody.Object(body)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", account.ErrInvalidSetting, err)
	}
	delete(in, "warning") // callers may send a response back

	return func(set *account.Settings) error {
		for name, value := range in {
			setting, err := findSetting(name)
			if err != nil {
				return err
			}
			if err := decodeSetting(setting.Field(set), name, value); err != nil {
				return err
			}
		}
		return set.Check()
	}, nil
}

// findSetting returns the setting with the given name, or an error that lists all names.
func findSetting(name string) (account.Setting, error) {
	var names []string
	for _, setting := range account.SettingTable {
		if setting.Name == name {
			return setting, nil
		}
		names = append(names, setting.Name)
	}
	return account.Setting{}, fmt.Errorf("%w: the body is a JSON object of %s: unknown field %q",
		account.ErrInvalidSetting, strings.Join(names, ", "), name)
}

// affectsOutbox reports whether a patch of the settings may let waiting items go.
func affectsOutbox(patch []byte) bool {
	fields, _ := jsonbody.Object(patch) // an invalid patch has no fields
	return slices.ContainsFunc(account.SettingTable, func(s account.Setting) bool { return s.AffectsOutbox && fields[s.Name] != nil })
}

// SettingsStore holds the settings of accounts.
type SettingsStore interface {
	Settings(ctx context.Context, c ownership.Cliente) (account.Settings, error)
	// ChangeSettings applies change to the settings and returns the result. If change fails, nothing is stored.
	ChangeSettings(ctx context.Context, c ownership.Cliente, change func(*account.Settings) error) (account.Settings, error)
}

// ShowSettings handles GET /session/settings. The account need not exist yet.
func (h *Handler) ShowSettings(ctx context.Context, req *call.Request) call.Response {
	store := h.Settings()
	if store == nil {
		return rest.RejectError(h.Log, req, rest.ErrStarting)
	}
	set, err := store.Settings(ctx, req.Cliente)
	if err != nil {
		return rest.RejectError(h.Log, req, err)
	}
	return Settings(set)
}

// ChangeSettings handles PATCH /session/settings.
func (h *Handler) ChangeSettings(ctx context.Context, req *call.Request) call.Response {
	change, err := ParseSettings(req.Body)
	if err != nil {
		return rest.RejectError(h.Log, req, err)
	}

	var changed []string
	resp := h.UpdateSettings(ctx, req, func(set *account.Settings) error {
		before := settingValues(*set)
		if err := change(set); err != nil {
			return err
		}

		after := settingValues(*set)
		maps.DeleteFunc(after, func(name string, value json.RawMessage) bool { return bytes.Equal(value, before[name]) })
		changed = slices.Sorted(maps.Keys(after))
		return nil
	}, h.changedSettings)

	// Waiting items are scheduled by the old rules. The request counts rather than the difference that it made, so that a caller can
	// repeat it after a failure.
	if resp.Status == http.StatusOK && affectsOutbox(req.Body) {
		if err := h.WakeOutbox(ctx, req.Cliente); err != nil {
			h.Log.Warn("waking the outbox failed", "cliente", req.Cliente, "err", err, "request_id", req.RequestID)
			resp = req.Reject(codes.SettingsNotApplied)
		}
	}

	resp.Audit.Changed = changed
	return resp
}

// settingValues returns the settings by their names in the API, for comparing them.
func settingValues(set account.Settings) (values map[string]json.RawMessage) {
	_ = json.Unmarshal(Settings(set).Body, &values) // the body is an object
	values["proxy"] = []byte(set.Proxy)             // the response masks the password
	return values
}

// UpdateSettings stores a change, makes the account's owner reload the settings, and renders them with show.
func (h *Handler) UpdateSettings(
	ctx context.Context, req *call.Request, change func(*account.Settings) error, show func(account.Settings) call.Response,
) call.Response {
	store := h.Settings()
	if store == nil {
		return rest.RejectError(h.Log, req, rest.ErrStarting)
	}
	change, err := h.checkProxy(ctx, store, req, change)
	if err != nil {
		return rest.RejectError(h.Log, req, err)
	}
	set, err := store.ChangeSettings(ctx, req.Cliente, change)
	if err != nil {
		return rest.RejectError(h.Log, req, err)
	}
	if h.IsOwned(req.Cliente) && !h.applySettings(req) { // a future owner loads them when it starts
		return req.Reject(codes.SettingsNotApplied)
	}
	return show(set)
}

// checkProxy rejects a proxy at a private address unless the caller is an operator. It returns a change that also
// records whether an operator set the proxy.
func (h *Handler) checkProxy(
	ctx context.Context, store SettingsStore, req *call.Request, change func(*account.Settings) error,
) (func(*account.Settings) error, error) {
	isOperator := req.HasScope(keys.Operator)
	if !isOperator {
		before, err := store.Settings(ctx, req.Cliente)
		if err != nil {
			return nil, err
		}
		after := before
		if err := change(&after); err != nil {
			return nil, err
		}
		if u, err := account.ParseProxy(after.Proxy); err == nil && after.Proxy != before.Proxy && h.Guard.Check(u) != nil {
			return nil, fmt.Errorf("%w: proxy: %w; a private proxy requires a key with the operator scope",
				account.ErrInvalidSetting, netguard.ErrPrivate)
		}
	}
	return func(set *account.Settings) error {
		proxy := set.Proxy
		err := change(set)
		if set.Proxy != proxy {
			set.ProxyTrusted = isOperator
		}
		return err
	}, nil
}

// applySettings makes the account's owner reload its settings, and reports whether that succeeded.
func (h *Handler) applySettings(req *call.Request) bool {
	read := *req
	read.Action, read.Body, read.Args = h.ActionByNumber(reloadSettingsNumber), nil, nil
	return h.Forward(&read).Status == http.StatusNoContent
}
