package chatstate

import (
	"encoding/json"
	"testing"

	"go.mau.fi/whatsmeow/proto/waSyncAction"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/payload"
	"session-manager/node/session/internal/appsync"
)

// The emulated phone writes only well-formed entries. Other clients write the ones in this test.
func TestEventsOfUnusualEntries(t *testing.T) {
	t.Parallel()
	type value = waSyncAction.SyncActionValue
	const group, header = "10@g.us", `{"chat":"10@g.us","phone":null,"lid":null,`
	pin := func(on bool) *value { return &value{PinAction: &waSyncAction.PinAction{Pinned: &on}} }
	edit := func(a *waSyncAction.LabelEditAction) *value { return &value{LabelEditAction: a} }
	paid := edit(&waSyncAction.LabelEditAction{Name: new("Paid")})
	star := &value{StarAction: &waSyncAction.StarAction{Starred: new(true)}}
	for name, c := range map[string]struct {
		index    []string
		old, new *value
		want     string // empty if there is no event
	}{
		"short index":       {index: []string{"pin_v1"}, new: pin(true)},
		"short star":        {index: []string{"star", group, "ID"}, new: star},
		"short association": {index: []string{"label_jid", "1"}, new: &value{}},
		"channel":           {index: []string{"pin_v1", "1@newsletter"}, new: pin(true)},
		"other kind":        {index: []string{"lock", group}, new: &value{}},
		"still off":         {index: []string{"pin_v1", group}, old: pin(false), new: pin(false)},
		"first off":         {index: []string{"pin_v1", group}, new: pin(false), want: header + `"pinned":false}`},
		"star without author": {
			index: []string{"star", group, "ID", "0", "0"}, new: star, want: header + `"id":"ID","sender":null,"starred":true}`,
		},
		"mute beyond the year 9999": {
			index: []string{"mute", group}, want: header + `"muted_until":"forever"}`,
			new: &value{MuteAction: &waSyncAction.MuteAction{Muted: new(true), MuteEndTimestamp: new(int64(1 << 62))}},
		},
		"deletion without range": {
			index: []string{"deleteChat", group, "1"}, new: &value{DeleteChatAction: &waSyncAction.DeleteChatAction{}},
			want: header + `"until":null}`,
		},
		"built-in filter": {
			index: []string{"label_edit", "1"}, new: edit(&waSyncAction.LabelEditAction{Type: waSyncAction.LabelEditAction_UNREAD.Enum()}),
		},
		"moved label": {
			index: []string{"label_edit", "1"}, old: paid, new: edit(&waSyncAction.LabelEditAction{Name: new("Paid"), OrderIndex: new(int32(2))}),
		},
		"deletion without name": {
			index: []string{"label_edit", "1"}, old: paid, new: edit(&waSyncAction.LabelEditAction{Deleted: new(true)}),
			want: `{"id":"1","name":"Paid","color":0,"deleted":true}`,
		},
		"removed name": {
			index: []string{"contact", "5491100000002@s.whatsapp.net"}, want: `{"phone":"5491100000002","lid":null,"name":null}`,
			old: &value{ContactAction: &waSyncAction.ContactAction{FirstName: new("Ana")}}, new: &value{},
		},
	} {
		people := payload.People{Own: types.NewJID("5491100000001", types.DefaultUserServer)}
		var got []byte
		if event, body := describe(people, appsync.Change{Entry: appsync.Entry{Index: c.index, Value: c.new}, Old: c.old}); event != "" {
			got, _ = json.Marshal(body)
		}
		if string(got) != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}
