package endtoend_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"session-manager/bench/testkit/samples"
	"session-manager/bench/testkit/testbin"
)

const (
	shortDateStyle = iota + 1
	dayAndMonthStyle
	struckStyle
)

const uncalculatedCell = `<c><f>1+1</f></c>`

func dateCell(style int, day time.Time) string {
	return fmt.Sprintf(`<c s="%d"><v>%d</v></c>`, style, day.Unix()/86400+25569)
}

func daysFromNow(days int) time.Time {
	year, month, day := time.Now().Date()
	return time.Date(year, month, day+days, 9, 0, 0, 0, time.UTC)
}

// patientsWith returns tab-separated rows, each with a name, a number and the given cells.
func patientsWith(columns string, rows ...string) string {
	lines := []string{"Name\tPhone\t" + columns}
	for i, cells := range rows {
		lines = append(lines, fmt.Sprintf("Ana\t+555198888%04d\t%s", i, cells))
	}
	return strings.Join(lines, "\n")
}

// sheetData converts tab-separated rows, in which a cell is text or XML.
func sheetData(rows string) string {
	var data strings.Builder
	for row := range strings.SplitSeq(rows, "\n") {
		data.WriteString("<row>")
		for cell := range strings.SplitSeq(row, "\t") {
			if !strings.HasPrefix(cell, "<c") {
				cell = `<c t="str"><v>` + cell + `</v></c>`
			}
			data.WriteString(cell)
		}
		data.WriteString("</row>")
	}
	return "<sheetData>" + data.String() + "</sheetData>"
}

// monthlyWorkbook names its tabs January, February and so on, and is saved on the last.
func monthlyWorkbook(tabs ...string) string {
	var parts [][2]string
	var links, names string
	for i, tab := range tabs {
		parts = append(parts, [2]string{fmt.Sprintf("%d.xml", i), "<worksheet>" + tab + "</worksheet>"})
		links += fmt.Sprintf(`<Relationship Id="%d" Type="/worksheet" Target="%[1]d.xml"/>`, i)
		names += fmt.Sprintf(`<sheet name="%s" r:id="%d"/>`, time.Month(i+1), i)
	}

	return string(samples.ZIP(append(parts, [][2]string{
		{"_rels/.rels", `<Relationships><Relationship Type="/officeDocument" Target="workbook.xml"/></Relationships>`},
		{"_rels/workbook.xml.rels", `<Relationships>` + links + `<Relationship Type="/styles" Target="styles.xml"/></Relationships>`},
		{"workbook.xml", fmt.Sprintf(`<workbook><workbookView activeTab="%d"/><sheets>%s</sheets></workbook>`, len(tabs)-1, names)},
		{"styles.xml", `<styleSheet><fonts><font><strike val="0"/></font><font><strike/></font></fonts>
			<cellXfs><xf/><xf numFmtId="14"/><xf numFmtId="16"/><xf fontId="1"/></cellXfs></styleSheet>`},
	}...)...))
}

func openCells(t *testing.T) browser {
	testbin.Slow(t)
	_, b := openNewBatch(t)
	return b
}

// uploadSheet chooses a file, in place of the current one.
func (b browser) uploadSheet(content string) {
	b.t.Helper()
	path := filepath.Join(b.t.TempDir(), "upload")
	b.must(os.WriteFile(path, []byte(content), 0o600))

	b.waitScript(`["#batch-back", "#batch-replace"].map(id => document.querySelector(id)?.click())`)
	b.run(chromedp.WaitVisible("#batch-paste"), chromedp.SetUploadFiles("#batch-file", []string{path}))
}

func (b browser) composeFromFile(content, text string) {
	b.t.Helper()
	b.uploadSheet(content)
	b.setBatchField("batch-text", text)
	b.setBatchField("sendAt", morningIn(2))
}

func (b browser) waitBatchField(name, value string) {
	b.t.Helper()
	b.waitScript(fmt.Sprintf(`document.forms["batch-form"]?.elements[%q]?.value === %q`, name, value))
}

func (b browser) chooseFirstDay() {
	b.t.Helper()
	b.setBatchField("filterColumn", "Date")
	b.setBatchField("filterValue", daysFromNow(3).Format(time.DateOnly))
}

func TestCellsWithMixedDaysAreNoticedInAnyFormat(t *testing.T) {
	b := openCells(t)
	sheet := func(first, second string) string {
		return patientsWith("FN\tWhen", "3/4/1980\t"+first, "5/6/1991\t"+second)
	}
	soon := daysFromNow(3)
	later := daysFromNow(10)
	files := []string{monthlyWorkbook(sheetData(sheet(dateCell(dayAndMonthStyle, soon), dateCell(dayAndMonthStyle, later))))}
	for _, layout := range []string{"Jan 2, 2006", "02-01-06", "2006-01-02T15:04:05", "Monday 2 January", "2-ene"} {
		files = append(files, sheet(soon.Format(layout), later.Format(layout)))
	}

	for _, file := range files {
		b.composeFromFile(file, "{Name}, born on {FN}: see you tomorrow")
		b.previewBatch()
		b.waitText("batch-summary", "When has several dates")
	}

	b.composeFromFile(sheet(soon.Format("Jan 2, 2006"), soon.Format("02-01-06")), "See you tomorrow")
	b.previewBatch()
	b.waitNoText("batch-summary", "several dates")
	b.waitNoText("batch-summary", ": row")
}

