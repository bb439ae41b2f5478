package rejected

import (
	"slices"
	"testing"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/ownership"
	"session-manager/router/call"
)

type recipients struct {
	Store
	list []string
}

func (s *recipients) Reject(_ ownership.Cliente, _ account.SendIdentity, r account.RejectedSend) {
	s.list = append(s.list, r.Recipient)
}

func TestWhichRejectionsAreRecorded(t *testing.T) {
	send := &call.Action{Route: "POST /send"}
	for name, c := range map[string]struct {
		action *call.Action
		body   string
		code   *codes.Code
		want   []string
	}{
		"a send":               {send, `{"to":"+34 600 000 001"}`, codes.ServerBusy, []string{"34600000001@s.whatsapp.net"}},
		"an unreadable body":   {send, `{"to"`, codes.InvalidRequest, []string{""}},
		"a chat outside a key": {send, `{"to":"34600000001"}`, codes.Forbidden, nil},
		"a forwarded message": {&call.Action{Route: "POST /messages/{id}/forward"}, `{"chat":"1@lid","to":"2@lid"}`, codes.ServerBusy,
			[]string{"2@lid"}},
		"a read receipt":        {&call.Action{Route: "POST /{id}/messages", Flags: call.Cloud}, `{"status":"read"}`, codes.ServerBusy, nil},
		"a route without sends": {&call.Action{Route: "POST /opt-outs"}, `{"to":"34600000001"}`, codes.ServerBusy, nil},
	} {
		store := new(recipients)
		r := Recorder{Store: func() Store { return store }, Next: func(req *call.Request) call.Response { return req.Reject(c.code) }}

		r.Serve(&call.Request{Action: c.action, Body: []byte(c.body)})
		if !slices.Equal(store.list, c.want) {
			t.Errorf("%s: recorded %q, want %q", name, store.list, c.want)
		}
	}
}
