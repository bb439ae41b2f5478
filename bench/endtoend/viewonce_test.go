package endtoend_test

import (
	"net/http"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/samples"
)

func TestViewOnceFilesArriveAndAreNotKept(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.Postgres, 1)
	c := f.accounts[0]
	node := f.nonOwner(c)
	for kind, file := range map[string][]byte{
		"image": samples.JPEG(40, 30, 200), "video": samples.MP4(64, 48, 1000), "voice": samples.OggOpus(50, 312),
	} {
		var sent struct {
			ID string `json:"message_id"`
		}
		f.mustDo(node, "POST", "/send", c, object{"to": f.ana, "type": kind, "view_once": true, "file": object{"data": file}},
			http.StatusOK, &sent)
		f.waitInbox(sent.ID, func(m *phone.Message) bool {
			return m.Type == kind && m.ViewOnce && m.Problem == "" && m.File != nil && m.File.Problem == ""
		})
		f.waitEvent(c, func(e *envelope) bool {
			media, _ := e.Payload["media"].(object)
			return e.Event == "message.sent" && e.Payload["id"] == sent.ID && media["view_once"] == true && media["url"] == nil
		})
		f.mustDo(node, "GET", "/messages/"+sent.ID+"/media", c, nil, http.StatusNotFound, nil)
		f.mustDo(node, "POST", "/send", c, object{"to": f.ana, "type": kind, "file": object{"message_id": sent.ID}}, http.StatusNotFound, nil)
	}
}
