package endtoend_test

import (
	"net/http"
	"reflect"
	"testing"
	"time"
)

// upgradeWithSpellings stores requests that only the previous release accepts, which must replay. It then stores values that the
// previous release would have misread.
func upgradeWithSpellings(t *testing.T, store, previous, current string) {
	f := startForStoredData(t, store, previous).withOutbox()
	f.hear(f.ana, "hello")
	requests := []keyedRequest{
		f.keyedSend("misnamed-time", object{"message": "a", "sendAt": time.Now().Add(time.Hour)}),
		f.keyedSend("own-country", object{"message": "b", "default_country": "AR"}),
		f.keyedSend("lost-plus", object{"type": "document", "file": object{"data": "QU DREVG", "filename": "a.txt"}}),
		{"latin-1", "POST", "/send", f.formOf(map[string]string{"to": f.ana, "message": "a\xf1o"}, "file")},
		{"delay", "POST", "/outbox", textTo(f.ana, "c", object{"delay_seconds": 60, "link_preview": "true"})},
		{"clear", "DELETE", "/chats/" + f.ana + "/messages", object{"message_ids": []string{"X"}}},
	}
	var results []keyedResult
	for _, r := range requests {
		results = append(results, f.prepare(r))
	}

	f.restartAs(current)
	for i, r := range requests {
		got, replayed := f.doKeyed(f.node, r)
		if r.path == "/outbox" {
			got.MessageID = results[i].MessageID // an item gets one when it is sent
		}
		if !replayed || !reflect.DeepEqual(got, results[i]) {
			t.Errorf("%s: got %+v, want a replay of %+v", r.key, got, results[i])
		}
	}

	// The window opens only on a day that is far off, so the items stay queued.
	day := time.Now().AddDate(0, 0, 3).Weekday().String()
	hours := object{"from": "9:00", "to": "18:00:00", "timezone": "america/sao_paulo", "days": []string{day}}
	f.doKeyed(f.node, keyedRequest{method: "PATCH", path: "/session/settings", body: settings{"sending_hours": hours}})
	const person, stranger = "4915112345678", "49151123456780"
	for _, number := range []string{person, stranger} {
		_, err := f.Emulator.AddPhone(waitCtx(t), number, "")
		f.must(err)
	}
	f.call("POST", "/send", textTo(person+".0", "direct"), http.StatusOK, nil)
	f.enqueue(textTo(person+".0", "from a spreadsheet"))
	f.enqueue(textTo("0151 1234 5678", "national", object{"default_country": "DE"}))

	f.doKeyed(f.node, keyedRequest{method: "PATCH", path: "/session/settings", body: settings{"label": "validates the hours"}})
	f.doKeyed(f.node, keyedRequest{method: "PATCH", path: "/session/settings", body: settings{"sending_hours": nil}})
	f.wantChat(person, "direct", "from a spreadsheet", "national")

	f.restartAs(current)
	f.wantChat(person, "direct", "from a spreadsheet", "national")
	f.wantChat(stranger)
	f.wantNoViolations(0)
}
