package endtoend_test

import (
	"net/http"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// requestChatStateRoutes requests the routes for chat settings, stars, labels and saved contacts.
func (f *fixture) requestChatStateRoutes(n *cluster.Node, c ownership.Cliente) {
	f.t.Helper()
	f.must(f.Emulator.ChangeAppState(waitCtx(f.t), cluster.NumberOf(c), phone.AppStateChange{ShareKeys: true}))
	chat := "/chats/" + f.ana
	testwait.Eventually(f.t, "the account to have an app state key", func() bool {
		status, _, err := f.do(n, "GET", chat, c)
		return err == nil && status == http.StatusOK
	})
	var label struct{ ID string }
	f.mustDo(n, "POST", "/labels", c, object{"name": "Paid"}, 201, &label)
	f.mustDo(n, "POST", "/labels", c, object{"name": "paid"}, 409, nil)
	f.mustDo(n, "PATCH", "/labels/"+label.ID, c, object{"color": 3}, 200, nil)
	f.mustDo(n, "PUT", chat+"/labels/"+label.ID, c, nil, 204, nil)
	f.mustDo(n, "GET", "/labels", c, nil, 200, nil)
	f.mustDo(n, "GET", "/labels/"+label.ID+"/chats", c, nil, 200, nil)

	var set struct {
		Pinned     bool
		MutedUntil string `json:"muted_until"`
		Seconds    int    `json:"disappearing_seconds"`
		Labels     []struct{ ID string }
	}
	f.mustDo(n, "PATCH", chat, c, object{"pinned": true, "muted_until": "forever", "disappearing_seconds": 86400}, 200, &set)
	if !set.Pinned || set.MutedUntil != "forever" || set.Seconds != 86400 || len(set.Labels) != 1 {
		f.t.Errorf("got the settings %+v", set)
	}
	f.mustDo(n, "PATCH", chat, c, object{"muted_until": nil, "disappearing_seconds": 0}, 200, nil)
	f.mustDo(n, "DELETE", chat+"/labels/"+label.ID, c, nil, 204, nil)
	f.mustDo(n, "DELETE", "/labels/"+label.ID, c, nil, 204, nil)
	f.mustDo(n, "GET", "/labels/"+label.ID+"/chats", c, nil, 404, nil)

	sent := f.sendVia(n, "POST", "/send", c, object{"to": f.ana, "message": "important"})
	f.mustDo(n, "PUT", "/messages/"+sent+"/star", c, object{"chat": f.ana}, 204, nil)
	f.mustDo(n, "DELETE", "/messages/"+sent+"/star?chat="+f.ana, c, nil, 204, nil)
	f.mustDo(n, "PUT", "/contacts/"+f.ana, c, object{"name": "Ana Ruiz"}, 200, nil)
	f.mustDo(n, "DELETE", chat+"/messages?include_starred=true", c, nil, 204, nil)
	f.mustDo(n, "DELETE", chat, c, nil, 204, nil)
}
