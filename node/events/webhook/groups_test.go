package webhook

import (
	"testing"

	"session-manager/node/account"
)

func TestAddressedGroupsPassOnlyWhatIsMeantForTheAccount(t *testing.T) {
	const group = `"is_group":true,`
	h := newHook(account.Webhook{Events: []string{"*"}, Groups: "addressed"}, nil, 0)
	for _, row := range []struct {
		event, fields string
		want          bool
	}{
		{account.EventMessage, `"is_group":false`, true},
		{account.EventMessage, group + `"text":"@51"`, false},
		{account.EventMessage, group + `"mentions":["all","51@lid","7@s.whatsapp.net"]`, false},
		{account.EventMessage, group + `"mentions":["7@lid","51@s.whatsapp.net"]`, true},
		{account.EventMessage, group + `"reply_to":{"sender":"51@s.whatsapp.net"}`, true},
		{account.EventMessage, group + `"reply_to":{"sender":null}`, false},
		{account.EventEdited, group + `"refers_to":{"sender":"7@s.whatsapp.net"}`, false},
		{account.EventEdited, group + `"from_me":true`, true},
		{account.EventReaction, group + `"refers_to":{"sender":"51@s.whatsapp.net"}`, true},
		{account.EventReaction, group + `"refers_to":{"sender":"7@s.whatsapp.net"}`, false},
		{account.EventRevoked, group + `"refers_to":{"sender":"7@s.whatsapp.net"}`, true},
	} {
		if got := h.wants(&account.Event{Name: row.event, Payload: []byte(`{"account_phone":"51",` + row.fields + `}`)}); got != row.want {
			t.Errorf("%s with %s passes: %v, want %v", row.event, row.fields, got, row.want)
		}
	}
}