func TestCellsWithTimesAreSelectedByDay(t *testing.T) {
	b := openCells(t)
	b.uploadSheet(patientsWith("Date", "2027-01-04 09:00 am", "2027-01-04 02:30 p. m.", "4 de enero de 2027", "2027-01-11 09:00 am"))
	b.setBatchField("filterColumn", "Date")
	b.waitScript(`[...document.querySelectorAll("[name=filterValue] option")].map(o => o.value).join() === ",2027-01-04,2027-01-11"`)
	b.setBatchField("filterValue", "2027-01-04")
	b.waitText("batch-form", "Rows: 3 of 4")
}

func TestCellsWithUnlikelyDatesGetAWarning(t *testing.T) {
	b := openCells(t)
	rows := patientsWith("When", dateCell(shortDateStyle, daysFromNow(3)), dateCell(dayAndMonthStyle, daysFromNow(-360)),
		"46392", "0/1/1900", `<c s="1"><f>Z1</f><v>0</v></c>`, "31/2/2027")
	b.composeFromFile(monthlyWorkbook(sheetData(rows)), "See you on {When}")
	b.previewBatch()
	b.waitText("batch-summary", "When is before the day of sending: row 3.")
	b.waitText("batch-summary", "When isn't a valid date: rows 4, 5, 6, 7.")
}

func TestCellsThatAreMergedCountInEachRow(t *testing.T) {
	b := openCells(t)
	rows := patientsWith("Date", daysFromNow(3).Format(time.DateOnly), "", "", "")
	merged := sheetData(rows) + `<mergeCells><mergeCell ref="C2:C4"/></mergeCells>`
	for _, c := range []struct {
		name, file, undated string
		messages            int
	}{
		{"xlsx", monthlyWorkbook(merged), "row 5", 3},
		{"first row hidden", monthlyWorkbook(strings.Replace(merged, "</row><row>", `</row><row hidden="1">`, 1)), "row 5", 2},
		{"CSV", rows, "rows 3, 4, 5", 1},
	} {
		b.composeFromFile(c.file, "See you on {Date}")
		b.chooseFirstDay()
		if got := b.previewBatch(); len(got) != c.messages {
			t.Fatalf("%s: got %q, want %d messages", c.name, got, c.messages)
		}
		b.waitText("batch-summary", "Date is empty: "+c.undated+".")
	}
}

func TestCellsComeFromTheSavedTab(t *testing.T) {
	b := openCells(t)
	b.composeFromFile(monthlyWorkbook(sheetData(patientsWith("Note", "old")), sheetData(patientsWith("Note", "new"))), "{Note}")
	b.wantBatchRows(b.previewBatch(), "2|+5551988880000|new|Ready")
	b.waitText("batch-summary", "February")
}

func TestCellsOfHiddenColumnsAreNeverGuessed(t *testing.T) {
	b := openCells(t)
	data := sheetData(patientsWith("Celular anterior", "+5551988889999"))
	b.composeFromFile(monthlyWorkbook(data), "Hello")
	b.wantBatchRows(b.previewBatch(), "2|+5551988889999|Hello|Ready")

	b.composeFromFile(monthlyWorkbook(`<cols><col min="3" max="16384" hidden="1"/></cols>`+data), "Hello")
	b.wantBatchRows(b.previewBatch(), "2|+5551988880000|Hello|Ready")
}

func TestCellsCountOnlyIfTheyAreUsed(t *testing.T) {
	b := openCells(t)
	current := sheetData(patientsWith("Fee\tAge", "10\t"+uncalculatedCell, uncalculatedCell+"\t30"))
	b.composeFromFile(monthlyWorkbook(sheetData(strings.Repeat("a\n", 10_500)), sheetData(uncalculatedCell), current), "{Fee}")
	b.wantBatchRows(b.previewBatch(), "2|+5551988880000|10|Ready", "3|+5551988880001|{Fee}|Missing value")
	b.waitText("batch-summary", "Fee is a formula without a result: row 3.")
	b.waitNoText("batch-summary", "Age is")

	b.run(chromedp.Click("#batch-back"))
	b.setBatchField("sheet", "January")
	b.waitText("newbatch", "Sheet “January”: Row 10001 is beyond")
	b.run(chromedp.SendKeys("[name=sheet]", "M"))
	b.waitBatchField("sheet", "March")
}

