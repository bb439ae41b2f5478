package endtoend_test

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
)

// flawedSheet has a title, an ID column that looks like phone numbers, and rows that must be left out.
const flawedSheet = "Appointments\n\nName\tID\tCelular\tTime\n" +
	"<b>Ana</b>\t30111222\t(51) 98888-0103\t=1+1\n" +
	"{Time}\t30111223\t+55 011 98888-0109\t{Name}\n" +
	"\n" +
	"Ben\t30111224\t5551988880103\t10:00\n" +
	"Eva\t30111225\t5,49116E+12\t10:30\n" +
	"Leo\t30111226\t98888-0107\t11:00\n" +
	"Mia\t30111227\t51988880110\t\n" +
	"Noa\t30111228\t51988880111\t#N/A\n" +
	"Ian\t30111229\t\t12:00\n" +
	"Zoe\t30111230\t51988880112\t12:30\n"

func openNewBatch(t *testing.T) (*outboxFixture, browser) {
	testbin.Full(t)
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1).withOutbox()
	b := f.browse(f.node, "/#/accounts/"+f.c.String()+"/batches")
	b.run(chromedp.Click("#new-batch"))
	return f, b
}

func numberedSheet(rows int) string {
	lines := []string{"Name\tPhone\tTime"}
	for i := range rows {
		lines = append(lines, fmt.Sprintf("Patient %d\t5198888%04d\t10:00", i, i))
	}
	return strings.Join(lines, "\n")
}

func morningIn(days int) string {
	return time.Now().AddDate(0, 0, days).Format(time.DateOnly) + "T09:00"
}

func (b browser) pasteCells(cells string) {
	b.t.Helper()
	b.run(chromedp.WaitVisible("#batch-paste"))
	b.waitScript(fmt.Sprintf(`(clipboardData => {
		clipboardData.setData("text/plain", %q);
		return document.querySelector("#batch-paste").dispatchEvent(new ClipboardEvent("paste", {clipboardData}));
	})(new DataTransfer())`, cells))
	b.run(chromedp.WaitVisible("#batch-form"))
}

func (b browser) setBatchField(name, value string) {
	b.t.Helper()
	b.waitScript(fmt.Sprintf(`(field => field && [field.value = %q] &&
		["input", "change"].map(type => field.dispatchEvent(new Event(type))))(document.forms["batch-form"]?.elements[%q])`, value, name))
}

func (b browser) fillBatch(cells string) {
	b.t.Helper()
	b.pasteCells(cells)
	b.setBatchField("country", "BR")
	b.setBatchField("batch-text", "{Name} at {Time}")
	b.setBatchField("sendAt", morningIn(2))
}

// previewBatch submits the form, and returns the visible rows as "row|number|text|status".
func (b browser) previewBatch() []string {
	b.t.Helper()
	b.run(chromedp.Click("#batch-form [type=submit]"), chromedp.WaitVisible("#batch-rows"))
	rows, err := chromedp.Run(b.ctx, chromedp.Evaluate[[]string](`[...document.querySelectorAll("#batch-rows tbody tr")].map(row =>
		[row.dataset.key, ...[...row.querySelectorAll("strong, p, .badge")].map(e => e.textContent)].join("|"))`))
	b.must(err)
	return rows
}

func (b browser) queueBatch(want int) {
	b.t.Helper()
	b.run(chromedp.Click("#batch-queue"))
	b.waitText("batch-done", fmt.Sprintf("Messages queued: %d.", want))
}

// interruptBatch queues the previewed batch, and loses the response to its third message.
func (b browser) interruptBatch() {
	b.t.Helper()
	b.waitScript(`((original, count) => window.fetch = async (url, options) => {
		const response = await original(url, options);
		if (options.headers["Idempotency-Key"] && ++count % 3 === 0) throw new TypeError("lost");
		return response;
	})(fetch, 0)`)
	b.run(chromedp.Click("#batch-queue"), chromedp.WaitVisible("#batch-continue"))
	b.run(chromedp.WaitNotPresent("#banner")) // the page moves up when the node is reachable again, and a click would miss
}

