package payload

import (
	"testing"
	"time"

	"go.mau.fi/whatsmeow/types"
)

// Both call events name the caller and the chat. call.ended is built from the stored call.received, which the next
// owner reads from the log.
func TestCall(t *testing.T) {
	call := types.BasicCallMeta{From: ana, CallCreator: ana, CallID: "C1", Timestamp: noon}
	received := NewCall(call, true, false, testPeople)
	checkJSON(t, "received", received.JSON(), `{"id":"C1","chat":"52@s.whatsapp.net","from":"52@s.whatsapp.net","is_group":false,
		"phone":"52","lid":"520@lid","video":true,"timestamp":"2026-01-02T12:00:00.000Z","offline":false}`)
	stored, err := ParseCall(received.JSON())
	lid, pn := stored.Caller()
	if err != nil || lid.String() != "520@lid" || pn.String() != "52@s.whatsapp.net" || !stored.StartTime().Equal(noon) {
		t.Errorf("%+v, %v", stored, err)
	}
	checkJSON(t, "ended", stored.Ended(CallMissed, noon.Add(time.Minute)), `{"id":"C1","chat":"52@s.whatsapp.net","from":"52@s.whatsapp.net",
		"is_group":false,"phone":"52","lid":"520@lid","video":true,"timestamp":"2026-01-02T12:01:00.000Z","missed":true,"reason":"missed"}`)
	checkJSON(t, "rejected", stored.Ended(CallAutoRejected, noon), `{"id":"C1","chat":"52@s.whatsapp.net","from":"52@s.whatsapp.net",
		"is_group":false,"phone":"52","lid":"520@lid","video":true,"timestamp":"2026-01-02T12:00:00.000Z","missed":false,"reason":"rejected",
		"auto_rejected":true}`)
	call.GroupJID = group
	if c := NewCall(call, false, true, testPeople); c.Chat != group.String() || !c.Group || !c.Offline {
		t.Errorf("group call: got %+v", c)
	}
}
