package endtoend_test

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
)

// prepareBatch gives account 51 a batch with a sent, a failed and a scheduled item.
func prepareBatch(b browser, ops *cluster.Client) {
	ctx := waitCtx(b.t)
	for _, item := range []object{
		textTo("5491199999999", "Your order is ready"), textTo("5491100000001", "Your order is ready"),
		textTo("5491199999999", "How was it?", nextWeek()),
	} {
		item["tag"] = "orders"
		_, err := ops.EnqueueBody(ctx, 51, item, "")
		b.must(err)
	}
}

func TestConsoleLeadsFromTheOverviewToTheCauseOfAFailure(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 1, cluster.Options{Nodes: 1, Embedded: true}).withOutbox()
	f.set(settings{"outbox_pace_ms": 1})
	const text = "=1+1 <img src=x> ready"
	for range 5 { // fewer wouldn't mark the account
		f.enqueue(textTo("5491199999999", text, object{"tag": "orders"}))
	}
	const cause = "This number isn't on WhatsApp."

	b := f.browse(f.node, "/")
	b.waitText("attention", "in the last 24 hours: 5")
	b.run(chromedp.Click("#attention a"))
	b.waitText("outbox", cause)
	b.waitText("outbox", text)

	b.run(chromedp.Click("#outbox .outbox-recipient a"), chromedp.WaitVisible("#messages .failed"))
	b.waitText("messages", cause)
	b.waitText("messages", text)
}

func TestConsolePausesABatchAndLinksItsCounts(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1).withOutbox()
	const tag = "=<b>a/b</b>"
	tagged := object{"tag": tag}
	ben := f.addPhone("Ben")
	f.enqueue(textTo("5491199999999", "offer", tagged))
	f.waitItem(f.enqueue(textTo(ben, "offer", tagged)).ID, "sent")
	f.hear(ben, "Yes, please")
	later := f.enqueue(textTo(f.ana, "offer", tagged, nextWeek()))

	b := f.browse(f.node, "/#/accounts/"+f.c.String()+"/batches")
	b.waitText("batches", tag)
	b.clickButton(`*[@id="batches"]`, "Pause")
	b.waitText("batches", "Resume")
	b.run(chromedp.Reload())
	b.waitText("batches", "Resume")
	b.waitText("state", "Connected")
	b.waitNoText("state", "problems")
	f.wantItem(later.ID, "queued paused")
	b.clickButton(`*[@id="batches"]`, "Resume")
	b.waitText("done", "Batch resumed")

	b.chooseFromMenu(`*[@id="batches"]`, "Change expiry")
	b.clickButton("dialog", "Change expiry")
	b.waitText("done", "Expiry changed")
	if item := f.item(later.ID); item.WaitingFor != "send_at" || !item.ExpiresAt.After(later.ExpiresAt) {
		t.Errorf("got %+v, want it resumed and extended", item)
	}

	for count, number := range map[string]string{"answered": ben, "queued": f.ana, "NOT_ON_WHATSAPP": "5491199999999"} {
		b.run(chromedp.Click("#tab-batches"), chromedp.Click(`[data-count="`+count+`"]`), chromedp.WaitVisible("#outbox tbody tr:only-child"))
		b.waitText("outbox", number)
	}
}

func TestConsoleListsAndDownloadsThePeopleToFollowUp(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1).withOutbox()
	ben := f.addPhone("<b>Ben</b>")
	f.hear(ben, "Any offers?")
	for _, to := range []string{ben, f.ana} {
		f.waitItem(f.enqueue(textTo(to, "offer", object{"tag": "offers"})).ID, "sent")
	}
	f.hear(f.ana, "Yes, please")

	b := f.browse(f.node, "/#/accounts/"+f.c.String()+"/batches")
	b.run(chromedp.Click(`#batches [href$="result=unanswered"]`), chromedp.WaitVisible("#outbox tbody tr:only-child"))
	b.waitText("outbox-filter", "Not answered")
	b.waitText("outbox", "<b>Ben</b>")

	// The page keeps the file instead of saving it.
	b.waitScript(`!!(URL.createObjectURL = file => void file.text().then(text => window.saved = text))`)
	b.waitScript(`!!(HTMLAnchorElement.prototype.click = () => {})`)
	b.chooseFromMenu(`*[@id="outbox-csv"]`, "Download CSV with semicolons")
	b.waitScript(`!!window.saved?.includes(";<b>Ben</b>;") && !saved.includes("` + f.ana + `")`)
}

