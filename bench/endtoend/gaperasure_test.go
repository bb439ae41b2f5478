package endtoend_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/proto/waHistorySync"

	"session-manager/bench/testkit/cluster"
)

func TestGapLeavesNoTraceOfErasedMessages(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.Postgres, 1).withOutbox().withGaps()
	f.set(settings{"history": "recent", "pause_bot_minutes": 60})
	f.hear(f.ana, "forget me")
	f.unlink()
	chats := importedChats{f.ana: {gapText("We will", true, time.Now()), gapText("old", false, time.Now().AddDate(0, 0, -1))}}
	data := "/contacts/" + f.ana + "/data"
	f.deleteUntilErased(f.c, data)

	f.link(f.own)
	f.shareChunk(1, chats)
	f.shareLastChunk()
	f.waitBody(f.c, "/session", `"state":"recovered"`, `"state":"done"`)

	body := f.call("GET", "/session", nil, http.StatusOK, nil)
	if !strings.Contains(body, `"messages":0}`) || !strings.Contains(body, `"imported":0`) {
		t.Errorf("erased messages were counted: %s", body)
	}
	if body := f.call("GET", data, nil, http.StatusOK, nil); !strings.Contains(body, `"records":[]`) {
		t.Errorf("the erased person has data: %s", body)
	}
}

func TestGapKeepsTheNameAndSecretOfAnErasedPersonWhoWritesAgain(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.Postgres, 1).withOutbox().withGaps()
	f.hear(f.ana, "forget me")
	before := gapText("before", false, time.Now())
	before.Message.MessageSecret = make([]byte, 32)
	data := "/contacts/" + f.ana + "/data"
	f.deleteUntilErased(f.c, data)
	f.unlink()
	after := gapText("I am back", false, time.Now())
	after.Message.MessageSecret = make([]byte, 32)

	f.link(f.own)
	f.must(f.Emulator.ShareHistory(waitCtx(t), f.own, &waHistorySync.HistorySync{
		SyncType:  waHistorySync.HistorySync_PUSH_NAME.Enum(),
		Pushnames: []*waHistorySync.Pushname{{ID: new(f.ana + "@s.whatsapp.net"), Pushname: new("Anita")}},
	}))
	f.shareChunk(1, importedChats{f.ana: {after, before}})
	f.shareLastChunk()
	f.waitBody(f.c, "/session", `"state":"recovered"`)

	body := f.call("GET", data, nil, http.StatusOK, nil)
	for _, want := range []string{`"name":"Anita"`, `"push_name":"Anita"`, "whatsmeow_message_secrets"} {
		if strings.Count(body, want) != 1 {
			t.Errorf("want %s once in %s", want, body)
		}
	}
}