func (b browser) wantBatchRows(got []string, want ...string) {
	b.t.Helper()
	if !slices.Equal(got, want) {
		b.t.Errorf("got:\n%s\nwant:\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

// reportedRows returns the given columns of each row of the outbox's report.
func (f *outboxFixture) reportedRows(columns ...string) (rows []string) {
	f.t.Helper()
	for _, item := range f.csv("") {
		var cells []string
		for _, name := range columns {
			cells = append(cells, item[name])
		}
		rows = append(rows, strings.Join(cells, "|"))
	}
	return rows
}

func TestNewBatchGivesTheSameMessagesFromEveryForm(t *testing.T) {
	_, b := openNewBatch(t)
	for _, c := range []struct{ locale, date, rest string }{
		{"es-AR", "05/01/2027", "09:30 1.234,50 martes"},
		{"pt-BR", "05/01/2027", "09:30 1.234,50 terça-feira"},
		{"en-US", "01/05/2027", "09:30 AM 1,234.50 Tuesday"},
	} {
		base, err := filepath.Abs("testdata/sheets/appointments-" + c.locale)
		b.must(err)
		cells, err := os.ReadFile(base + ".tsv")
		b.must(err)
		preview := func() []string {
			b.setBatchField("country", c.locale[3:])
			b.setBatchField("batch-text", "{Greeting}, {Name}: {Date} {Time} {Fee} {Weekday}")
			b.setBatchField("filterColumn", "Date")
			b.setBatchField("filterValue", c.date)
			b.setBatchField("sendAt", morningIn(2)) // last, because it follows the chosen day
			rows := b.previewBatch()
			b.waitText("batch-summary", "Rows not selected")
			b.run(chromedp.Click("#batch-back"), chromedp.Click("#batch-replace"))
			return rows
		}

		b.pasteCells(string(cells))
		pasted := preview()
		if len(pasted) != 3 || pasted[0] != "4|+5491155550101|María, María Pérez: "+c.date+" "+c.rest+"|Ready" {
			t.Errorf("%s: got %q, want three rows that start with María's", c.locale, pasted)
		}

		b.run(chromedp.SetUploadFiles("#batch-file", []string{base + ".csv"}))
		b.wantBatchRows(preview(), pasted...)

		b.run(chromedp.SetUploadFiles("#batch-file", []string{base + ".xlsx"}))
		b.setBatchField("locale", c.locale)
		b.wantBatchRows(preview(), pasted...)
	}
}

func TestNewBatchLeavesOutFlawedRowsAndKeepsCellsAsText(t *testing.T) {
	f, b := openNewBatch(t)
	f.call("PUT", "/opt-outs/5551988880112", nil, http.StatusOK, nil)
	b.fillBatch(flawedSheet)
	for _, field := range []string{"{Nmae}", "{Name"} {
		b.setBatchField("batch-text", "Hello "+field)
		b.run(chromedp.Click("#batch-form [type=submit]"))
		b.waitText("batch-form", field+", which isn't a column")
	}

	b.setBatchField("batch-text", "{Name} at {Time}")
	b.wantBatchRows(b.previewBatch(),
		"4|+5551988880103|<b>Ana</b> at =1+1|Ready",
		"5|+5511988880109|{Time} at {Name}|Ready",
		"7|+5551988880103|Ben at 10:00|Repeated number",
		"8|5,49116E+12|Eva at 10:30|Rounded number",
		"9|98888-0107|Leo at 11:00|Incomplete number",
		"10|+5551988880110|Mia at {Time}|Missing value",
		"11|+5551988880111|Noa at #N/A|Missing value",
		"12||Ian at 12:00|No number",
		"13|+5551988880112|Zoe at 12:30|Opted out")
	for _, text := range []string{"New chats2", "Estimated finish", "STOP does nothing", "no message: 7.", "account's country: 2."} {
		b.waitText("batch-summary", text)
	}

	b.queueBatch(2)
	b.wantBatchRows(f.reportedRows("callback_data", "phone", "text"),
		"Row 4: <b>Ana</b>|'5551988880103|<b>Ana</b> at =1+1", "Row 5: {Time}|'5511988880109|{Time} at {Name}")
	b.run(chromedp.Click("#tab-outbox"))
	b.waitText("outbox", "Row 5")
}

func TestNewBatchFollowsTheAccountsCountry(t *testing.T) {
	_, b := openNewBatch(t)
	b.waitScript(`[localStorage.setItem("session-manager.country.999999", "BR")]`)
	file, err := filepath.Abs("testdata/sheets/appointments-es-AR.xlsx")
	b.must(err)

	b.run(chromedp.Reload(), chromedp.WaitVisible("#batch-paste"), chromedp.SetUploadFiles("#batch-file", []string{file}))
	b.waitScript(`(fields => fields?.country.value === "AR" && fields.locale.value === "es-AR")(document.forms["batch-form"]?.elements)`)
	b.setBatchField("country", "BR")
	b.waitScript(`document.forms["batch-form"]?.elements.locale.value === "pt-BR"`)
}

func TestNewBatchDropsAFilterThatTheNextSheetLacks(t *testing.T) {
	_, b := openNewBatch(t)
	b.fillBatch("Name\tPhone\tDay\tTime\nAna\t51988880103\tMonday\t10:00\nBen\t51988880104\tMonday\t10:00")
	b.setBatchField("filterColumn", "Day")
	b.setBatchField("filterValue", "Monday")
	b.previewBatch()
	b.queueBatch(2)

	// The corrected sheet lacks the filter's column.
	b.run(chromedp.Click("#batch-back"), chromedp.Click("#batch-replace"))
	b.pasteCells("Name\tPhone\tTime\nAna\t51988880103\t10:00\nBen\t51988880104\t12:00")
	b.wantBatchRows(b.previewBatch(),
		"2|+5551988880103|Ana at 10:00|Unchanged",
		"3|+5551988880104|Ben at 12:00|Changed")
}

func TestNewBatchWarnsAboutOneTextForSeveralDays(t *testing.T) {
	_, b := openNewBatch(t)
	b.fillBatch(patientsWith("Time\tDay", "10:00\t"+daysFromNow(3).Format("2/1/06"), "10:00\t"+daysFromNow(10).Format("2/1/06")))
	b.previewBatch()
	b.waitText("batch-summary", "Day has several dates")

	b.run(chromedp.Click("#batch-back"))
	b.setBatchField("batch-text", "{Name} on {Day}")
	b.previewBatch()
	b.waitNoText("batch-summary", "several dates")
}

func TestNewBatchIsCompletedOnceAfterAnInterruption(t *testing.T) {
	f, b := openNewBatch(t)
	sheet := numberedSheet(7)
	b.fillBatch(sheet)
	b.setBatchField("tag", "weekly")
	b.previewBatch()
	b.interruptBatch()
	b.run(chromedp.Click("#batch-continue"))
	b.waitText("batch-summary", "4 of 7 finished. Can't reach")

	b.run(chromedp.Reload(), chromedp.Click(`//a[.="Complete it"]`))
	b.waitText("newbatch", "Choose the same sheet again")
	b.pasteCells(sheet)
	b.previewBatch()
	b.waitText("batch-summary", "To add: 2. To replace: 0.")
	b.queueBatch(2)
	b.waitScript(`!localStorage.getItem("session-manager.unfinished-batches").includes("weekly")`)

	// With several messages per number, only a new text is added, also after the rows have moved.
	b.run(chromedp.Click("#batch-back"), chromedp.Click("[name=allowSeveral]"), chromedp.Click("#batch-replace"))
	b.pasteCells("Title\n" + sheet + "\nSibling\t51988880000\t10:30")
	b.previewBatch()
	b.queueBatch(1)
	b.wantBatchRows(f.reportedRows("callback_data"), "Row 2", "Row 3", "Row 4", "Row 5", "Row 6", "Row 7", "Row 8", "Row 10")

	// The same name and texts go out again a week later.
	b.run(chromedp.Click("#batch-back"), chromedp.Click("[name=allowSeveral]"))
	b.setBatchField("sendAt", morningIn(9))
	b.setBatchField("expiresAt", morningIn(10))
	b.previewBatch()
	b.queueBatch(7)
}

func TestNewBatchSendsNowAndOnceAfterTwoClicks(t *testing.T) {
	f, b := openNewBatch(t)
	ben := f.addPhone("Ben")
	b.pasteCells("Ben\t+" + ben) // without a header
	b.setBatchField("country", "AR")
	b.setBatchField("expiresAt", morningIn(2))
	b.clickButton("form", "A")
	b.previewBatch()
	b.waitScript(`(button => [button.click(), button.click()])(document.querySelector("#batch-queue"))`)
	b.run(chromedp.WaitVisible("#batch-done"))

	f.must(f.WaitShownOnce(waitCtx(t), ben, "Ben"))
	if items := f.csv(""); len(items) != 1 {
		t.Errorf("got %v, want one item", items)
	}
}

func TestNewBatchStoresNoRowsAndNothingAfterSigningOut(t *testing.T) {
	testbin.Full(t)
	t.Parallel()
	f, ops := startAccountWithKeys(t, 51)
	b := f.browse(f.Nodes()[0], "/#/accounts/51/batches/new")
	b.signIn(ops.APIKey)
	b.fillBatch(numberedSheet(4))
	b.previewBatch()
	b.interruptBatch()

	const stored = `JSON.stringify([localStorage, sessionStorage])`
	b.waitScript(stored + `.includes("{Name}") && !/Patient|98888/.test(` + stored + `)`)
	b.run(chromedp.Click("#sign-out"), chromedp.WaitVisible("#key"))
	b.waitScript(`!/\{Name|Patient/.test(document.body.textContent + ` + stored + `)`)
}

func TestNewBatchPreviewsThousandsOfRows(t *testing.T) {
	_, b := openNewBatch(t)
	b.waitScript(`[window.tasks = [], new PerformanceObserver(list => tasks.push(...list.getEntries())).observe({type: "longtask"})]`)
	b.fillBatch(numberedSheet(5000) + "\nAgain\t+5551988880000\t11:00")
	if rows := b.previewBatch(); len(rows) != 100 {
		t.Errorf("the preview draws %d rows, want 100", len(rows))
	}
	b.waitText("batch-queue", "5,000")
	b.run(chromedp.Click("#newbatch .segmented button:last-child"))
	b.waitText("batch-rows", "Again at 11:00")

	longest, err := chromedp.Run(b.ctx, chromedp.Evaluate[float64](`Math.max(0, ...tasks.map(task => task.duration))`))
	b.must(err)
	t.Logf("the longest task took %.0f ms (0 means under 50)", longest)
}
