package api

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"testing"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/router/call"
)

const (
	defaultRules = `"outbox_pace_ms":3000,"sending_hours":null,"new_chats_per_day":null,"opt_out_keywords":[],"opt_in_keywords":[],` +
		`"opt_out_reply":"","reply_after_opt_out":false`
	allRules = `"outbox_pace_ms":0,"sending_hours":{"from":"22:00","to":"06:00","timezone":"Europe/Madrid","days":["mon","sun"]},` +
		`"new_chats_per_day":20,"opt_out_keywords":["BAJA","no más"],"opt_in_keywords":["alta"],"opt_out_reply":"Listo",` +
		`"reply_after_opt_out":true`
)

func patchSettings(set account.Settings, body string) (account.Settings, error) {
	change, err := ParseSettings([]byte(body))
	if err == nil {
		err = change(&set)
	}
	return set, err
}

func TestSendingRulesAreChangedAndShown(t *testing.T) {
	t.Parallel()
	var set account.Settings
	for _, step := range []struct{ patch, want string }{
		{``, defaultRules},
		{allRules, allRules},
		{`"label":"Sales"`, allRules},
		{`"outbox_pace_ms":null,"sending_hours":null,"new_chats_per_day":null,"opt_out_keywords":null,"opt_in_keywords":null,` +
			`"opt_out_reply":null,"reply_after_opt_out":null`, defaultRules},
		{allRules, allRules},
		{`"opt_out_keywords":["alta"],"opt_in_keywords":[" baja "]`, `"opt_out_keywords":["alta"],"opt_in_keywords":["baja"]`},
		{`"sending_hours":{"from":"00:00","to":"24:00","timezone":"UTC"}`, `{"from":"00:00","to":"24:00","timezone":"UTC"}`},
		{`"sending_hours":{"from":"09:00","to":"10:00","timezone":"UTC","days":["SUN","Fri"]}`, `"days":["fri","sun"]}`},
		{`"sending_hours":{"from":"09:00","to":"10:00","timezone":"UTC","days":null}`, `"timezone":"UTC"}`},
		{`"outbox_pace_ms":1500.0`, `"outbox_pace_ms":1500,`},
		{`"new_chats_per_day":0`, `"new_chats_per_day":null`},
	} {
		var err error
		set, err = patchSettings(set, "{"+step.patch+"}")
		shown := string(Settings(set).Body)
		if err != nil || !strings.Contains(shown, step.want) {
			t.Fatalf("%s: got %s, %v, want %s", step.patch, shown, err, step.want)
		}
		if copied, err := patchSettings(account.Settings{}, shown); err != nil || string(Settings(copied).Body) != shown {
			t.Errorf("sending back %s: got %s, %v", shown, Settings(copied).Body, err)
		}
	}
}

func TestPatchLeavesCopiesOfTheSettingsUnchanged(t *testing.T) {
	t.Parallel()
	before := account.Settings{Rules: account.SendingRules{OutboxPaceMillis: new(5)}}
	if _, err := patchSettings(before, `{"outbox_pace_ms":7}`); err != nil || *before.Rules.OutboxPaceMillis != 5 {
		t.Errorf("the copy has a pace of %d (error: %v)", *before.Rules.OutboxPaceMillis, err)
	}
}