func TestConsoleEditsOptOuts(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1).withOutbox()
	ben := f.addPhone("Ben")

	b := f.browse(f.node, "/#/accounts/"+f.c.String()+"/optouts")
	b.run(chromedp.Click("#add-opt-outs"), chromedp.SendKeys("dialog textarea", "Phone"+kb.Enter+"'"+ben),
		chromedp.Click("dialog [type=submit]"), chromedp.WaitVisible("dialog [role=alert]"))
	b.waitScript(`document.querySelector("dialog textarea").value === "Phone"`)
	b.clickButton("dialog", "Cancel")
	b.waitText("opt-outs", ben)
	f.call("GET", "/opt-outs/"+ben, nil, http.StatusOK, nil)

	b.run(chromedp.Click("#opt-outs td.actions button"))
	b.clickButton("dialog", "Remove opt-out")
	b.waitText("opt-outs", "No one has opted out")
	f.call("GET", "/opt-outs/"+ben, nil, http.StatusNotFound, nil)
}

func TestConsoleWarnsOfOptOutsThatMayProtectNobody(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1).withOutbox()
	eva := f.hearHidden()

	b := f.browse(f.node, "/#/accounts/"+f.c.String()+"/optouts")
	b.run(chromedp.Click("#add-opt-outs"), chromedp.SendKeys("dialog textarea", "+11 98888-0007"+kb.Enter+eva),
		chromedp.Click("dialog [type=submit]"))
	b.waitText("opt-out-warnings", "+11 98888-0007 is stored as +11988880007.")
	b.waitText("opt-out-list-warning", "hide their number")
	b.waitScript(`document.querySelector("dialog textarea").value === "+11 98888-0007"`)
	b.clickButton("dialog", "Close")
}

func TestInboxSchedulesAFileAndCountsUnreadMessages(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1).withOutbox()
	ben := f.addPhone("Ben")
	f.deliver(ben, "reminder")
	f.hear(ben, "Send me the invoice tomorrow")
	file := filepath.Join(t.TempDir(), "invoice.txt")
	f.must(os.WriteFile(file, []byte("12 euros"), 0o600))

	b := f.browseInbox(f.c, "/"+ben)
	b.waitText("messages", "Outbox ·")
	b.waitScript(`document.title.startsWith("(1) ")`)

	b.run(chromedp.SetUploadFiles("#attachment", []string{file}), chromedp.SendKeys("#reply", "Here it is"), chromedp.Click("#send-later"),
		chromedp.WaitVisible("#send-at"), chromedp.Click("#composer [type=submit]"), chromedp.WaitVisible("#messages .queued"))
	b.waitText("messages", "invoice.txt")
	if items := f.call("GET", "/outbox?state=queued&to="+ben, nil, http.StatusOK, nil); !strings.Contains(items, `"waiting_for":"send_at"`) {
		t.Errorf("got %s, want a scheduled item", items)
	}
	b.run(chromedp.Click("#messages .inbox-cancel"))
	b.clickButton("dialog", "Cancel message")
	b.run(chromedp.WaitNotPresent("dialog"), chromedp.WaitNotPresent("#messages .queued"), chromedp.SendKeys("#reply", "Half a sentence"))

	b.open("#/accounts/" + f.c.String() + "/inbox")
	b.waitText("chats", "Half a sentence")
	f.wantChat(ben, "reminder")
}
