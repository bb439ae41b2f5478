package conn

import (
	"context"
	"reflect"
	"testing"

	"go.mau.fi/whatsmeow"
	waBinary "go.mau.fi/whatsmeow/binary"
	wastore "go.mau.fi/whatsmeow/store"

	"session-manager/bench/emulator/fault"
)

func TestCloseReasonMatchesWhatsmeowEvents(t *testing.T) {
	var stanzas []waBinary.Node
	for _, code := range []string{"400", "401", "402", "403", "405", "406", "409", "413", "414", "429", "515"} {
		stanzas = append(stanzas, waBinary.Node{Tag: "stream:error", Attrs: waBinary.Attrs{"code": code}},
			waBinary.Node{Tag: "failure", Attrs: waBinary.Attrs{"reason": code, "code": "101", "expire": "60", "message": "text"}})
	}
	stanzas = append(stanzas, fault.Fault{Tag: "conflict"}.StreamError(), fault.Fault{Tag: "conflict", Code: 401}.StreamError())
	for _, n := range stanzas {
		client := whatsmeow.NewClient(&wastore.Device{Container: retainingContainer{}}, nil)
		client.DisableLoginAutoReconnect, client.RefreshCAT = true, func(context.Context) error { return errNoToken }
		emitted := make(chan any, 1)
		client.AddEventHandler(func(event any) { emitted <- event })
		//lint:ignore SA1019 the test compares with whatsmeow's own handlers
		internals := client.DangerousInternals()
		if n.Tag == "failure" {
			internals.HandleConnectFailure(t.Context(), &n)
		} else {
			internals.HandleStreamError(t.Context(), &n)
		}
		closing := make(CloseReason, 1)
		closing.Record(&n)
		if got, want := closing.Take(), <-emitted; !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %#v, want %#v", n, got, want)
		}
	}
}
