package session

import (
	"encoding/json"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/proto/waWeb"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/store/storetest"
)

func TestMessagesSayWhenTheyDisappear(t *testing.T) {
	testbin.Full(t)
	t.Parallel()
	const day = 24 * time.Hour
	fx := newFixture(t)
	ours := fx.importingTenant()

	at := time.Now().Add(-time.Hour)
	imported := oldText("A", "imported", at)
	imported.EphemeralDuration = new(uint32(86_400))
	imported.EphemeralStartTimestamp = new(uint64(at.Unix() + 60))
	kept := oldText("B", "kept", at)
	kept.EphemeralDuration = imported.EphemeralDuration
	kept.KeepInChat = &waWeb.KeepInChat{KeepType: waE2E.KeepType_KEEP_FOR_ALL.Enum()}
	fx.shareRecent(100, oldChat(friend, imported, kept, oldText("C", "lasting", at)))

	fx.must(fx.emu.SetTimer(friend, phone.TimerRequest{To: mine, Seconds: 86_400}))
	_, err := fx.emu.Write(friend, phone.SendRequest{To: mine, Text: "incoming"})
	fx.must(err)
	ours.waitInChat(friend, "imported", "kept", "lasting", "incoming")
	_, err = ours.Send(t.Context(), textTo(friend, "outgoing"))
	fx.must(err)
	ours.waitInChat(friend, "outgoing")

	want := map[string]time.Duration{"imported": day + time.Minute, "incoming": day, "outgoing": day}
	list, _, err := storetest.ChatReader(ours.db).Messages(t.Context(), ours.cliente, []string{friend + "@s.whatsapp.net"}, "", 10)
	fx.must(err)
	for _, text := range list {
		var m struct {
			Text         string
			Timestamp    time.Time
			DisappearsAt time.Time `json:"disappears_at"`
		}
		fx.must(json.Unmarshal(text, &m))
		if got := max(0, m.DisappearsAt.Sub(m.Timestamp)); got != want[m.Text] {
			t.Errorf("%s: disappears after %v, want %v", m.Text, got, want[m.Text])
		}
	}
}