func TestCellsHaveTheCountrysDateOrder(t *testing.T) {
	b := openCells(t)
	cell := dateCell(shortDateStyle, time.Date(2027, time.February, 3, 0, 0, 0, 0, time.UTC))
	b.composeFromFile(monthlyWorkbook(sheetData(patientsWith("Date", cell))), "{Date}")
	for _, c := range [][2]string{{"ID", "3,2,2027"}, {"US", "2,3,2027"}, {"NG", "3,2,2027"}, {"HU", "2027,2,3"}, {"MV", "3,2,2027"}} {
		b.setBatchField("country", c[0])
		b.waitScript(fmt.Sprintf(`document.querySelector(".newbatch-text")?.textContent.match(/\d+/g).map(Number).join() === %q`, c[1]))
	}
}

func TestCellsHaveTheCountrysEncoding(t *testing.T) {
	b := openCells(t)
	waitExample := func(text string) {
		t.Helper()
		b.waitScript(fmt.Sprintf(`document.querySelector(".newbatch-text")?.textContent.includes(%q)`, text))
	}

	for _, c := range [][3]string{{"TR", "Ay\xfee Y\xfdlmaz", "Ayşe Yılmaz"}, {"PL", "\xa3ukasz W\xb9s", "Łukasz Wąs"}} {
		b.composeFromFile(patientsWith("Note", c[1]), "{Note}")
		b.setBatchField("country", c[0])
		waitExample(c[2])
	}

	b.setBatchField("encoding", "windows-1252")
	waitExample("£ukasz")

	// A file that the country's encoding can't read offers the choice too.
	b.setBatchField("country", "AR")
	b.waitBatchField("country", "AR")
	b.uploadSheet(patientsWith("Note", "\xc8\xe2\xe0\xed"))
	b.waitText("newbatch", "known encoding")
	b.waitScript(`(field => [field.value = "windows-1251", field.dispatchEvent(new Event("change"))])(
		document.querySelector("[name=encoding]"))`)
	waitExample("Иван")
}

func TestCellsThatAreStruckDeselectTheirRowIfTheyAreUsed(t *testing.T) {
	b := openCells(t)
	struck := fmt.Sprintf(`<c s="%d"><v>9</v></c>`, struckStyle)
	b.composeFromFile(monthlyWorkbook(sheetData(patientsWith("Hour\tNote", struck+"\ta", "10\t"+struck))), "{Hour}")
	if rows := b.previewBatch(); !strings.HasSuffix(rows[0], "|9|Struck through") || !strings.HasSuffix(rows[1], "|10|Ready") {
		t.Errorf("got %q, want only the first row struck", rows)
	}

	b.run(chromedp.Click(`[data-key="2"] [name=selected]`))
	b.queueBatch(2)

	b.run(chromedp.Click("#batch-back"))
	b.previewBatch()
	b.waitText("batch-summary", "To cancel: 1.")
}

func TestChoicesAreRememberedWithoutCellsUntilSigningOut(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f, ops := startAccountWithKeys(t, 51)
	b := f.browse(f.Nodes()[0], "/#/accounts/51/batches/new")
	b.signIn(ops.APIKey)

	day := daysFromNow(3).Format(time.DateOnly)
	sheet := patientsWith("Date\tParent\tHome", day+"\tEva\t+5551988889999", day+"\tLeo\t+5551988889998")
	b.composeFromFile(sheet, "Hello {Name}")
	b.waitBatchField("name", "Name")
	b.setBatchField("name", "Parent")
	b.setBatchField("phone", "Home")
	b.chooseFirstDay()
	b.previewBatch()

	b.run(chromedp.Reload())
	b.uploadSheet(sheet)
	for name, value := range map[string]string{
		"batch-text": "Hello {Name}", "name": "Parent", "phone": "Home", "filterColumn": "Date", "filterValue": "", "sendAt": morningIn(2),
	} {
		b.waitBatchField(name, value)
	}

	// A patient's row that is taken for the column names isn't stored either.
	b.setBatchField("header", "2")
	b.setBatchField("phone", "+5551988889999")
	b.setBatchField("batch-text", "Hello {Ana}")
	b.previewBatch()
	b.waitScript(`!/Ana|Eva|Leo|Parent|5198888|` + day + `/.test(JSON.stringify(localStorage))`)

	other, err := chromedp.Run(b.ctx, chromedp.Evaluate[string](
		`import("/console/newbatch/remembered.js").then(module => module.rememberedDraft("52").text)`, chromedp.EvalAwaitPromise))
	if err != nil || other != "" {
		t.Errorf("another account has the text %q (error %v), want none", other, err)
	}

	b.run(chromedp.Click("#sign-out"), chromedp.WaitVisible("#key"))
	b.waitScript(`!/Hello|choices/.test(JSON.stringify([localStorage, sessionStorage]))`)
}
