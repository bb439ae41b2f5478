package endtoend_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"

	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
)

// reception corrects a batch for Ana, Ben and Eva. It is about noon in its browser, so the day doesn't end during a test.
type reception struct {
	browser
	outbox  *outboxFixture
	numbers map[string]string
	today   string
	zone    string
}

func openReception(t *testing.T) *reception {
	f, b := openNewBatch(t)
	now := time.Now().UTC()
	r := &reception{browser: b, outbox: f, numbers: make(map[string]string), today: now.Format(time.DateOnly)}
	r.zone = fmt.Sprintf("Etc/GMT%+d", now.Hour()-12)
	for _, name := range []string{"Ana", "Ben", "Eva"} {
		r.numbers[name] = f.addPhone(name)
	}
	r.useNewTab(b)
	return r
}

func (r *reception) useNewTab(beside browser) {
	r.browser = beside.newTab(r.outbox.node.URL() + "/#/accounts/" + r.outbox.c.String() + "/batches")
	r.run(chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
		zone := emulation.SetTimezoneOverrideParams{TimezoneID: r.zone}
		_, err := cdp.Call(ctx, t, emulation.SetTimezoneOverride, zone)
		return err
	}))
}

// load previews appointments such as "Ana 9:00" for sending at a time of today, or now for "". It checks the statuses of the lines.
func (r *reception) load(hour, appointments, statuses string) {
	r.t.Helper()
	sheet := "Name\tPhone\tTime"
	for appointment := range strings.SplitSeq(appointments, ", ") {
		name, at, _ := strings.Cut(appointment, " ")
		sheet += fmt.Sprintf("\n%s\t+%s\t%s", name, r.numbers[name], at)
	}
	if hour != "" {
		hour = r.today + "T" + hour
	}

	r.open("#/accounts/" + r.outbox.c.String() + "/batches")
	r.run(chromedp.Click("#new-batch"))
	r.pasteCells(sheet)
	r.setBatchField("batch-text", "{Name} at {Time}")
	r.setBatchField("sendAt", hour)

	var got []string
	for _, row := range r.previewBatch() {
		got = append(got, row[strings.LastIndex(row, "|")+1:])
	}
	r.wantBatchRows(got, strings.Split(statuses, ", ")...)
}

func (r *reception) toggle(line int, name string) {
	r.t.Helper()
	r.run(chromedp.Click(fmt.Sprintf("#batch-rows tr:nth-child(%d) [name=%s]", line, name)))
}

// wantPhones waits until the outbox is empty, and checks that the phones have exactly these texts.
func (r *reception) wantPhones(texts map[string][]string) {
	r.t.Helper()
	testwait.Eventually(r.t, "an empty outbox", func() bool {
		return len(r.outbox.csv("state=queued"))+len(r.outbox.csv("state=sending")) == 0
	})
	for name, number := range r.numbers {
		r.outbox.wantChat(number, texts[name]...)
	}
}

func TestCorrectedBatchSendsExactlyTheFinalReminders(t *testing.T) {
	testbin.Slow(t)
	r := openReception(t)
	const first, final = "Ana 9:00, Ben 9:30, Eva 10:00", "Ana 8:00, Ben 11:00, Eva 12:00"
	r.load("18:00", first, "Ready, Ready, Ready")
	r.queueBatch(3)

	r.load("18:00", "Ana 9:00, Ben 11:00, Eva 10:00", "Unchanged, Changed, Unchanged")
	r.waitText("batch-rows", "Earlier text: Ben at 9:30")
	r.queueBatch(1)
	r.load("18:00", first, "Unchanged, Changed, Unchanged")
	r.queueBatch(1)

	r.load("19:00", first, "Changed, Changed, Changed")
	r.queueBatch(3)

	// The tab is closed after Ana's correction has left, and between canceling Ben's item and adding its replacement.
	other := r.browser
	r.useNewTab(other)
	r.load("", final, "Changed, Changed, Changed")
	r.waitScript(`((original, count) => window.fetch = (url, options) => options.headers["Idempotency-Key"] && ++count === 2
		? new Promise(() => window.isStuck = true) : original(url, options))(fetch, 0)`)
	r.run(chromedp.Click("#batch-queue"))
	r.waitScript("window.isStuck")
	r.outbox.wantChat(r.numbers["Ana"], "Ana at 8:00")
	r.must(chromedp.Cancel(r.ctx))

	r.useNewTab(other)
	r.load("", final, "Already sent, Ready, Changed")
	r.queueBatch(2)
	r.wantPhones(map[string][]string{"Ana": {"Ana at 8:00"}, "Ben": {"Ben at 11:00"}, "Eva": {"Eva at 12:00"}})
}

func TestCorrectionAddsAndCancelsOnlyOnRequest(t *testing.T) {
	testbin.Slow(t)
	r := openReception(t)
	r.outbox.closeHours()
	r.load("", "Ana 9:00, Ben 9:30, Eva 10:00", "Ready, Ready, Ready")
	r.queueBatch(3)

	r.load("", "Ben 16:00", "Changed, Removed, Removed")
	r.toggle(1, "keepsOld")
	r.toggle(3, "selected")
	r.waitText("batch-summary", "To add: 1. To replace: 0. To cancel: 1.")
	r.queueBatch(1)

	r.load("", "Ana 9:00, Ben 9:30, Eva 10:00", "Unchanged, Unchanged, Canceled or failed earlier, Removed")
	r.outbox.openHours()
	r.wantPhones(map[string][]string{"Ana": {"Ana at 9:00"}, "Ben": {"Ben at 9:30", "Ben at 16:00"}})

	r.toggle(3, "selected")
	r.queueBatch(1)
	r.outbox.wantChat(r.numbers["Eva"], "Eva at 10:00")
}

