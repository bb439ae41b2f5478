package endtoend_test

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/samples"
)

// albumTo returns the body of an album of two pictures.
func albumTo(to, tag, callbackData string) object {
	picture := object{"type": "image", "file": object{"data": base64.StdEncoding.EncodeToString(samples.JPEG(40, 30, 200))}}
	return object{"to": to, "type": "album", "items": []object{picture, picture}, "tag": tag, "callback_data": callbackData}
}

func TestBatchReportLeadsBackToItsSpreadsheet(t *testing.T) {
	t.Parallel()
	onBothDatabases(t, func(t *testing.T, f *outboxFixture) {
		ben := f.addPhone("Ben")
		lid := f.waitEventOf(f.c, f.hear(ben, "hi")).Payload["lid"].(string)
		stranger := f.addPhone("Stranger")
		data := func(text string) object { return object{"tag": "offers", "callback_data": text} }
		items := []struct {
			body               object
			state, phone, name string
		}{
			{textTo("+54 9 "+ben[3:], "offer", data("a;=2+2;b")), "sent", ben, "Ben"},
			{textTo(ben[3:], "offer", data("national"), object{"default_country": "AR"}), "sent", ben, "Ben"},
			{albumTo(lid, "offers", "album"), "sent", ben, "Ben"},
			{textTo(withoutNine(stranger), "offer", data("new chat")), "sent", stranger, ""},
			{textTo(withoutNine(ben), "offer", data("other form"), nextWeek()), "queued send_at", ben, "Ben"},
			{textTo(lid, "offer", data("LID"), nextWeek()), "queued send_at", ben, "Ben"},
			{textTo("+54 9 11 9999-9999", "offer", data("unknown")), "failed NOT_ON_WHATSAPP", "5491199999999", ""},
		}
		var ids []string
		for _, item := range items {
			ids = append(ids, f.waitItem(f.enqueue(item.body).ID, item.state).ID)
		}

		for _, separator := range []string{"comma", "semicolon"} {
			rows := f.csv("tag=offers&separator=" + separator)
			for i, want := range items {
				if row := rows[i]; row["phone"] != "'"+want.phone || row["name"] != want.name ||
					strings.ReplaceAll(row["callback_data"], "'", "") != want.body["callback_data"] || (row["sent_at"] != "") != (want.state == "sent") {
					t.Errorf("got the row %q for %q", row, want.body["callback_data"])
				}
			}
		}
		f.waitBody(f.c, "/outbox?format=csv", ",filename,phone,name,callback_data,sent_at,sent_by,answer,replaced_by\r\n", `,"a;'=2+2;b",`)
		f.waitBody(f.c, "/outbox/"+ids[0], `"phone":"`+ben+`","name":"Ben","callback_data":"a;=2+2;b","sent_at":"2`)

		f.call("DELETE", "/contacts/"+ben+"/data", nil, http.StatusNoContent, nil)
		for i, id := range ids {
			got := f.call("GET", "/outbox/"+id, nil, http.StatusOK, nil)
			if strings.Contains(got, `"phone":null,"name":null,"callback_data":null`) != (items[i].phone == ben) {
				t.Errorf("after Ben's data was deleted, got %s", got)
			}
		}
	})
}

func TestBatchListsThePeopleToFollowUp(t *testing.T) {
	t.Parallel()
	runShared(t, cluster.Postgres, func(t *testing.T, f *outboxFixture) {
		tagged := object{"tag": "offers"}
		send := func(to string) string { return f.waitItem(f.enqueue(textTo(to, "offer", tagged)).ID, "sent").MessageID }
		db := openDatabase(t, f.Store.URL())
		defer db.Close()
		change := func(statement string, args ...any) {
			_, err := db.ExecContext(waitCtx(t), fmt.Sprintf(statement, args...)+" AND cliente = "+f.c.String())
			f.must(err)
		}

		send(f.addPhone("Pruned"))
		f.waitCounts("offers", map[string]int{"sent": 1, "delivered": 1})
		change("DELETE FROM events WHERE event IN ('message.sent', 'message.ack')")

		offline := f.addPhone("Offline")
		f.must(f.Emulator.SetFault(waitCtx(t), fault.Fault{Kind: fault.Away, Number: offline}))
		send(offline)
		busy := f.addPhone("Busy")
		f.waitItem(f.enqueue(albumTo(busy, "offers", "")).ID, "sent")
		reader := f.addPhone("Reader")
		id := send(reader)
		f.wantChat(reader, "offer")
		f.must(f.Emulator.Read(waitCtx(t), reader, phone.ReadRequest{IDs: []string{id}}))

		// Late answers and opt-outs aren't results of the batch, but those people aren't followed up either.
		for _, age := range []time.Duration{0, 96 * time.Hour} {
			answers := f.addPhone("Answers")
			leaves := f.addPhone("Leaves")
			change("UPDATE messages SET position = position - %d WHERE message_id IN ('%s', '%s')", age.Microseconds(), send(answers), send(leaves))
			f.hear(answers, "Yes, please")
			f.call("POST", "/opt-outs", object{"numbers": []string{leaves}}, http.StatusOK, nil)
		}
		f.enqueue(textTo("5491199999999", "offer", tagged))
		f.enqueue(textTo(f.ana, "offer", tagged, nextWeek()))
		f.waitCounts("offers", map[string]int{"queued": 1, "failed": 1, "sent": 8, "delivered": 6, "read": 1, "answered": 1, "opted_out": 1})

		for result, want := range map[string][]string{
			"undelivered": {offline}, "unread": {offline, busy}, "unanswered": {offline, busy, reader},
		} {
			if got := f.recipients("tag=offers&result=" + result); !slices.Equal(got, want) {
				t.Errorf("%s: got %v, want %v", result, got, want)
			}
		}

		// A person keeps their number in the list if the account forgets whose LID their chat has.
		change("UPDATE messages SET chat = '1@lid' WHERE message_id = '%s'", id)
		f.waitBody(f.c, "/outbox?result=unanswered", `"phone":"`+reader+`"`)
	})
}