func TestInvalidSendingRulesAreExplained(t *testing.T) {
	t.Parallel()
	const hours = `"sending_hours":{"from":"09:00","to":"20:00","timezone":"UTC",`
	for patch, want := range map[string]string{
		`"outbox_pace_ms":-1`:                           "outbox_pace_ms must be between 0 and 3600000",
		`"outbox_pace_ms":3600001`:                      "outbox_pace_ms must be between 0 and 3600000",
		`"outbox_pace_ms":"3s"`:                         "outbox_pace_ms must be a whole number",
		`"new_chats_per_day":-1`:                        "new_chats_per_day must be between 1 and 100000",
		`"new_chats_per_day":100001`:                    "new_chats_per_day must be between 1 and 100000",
		`"new_chats_per_day":0.5`:                       "new_chats_per_day must be a whole number",
		`"sending_hours":"9-20"`:                        "sending_hours must be an object",
		`"sending_hours":{}`:                            "sending_hours.from is required, as HH:MM",
		`"sending_hours":{"from":true}`:                 "sending_hours.from must be a string",
		`"sending_hours":{"from":"09:00","to":"20:00"}`: "sending_hours.timezone must be an IANA time zone",
		hours + `"Days":["mon"]}`:                       `unknown field "Days"`,
		hours + `"days":"mon"}`:                         "sending_hours.days must be a list",
		hours + `"days":[]}`:                            "sending_hours.days must not be empty",
		hours + `"days":[null]}`:                        "sending_hours.days can contain",
		`"opt_out_keywords":"stop"`:                     "opt_out_keywords must be a list",
		`"opt_in_keywords":[true]`:                      "opt_in_keywords must be a list",
		`"opt_in_keywords":[null]`:                      "opt_in_keywords must not contain an empty keyword",
		`"opt_in_keywords":["¡Bája!"]`:                  `"¡Bája!" cannot be in both`,
		`"opt_out_reply":true`:                          "opt_out_reply must be a string",

		`"opt_out_reply":"` + strings.Repeat("a", 4097) + `"`: "opt_out_reply must be at most 4096 characters",
	} {
		_, err := patchSettings(account.Settings{Rules: account.SendingRules{OptOutKeywords: "baja"}}, "{"+patch+"}")
		if !errors.Is(err, account.ErrInvalidSetting) || !strings.Contains(err.Error(), want) {
			t.Errorf("%.80s: got %v, want %s", patch, err, want)
		}
	}
}

// memorySettings stores the settings of one account.
type memorySettings struct {
	SettingsStore
	set account.Settings
}

func (m *memorySettings) ChangeSettings(
	_ context.Context, _ ownership.Cliente, change func(*account.Settings) error,
) (account.Settings, error) {
	set := m.set
	if err := change(&set); err != nil {
		return account.Settings{}, err
	}
	m.set = set
	return set, nil
}

func TestPatchOfARuleWakesTheOutboxAfterTheOwnerReloads(t *testing.T) {
	t.Parallel()
	var (
		store   memorySettings
		calls   []string
		isOwned bool
		wakeErr error
	)
	h := &Handler{
		Log:            slog.New(slog.DiscardHandler),
		Settings:       func() SettingsStore { return &store },
		IsOwned:        func(ownership.Cliente) bool { return isOwned },
		ActionByNumber: func(uint8) *call.Action { return &call.Action{} },
		Forward: func(*call.Request) call.Response {
			calls = append(calls, "reload")
			return call.NoContent
		},
		WakeOutbox: func(_ context.Context, c ownership.Cliente) error {
			calls = append(calls, "wake "+c.String())
			return wakeErr
		},
	}
	for _, step := range []struct {
		name, patch string
		isOwned     bool
		wakeErr     error
		status      int
		calls       []string
	}{
		{"failed wake", `{"new_chats_per_day":5}`, true, errors.New("no database"), http.StatusGatewayTimeout, []string{"reload", "wake 51"}},
		{"same patch again", `{"new_chats_per_day":5}`, true, nil, http.StatusOK, []string{"reload", "wake 51"}},
		{"no owner", `{"sending_hours":null}`, false, nil, http.StatusOK, []string{"wake 51"}},
		{"no rule", `{"label":"Sales"}`, true, nil, http.StatusOK, []string{"reload"}},
		{"invalid rule", `{"new_chats_per_day":-1}`, true, nil, http.StatusBadRequest, nil},
	} {
		calls, isOwned, wakeErr = nil, step.isOwned, step.wakeErr
		resp := h.ChangeSettings(t.Context(), &call.Request{Action: &call.Action{}, Cliente: 51, Body: []byte(step.patch)})
		if resp.Status != step.status || !slices.Equal(calls, step.calls) {
			t.Errorf("%s: got %d %s after %q, want %d after %q", step.name, resp.Status, resp.Body, calls, step.status, step.calls)
		}
	}
}