func TestCorrectionSaysThatItsItemHasLeft(t *testing.T) {
	r := openReception(t)
	r.outbox.closeHours()
	r.load("", "Ben 9:30", "Ready")
	r.queueBatch(1)

	r.load("", "Ben 11:00", "Changed")
	r.outbox.openHours()
	r.outbox.wantChat(r.numbers["Ben"], "Ben at 9:30")
	r.queueBatch(0)
	r.waitText("batch-rows", "Sent in the meantime")
	r.wantPhones(map[string][]string{"Ben": {"Ben at 9:30"}})

	r.outbox.waitBody(r.outbox.c, "/chats/"+r.numbers["Ben"]+"/messages", "Ben at 9:30")
	r.load("", "Ben 11:00", "Sent with another text")
	r.toggle(1, "selected")
	r.queueBatch(1)
	r.wantPhones(map[string][]string{"Ben": {"Ben at 9:30", "Ben at 11:00"}})
}

func TestConcurrentCorrectionsLeaveOneReminder(t *testing.T) {
	testbin.Slow(t)
	r := openReception(t)
	r.load("18:00", "Ben 9:30", "Ready")
	r.queueBatch(1)
	r.load("18:00", "Ben 10:00", "Changed")

	colleague := *r
	colleague.useNewTab(r.browse(r.outbox.node, "/"))
	colleague.load("18:00", "Ben 11:00", "Changed")
	colleague.queueBatch(1)

	r.queueBatch(0)
	r.waitText("batch-rows", "Changed by someone else")
	r.wantBatchRows(r.outbox.reportedRows("state", "text"), "canceled|", "queued|Ben at 11:00")
}

func TestPreviewWarnsAboutOtherBatchesAndClosedHours(t *testing.T) {
	r := openReception(t)
	r.outbox.enqueue(object{"to": r.numbers["Ben"], "message": "At the dentist's", "tag": "dentist", "send_at": time.Now().Add(time.Hour)})
	r.outbox.set(settings{"sending_hours": object{"from": "09:00", "to": "17:00", "timezone": r.zone}})

	r.load("18:00", "Ana 9:00, Ben 9:30", "Ready, Ready")
	r.waitText("batch-summary", "queued outside this batch: 1.")
	r.waitText("batch-rows", "(dentist): At the dentist's")
	r.waitText("batch-summary", "All of these messages would expire")
}

func TestPreviewLetsTheUserPickNumbersAndRows(t *testing.T) {
	f, b := openNewBatch(t)
	b.fillBatch("Name\tPhone\tTime\nAna\t51 98888-0103 / 51 98888-0104\t9:00\nBen\t+5491100000001\t9:30\nEva\t51988880105\t=1+1")
	b.previewBatch()
	b.clickButton("table", "Use +5551988880104")
	b.clickButton("table", "Send anyway")
	b.run(chromedp.Click(`[data-key="4"] [name=selected]`))
	b.waitText("batch-rows", "Not selected")
	b.queueBatch(2)
	b.wantBatchRows(f.reportedRows("phone"), "'5551988880104", "'5491100000001")

	b.keepDownloads()
	b.clickButton("main", "Download these rows")
	b.waitScript(`/Eva.*'=1\+1.*Not selected/.test(window.saved) && !saved.includes("Ana")`)

	b.run(chromedp.Click("#batch-back"))
	b.wantBatchRows(b.previewBatch(),
		"2|+5551988880104|Ana at 9:00|Unchanged", "3|+5491100000001|Ben at 9:30|Unchanged", "4|+5551988880105|Eva at =1+1|Ready")
}

func TestCorrectionFromTheMenuKeepsTheNameAndTimes(t *testing.T) {
	_, b := openNewBatch(t)
	b.fillBatch(numberedSheet(1))
	b.setBatchField("tag", "Dr. Ruiz")
	b.setBatchField("expiresAt", morningIn(5))
	b.previewBatch()
	b.queueBatch(1)

	b.run(chromedp.Click(`//a[.="Follow the batch"]`))
	b.chooseFromMenu(`*[@id="batches"]`, "Correct it from a sheet")
	b.pasteCells(numberedSheet(2))
	b.previewBatch()
	b.waitText("batch-summary", "To add: 1. To replace: 0.")
}

func TestCorrectionReplacesTheRightOneOfTwoAppointments(t *testing.T) {
	testbin.Slow(t)
	r := openReception(t)
	r.load("18:00", "Ana 8:00 with Paz", "Ready")
	r.queueBatch(1)
	r.load("18:00", "Ana 17:00 with Gil", "Changed")
	r.toggle(1, "keepsOld")
	r.queueBatch(1)

	r.load("18:00", "Ana 16:00 with Gil, Ana 7:00 with Paz", "Changed, Changed")
	r.toggle(2, "selected")
	r.queueBatch(1)
	r.wantBatchRows(r.outbox.reportedRows("text"), "Ana at 8:00 with Paz", "", "Ana at 16:00 with Gil")

	r.load("18:00", "Ana 15:00", "Changed, Removed")
	r.waitText("batch-summary", "keep their earlier message: 1.")
	r.clickButton("table", "Replace that one instead")
	r.queueBatch(1)
	r.wantBatchRows(r.outbox.reportedRows("text"), "Ana at 8:00 with Paz", "", "", "Ana at 15:00")
}
