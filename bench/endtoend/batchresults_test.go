package endtoend_test

import (
	"testing"

	"github.com/chromedp/chromedp"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
)

// correctBatch cancels Ana's reminder in the batch monday, and replaces Ben's with one that is sent.
func (f *outboxFixture) correctBatch() (ben, replacement string) {
	ben = f.addPhone("Benny")
	row := object{"tag": "monday", "callback_data": "Row 12: Ben Ruiz"}
	for _, to := range []string{f.ana, ben} {
		f.call("DELETE", "/outbox/"+f.enqueue(textTo(to, "9:30", row, nextWeek())).ID, nil, 200, nil)
	}
	return ben, f.waitItem(f.enqueue(textTo(ben, "11:00", row)).ID, "sent").ID
}

func TestBatchReportHasReplacementsAndCurrentAnswers(t *testing.T) {
	t.Parallel()
	onBothDatabases(t, func(t *testing.T, f *outboxFixture) {
		ben, id := f.correctBatch()
		f.hear(ben, "Hello")
		_, err := f.Emulator.Revoke(waitCtx(t), ben, phone.SendRequest{ID: f.hear(ben, "Wrong chat")})
		f.must(err)
		_, err = f.Emulator.Edit(waitCtx(t), ben, phone.SendRequest{ID: f.hear(ben, "Yes"), Text: "No;=1+1"})
		f.must(err)

		f.waitBody(f.c, "/outbox/"+id, `"answer":"Hello\nNo;=1+1"`)
		f.waitCounts("monday", map[string]int{"canceled": 2, "replaced": 1, "sent": 1, "delivered": 1, "answered": 1})
		if rows := f.csv("tag=monday"); rows[0]["replaced_by"] != "" || rows[1]["replaced_by"] != id || rows[2]["answer"] != "Hello\nNo;'=1+1" {
			t.Errorf("got %q", rows)
		}
	})
}

func TestConsoleShowsNamesAnswersAndReplacements(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1).withOutbox()
	ben, _ := f.correctBatch()
	f.hear(ben, "I <b>can't</b> come")

	b := f.browse(f.node, "/#/accounts/"+f.c.String()+"/batches")
	b.waitScript(`["canceled", "replaced", "all"].map(n => document.querySelector("[data-count=" + n + "] b")?.innerText).join() === "1,1,2"`)
	for _, c := range [][2]string{{"canceled", f.ana}, {"replaced", "Replaced"}, {"answered", "I <b>can't</b> come"}} {
		b.run(chromedp.Click("#tab-batches"), chromedp.Click(`[data-count="`+c[0]+`"]`), chromedp.WaitVisible("#outbox tbody tr:only-child"))
		b.waitText("outbox", c[1])
	}
	b.waitScript(`document.querySelector(".outbox-name").innerText === "Ben Ruiz"`)
}

func TestConsoleWritesFormulasAsText(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1).withOutbox()
	b := f.browse(f.node, "/")

	// The page keeps the file instead of saving it.
	b.waitScript(`!!(URL.createObjectURL = file => void file.text().then(text => window.saved = text))`)
	b.waitScript(`!!(HTMLAnchorElement.prototype.click = () => {})`)
	b.waitScript(`!!import("/console/lib/csv.js").then(csv => csv.saveCSV("a.csv", [["Hola Ana;=1+1", "=A1", "011", "Ana"]]))`)
	b.waitScript(`window.saved === "\"Hola Ana;'=1+1\",'=A1,'011,Ana\r\n"`)
}
