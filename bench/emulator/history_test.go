package emulator

import (
	"net/http"
	"strings"
	"testing"

	"go.mau.fi/whatsmeow/proto/waHistorySync"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/bench/emulator/fault"
	"session-manager/node/lib/testwait"
)

// A phone sends its history to a new device, with the recent chats inline and the rest as files. The history's privacy
// tokens let a restricted account write to its existing chats only.
func TestPhoneSendsHistoryToNewDevice(t *testing.T) {
	t.Parallel()
	e := startFull(t, Options{})
	addPhones(t, e, ana, beto, caro)
	if _, err := e.SendMessage(beto, ana, "hace años"); err != nil {
		t.Fatal(err)
	}
	inboxOf(t, e, ana, 1)
	if err := e.SetFault(fault.Fault{Kind: fault.Reachout, Number: ana}); err != nil {
		t.Fatal(err)
	}
	c := pair(t, e, ana)
	chunk := func(kind waHistorySync.HistorySync_HistorySyncType) *waHistorySync.HistorySync {
		return await(c, func(h *events.HistorySync) bool { return h.Data.GetSyncType() == kind }).Data
	}
	chats := chunk(waHistorySync.HistorySync_INITIAL_BOOTSTRAP)
	if len(chats.GetConversations()) != 1 || len(chats.GetConversations()[0].GetMessages()) != 1 ||
		len(chats.GetConversations()[0].GetTcToken()) == 0 || len(chats.GetNctSalt()) == 0 {
		t.Errorf("chats: %v", chats)
	}
	if names := chunk(waHistorySync.HistorySync_PUSH_NAME).GetPushnames(); len(names) != 1 || names[0].GetPushname() != "phone "+beto {
		t.Errorf("names: %v", names)
	}
	if pairs := chunk(waHistorySync.HistorySync_NON_BLOCKING_DATA).GetPhoneNumberToLidMappings(); len(pairs) != 1 ||
		pairs[0].GetPnJID() != userJID(beto).String() || pairs[0].GetLidJID() != lidJID(beto).String() {
		t.Errorf("pairs: %v", pairs)
	}
	testwait.Eventually(t, "the token to be stored", func() bool {
		_, err := c.SendMessage(t.Context(), userJID(beto), textMessage("hola"))
		return err == nil
	})
	if _, err := c.SendMessage(t.Context(), userJID(caro), textMessage("hola")); err == nil || !strings.Contains(err.Error(), "463") {
		t.Errorf("sending to a new chat: got %v, want 463", err)
	}
}

func TestDownloadNeedsSignedPath(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	path, err := e.Media.Upload("md-msg-hist", []byte("sealed"))
	if err != nil {
		t.Fatal(err)
	}
	path += "&mms-type=md-msg-hist&hash=" + "x"
	for altered, want := range map[string]int{
		path:                                      http.StatusBadRequest, // wrong hash
		strings.Replace(path, "oe=", "oe=f", 1):   http.StatusForbidden,
		strings.Replace(path, "/v/t", "/v/u", 1):  http.StatusForbidden,
		strings.Replace(path, "oh=01_", "oh=", 1): http.StatusForbidden,
	} {
		if status, _ := call(t, e, "GET", altered, ""); status != want {
			t.Errorf("%s: got %d, want %d", altered, status, want)
		}
	}
}
