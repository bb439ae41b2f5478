package endtoend_test

import (
	"fmt"
	"strings"
	"testing"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/ownership"
)

// receiveCart has a phone send a cart, and returns the message's ID. id may be empty.
func (f *fixture) receiveCart(c ownership.Cliente, from, id string, items ...server.CartItem) string {
	f.t.Helper()
	return f.receive(c, from, phone.SendRequest{
		To: cluster.NumberOf(c), ID: id, Type: "order", Order: server.Cart{Currency: "BRL", Items: items},
	})
}

func TestCartListsItsItems(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 1, cluster.Options{Nodes: 2})
	c := f.accounts[0]
	want := func(id string, status int, text string) {
		t.Helper()
		for _, n := range f.Nodes() {
			if got := f.mustDo(n, "GET", "/messages/"+id+"/order", c, nil, status, nil); !strings.Contains(got, text) {
				t.Errorf("got %s, want %s", got, text)
			}
		}
	}
	receive := func(raw string) string {
		return f.receive(c, f.ana, phone.SendRequest{To: cluster.NumberOf(c), Raw: []byte(raw)})
	}

	id := f.receiveCart(c, f.ana, "", server.CartItem{Name: "Cake", Quantity: 2, Amount: 12.99}, server.CartItem{Name: "Card", Quantity: 1})
	want(id, 200, `"items":[{"id":"1","name":"Cake","quantity":2,"amount":12.99,"currency":"BRL"},`+
		`{"id":"2","name":"Card","quantity":1}],"amount":25.98,"currency":"BRL"}`)

	// Another customer, who hides their number, chooses the same message ID.
	eva := f.addPhone("Eva")
	f.must(f.Emulator.HideNumber(waitCtx(t), eva))
	f.receiveCart(c, eva, id, server.CartItem{Name: "Tea", Quantity: 1})
	f.waitBody(c, "/messages/"+id+"/order?chat="+server.LIDOf(eva)+"@lid", "Tea")
	want(id, 200, "Cake")

	orderID := f.waitEventOf(c, id).Payload["order"].(map[string]any)["id"]
	forged := receive(fmt.Sprintf(`{"orderMessage":{"orderID":%q,"token":"SECRET"}}`, orderID))
	want(forged, 422, "403")
	if event := fmt.Sprint(f.waitEventOf(c, forged)); strings.Contains(event, "SECRET") {
		t.Errorf("the event has the token: %s", event)
	}

	want(receive(fmt.Sprintf(`{"orderMessage":{"orderID":%q}}`, orderID)), 410, "ORDER_UNAVAILABLE")
	want(receive(`{"orderMessage":{"orderID":"9","token":"dA=="}}`), 410, "ORDER_UNAVAILABLE")
	want(receive(`{"conversation":"Hi"}`), 404, "NOT_AN_ORDER")
	want("UNKNOWN", 404, "MESSAGE_NOT_FOUND")

	// WhatsApp has retired the query.
	f.must(f.Emulator.SetFault(waitCtx(t), fault.Fault{Kind: fault.IQ, Number: cluster.NumberOf(c), XMLNS: "fb:thrift_iq", Code: 501}))
	want(id, 410, "ORDER_UNAVAILABLE")

	deletion, err := f.Emulator.Revoke(waitCtx(t), f.ana, phone.SendRequest{ID: id})
	f.must(err)
	f.waitEventOf(c, deletion)
	want(id, 409, "MESSAGE_DELETED")
}
