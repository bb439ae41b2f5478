package endtoend_test

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
)

// prepareOutbox schedules a text for account 51.
func prepareOutbox(b browser, ops *cluster.Client) {
	item := object{"to": "5491100000001", "message": "hola", "tag": "reminders", "send_at": time.Now().Add(time.Hour)}
	_, err := ops.EnqueueBody(waitCtx(b.t), 51, item, "")
	b.must(err)
}

func TestConsoleSchedulesFiltersAndCancelsOutboxItems(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1)
	c, n := f.accounts[0], f.Nodes()[0]
	const tag = "<b>survey</b>"
	later := time.Now().Add(48 * time.Hour)
	for range 2 {
		f.mustDo(n, "POST", "/outbox", c, object{"to": f.ana, "message": "How was it?", "tag": tag, "send_at": later}, http.StatusAccepted, nil)
	}
	b := f.browse(n, "/#/accounts/"+c.String()+"/outbox")
	b.waitText("outbox", tag)
	b.waitText("outbox", "Not due yet")

	b.run(chromedp.Click("#schedule"), chromedp.SendKeys("dialog [name=to]", "nobody"), chromedp.SendKeys("dialog [name=message]", "hola"),
		chromedp.SetValue("dialog [name=send_at]", later.Format("2006-01-02T15:04")), chromedp.SendKeys("dialog [name=tag]", "visit"),
		chromedp.Click("dialog [type=submit]"), chromedp.WaitVisible("dialog [role=alert]"))
	b.run(chromedp.SetValue("dialog [name=to]", f.ana), chromedp.Click("dialog [type=submit]"))
	b.waitText("outbox", "visit")

	row := func(tag string) string { return fmt.Sprintf(`*[@id="outbox"]//tr[contains(., %q)][1]`, tag) }
	b.chooseFromMenu(row(tag), "Cancel all with this tag")
	b.clickButton("dialog", "Cancel messages")
	b.waitText("done", "Messages canceled: 2")
	b.chooseFromMenu(row("visit"), "Cancel message")
	b.clickButton("dialog", "Cancel message")
	b.waitText("outbox", "Nothing is waiting")

	b.run(chromedp.Click(`//*[@id="outbox-states"]/button[.="Canceled"]`))
	b.waitText("outbox", tag)
	b.clickButton(`*[@id="outbox"]`, "visit")
	b.run(chromedp.WaitVisible("#outbox tbody tr:only-child"))
	b.waitText("outbox", "visit")
}
