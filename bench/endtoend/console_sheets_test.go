package endtoend_test

import (
	"archive/zip"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/chromedp/chromedp"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
)

// sheetReader calls the console's spreadsheet reader in a page that a node serves.
type sheetReader struct{ browser }

// sheetResult has the names of all sheets and the cells of the first, or an error message.
type sheetResult struct {
	Names      []string   `json:"names"`
	Rows       [][]string `json:"rows"`
	Exact      [][]string `json:"exact"`
	HiddenRows int        `json:"hiddenRows"`
	Error      string     `json:"error"`
	Timing     string     `json:"timing"`
}

func openSheetReader(t *testing.T) sheetReader {
	testbin.Full(t)
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 0)
	return sheetReader{f.browse(f.Nodes()[0], "/")}
}

func (r sheetReader) call(expression, content string) sheetResult {
	r.t.Helper()
	result, err := chromedp.Run(r.ctx, chromedp.Evaluate[sheetResult](fmt.Sprintf(`(async () => {
		const {readFile, readPasted} = await import("/console/sheets/read.js");
		const file = new File([Uint8Array.from(atob(%q), c => c.charCodeAt(0))], "upload");

		const start = Date.now();
		let last = start, pause = 0;
		const tick = () => { pause = Math.max(pause, Date.now() - last); last = Date.now(); };
		const timer = setInterval(tick);
		const result = await %s.then(sheets => ({...sheets[0], names: sheets.map(s => s.name)}), e => ({error: e.message}));
		tick();
		clearInterval(timer);
		return {...result, timing: (last - start) + " ms, and the page paused for at most " + pause + " ms"};
	})()`, base64.StdEncoding.EncodeToString([]byte(content)), expression), chromedp.EvalAwaitPromise))
	r.must(err)
	return result
}

func (r sheetReader) readFile(content, locale string) sheetResult {
	return r.call(fmt.Sprintf("readFile(file, %q)", locale), content)
}

func (r sheetReader) readPasted(text string) sheetResult {
	return r.call("readPasted(await file.text())", text)
}

func (r sheetReader) sample(name string) string {
	content, err := os.ReadFile("testdata/sheets/" + name)
	r.must(err)
	return string(content)
}

func (r sheetReader) wantRows(name string, got sheetResult, want [][]string) {
	r.t.Helper()
	if got.Error != "" || !slices.EqualFunc(got.Rows, want, slices.Equal) {
		r.t.Errorf("%s: got %q (error %q), want %q", name, got.Rows, got.Error, want)
	}
}

// workbook builds an xlsx file from the XML of its rows, styles and properties.
func (r sheetReader) workbook(rows, styles, properties string) string {
	var file strings.Builder
	archive := zip.NewWriter(&file)
	for _, part := range [][2]string{
		{"_rels/.rels", `<Relationships><Relationship Type="/officeDocument" Target="xl/workbook.xml"/></Relationships>`},
		{"xl/_rels/workbook.xml.rels", `<Relationships><Relationship Id="a" Type="/worksheet" Target="/xl/sheet.xml"/>
			<Relationship Id="b" Type="/styles" Target="styles.xml"/></Relationships>`},
		{"xl/workbook.xml", `<workbook>` + properties + `<sheets><sheet name="May" r:id="a"/></sheets></workbook>`},
		{"xl/styles.xml", `<styleSheet>` + styles + `</styleSheet>`},
		{"xl/sheet.xml", `<worksheet><dimension ref="A1:XFD1048576"/><sheetData>` + rows + `</sheetData></worksheet>`},
	} {
		w, err := archive.Create(part[0])
		r.must(err)
		_, err = io.WriteString(w, part[1])
		r.must(err)
	}
	r.must(archive.Close())
	return file.String()
}

func inUTF16(text string, order binary.AppendByteOrder) string {
	var encoded []byte
	for _, unit := range utf16.Encode([]rune(text)) {
		encoded = order.AppendUint16(encoded, unit)
	}
	return string(encoded)
}

func TestSheetsGiveTheSameCellsInEveryForm(t *testing.T) {
	r := openSheetReader(t)
	for locale, want := range map[string]string{
		"es-AR": "María Pérez|5491155550101|05/01/2027|09:30|1.234,50|martes|María",
		"pt-BR": "María Pérez|5491155550101|05/01/2027|09:30|1.234,50|terça-feira|María",
		"en-US": "María Pérez|5491155550101|01/05/2027|09:30 AM|1,234.50|Tuesday|María",
	} {
		name := "appointments-" + locale
		xlsx := r.readFile(r.sample(name+".xlsx"), locale)
		if len(xlsx.Rows) != 8 || strings.Join(xlsx.Rows[3][:7], "|") != want || !slices.Equal(xlsx.Names, []string{"Appointments", "Staff"}) {
			t.Fatalf("%s: got %+v", name, xlsx)
		}

		r.wantRows(name+".csv", r.readFile(r.sample(name+".csv"), locale), xlsx.Rows)
		r.wantRows(name+".tsv", r.readPasted(r.sample(name+".tsv")), xlsx.Rows)
	}
}

func TestSheetsAcceptOtherSeparatorsAndEncodings(t *testing.T) {
	r := openSheetReader(t)
	const csv = "Turnos, mayo\n\nName;Fee\nPérez, Ana;1,50\nO’Brien;2,00\n"
	want := [][]string{{"Turnos, mayo", ""}, {"", ""}, {"Name", "Fee"}, {"Pérez, Ana", "1,50"}, {"O’Brien", "2,00"}}
	for name, content := range map[string]string{
		"byte order mark":    "\ufeff" + csv,
		"separator line":     "sep=;\n" + csv,
		"tabs":               strings.ReplaceAll(csv, ";", "\t"),
		"bars":               strings.ReplaceAll(csv, ";", " | "),
		"CR":                 strings.ReplaceAll(csv, "\n", "\r"),
		"partly CRLF":        strings.Replace(csv, "\n", "\r\n", 3),
		"decomposed accents": strings.ReplaceAll(csv, "é", "e\u0301"),
		"many empty rows":    csv + strings.Repeat(";\n", 20_000),
		"Windows-1252":       strings.NewReplacer("é", "\xe9", "’", "\x92").Replace(csv),
		"UTF-16LE":           inUTF16("\ufeff"+csv, binary.LittleEndian),
		"UTF-16BE":           inUTF16("\ufeff"+csv, binary.BigEndian),
	} {
		r.wantRows(name, r.readFile(content, "es-AR"), want)
	}

	r.wantRows("one column", r.readFile("Phone\n5,49116E+12", "es-AR"), [][]string{{"Phone"}, {"5,49116E+12"}})
	r.wantRows("pasted quotes", r.readPasted("\"Tito\" Paz\t\"a\r\nb\"\r\nAna\t\"\r\nEva\t\""),
		[][]string{{`"Tito" Paz`, "a\nb"}, {"Ana", `"`}, {"Eva", `"`}})
}

func TestSheetsApplyNumberFormats(t *testing.T) {
	r := openSheetReader(t)
	const styles = `<numFmts><numFmt numFmtId="164" formatCode="&quot;+54 &quot;0"/><numFmt numFmtId="165" formatCode="[$$-409]0.00"/>
		</numFmts><cellXfs><xf/><xf numFmtId="14"/><xf numFmtId="11"/><xf numFmtId="3"/><xf numFmtId="164"/><xf numFmtId="165"/>
		<xf numFmtId="20"/></cellXfs>`
	for cell, want := range map[string]string{ // shown and exact
		`<c s="1"><v>46392</v></c>`:             "05/01/2027|05/01/2027",
		`<c s="1" t="d"><v>2027-01-05</v></c>`:  "05/01/2027|05/01/2027",
		`<c s="2"><v>5.491155550101E12</v></c>`: "5,49E+12|5491155550101",
		`<c s="3"><v>1155550101</v></c>`:        "1.155.550.101|1155550101",
		`<c s="4"><v>1155550101</v></c>`:        "+54 1155550101|+54 1155550101",
		`<c s="5"><v>1.5</v></c>`:               "$1,50|$1,50",
		`<c s="6"><v>0.583333333333333</v></c>`: "14:00|14:00",
		`<c t="e"><f>NA()</f><v>#N/A</v></c>`:   "#N/A|#N/A",
		`<c t="inlineStr"><is><r><t>a</t></r><r><t> </t></r><r><t>&#x1F600;</t></r><rPh><t>b</t></rPh></is></c>`: "a 😀|a 😀",
	} {
		got := r.readFile(r.workbook("<row>"+cell+"</row>", styles, ""), "pt-BR")
		if got.Error != "" || got.Rows[0][0]+"|"+got.Exact[0][0] != want {
			t.Errorf("%s: got %+v, want %s", cell, got, want)
		}
	}

	mac := r.workbook(`<row><c s="1"><v>44930</v></c></row>`, styles, `<workbookPr date1904="1"/>`)
	r.wantRows("dates since 1904", r.readFile(mac, "en-US"), [][]string{{"1/5/2027"}})
}

func TestSheetsLeaveOutHiddenRowsAndSheets(t *testing.T) {
	r := openSheetReader(t)
	want := r.readPasted(r.sample("appointments-en-US.tsv")).Rows
	clear(want[4])
	clear(want[6])

	got := r.readFile(r.sample("hidden.xlsx"), "en-US")
	r.wantRows("hidden.xlsx", got, want)
	if got.HiddenRows != 2 || len(got.Names) != 1 {
		t.Errorf("got %d hidden rows and the sheets %q, want 2 rows and one sheet", got.HiddenRows, got.Names)
	}
}

func TestSheetsAreParsedOutsideThePage(t *testing.T) {
	r := openSheetReader(t)
	_, err := chromedp.Run(r.ctx, chromedp.Evaluate[bool]("delete window.TextDecoder")) // now only a worker can decode a file
	r.must(err)

	row := "<row>" + strings.Repeat(`<c><v>5491155550101</v></c><c s="1"><v>46392.5</v></c>`, 4) + "</row>"
	const onlyFormatted = `<row r="1048576"><c r="XFD1048576" s="1"/></row>`
	for name, content := range map[string]string{
		"xlsx": r.workbook(strings.Repeat(row, 5000)+onlyFormatted, `<cellXfs><xf/><xf numFmtId="22"/></cellXfs>`, ""),
		"CSV":  strings.Repeat(strings.Repeat("5491155550101;05/01/2027 12:00;", 4)+"\n", 5000),
	} {
		got := r.readFile(content, "pt-BR")
		if len(got.Rows) != 5000 || got.Rows[4999][7] != "05/01/2027 12:00" {
			t.Errorf("%s: got %d rows (error %q), want 5,000 that end with a date", name, len(got.Rows), got.Error)
		}
		t.Logf("%s: %s", name, got.Timing)
	}
}

func TestSheetsAreRejectedWithTheCause(t *testing.T) {
	r := openSheetReader(t)
	huge := r.workbook(strings.Repeat(" ", 50_000_000), "", "")
	understated := []byte(huge)
	binary.LittleEndian.PutUint32(understated[strings.LastIndex(huge, "PK\x01\x02")+24:], 1000) // the last part's unpacked size

	for _, c := range []struct{ name, content, want string }{
		{"xls", r.sample("appointments-en-US.xls"), "format is .xls."},
		{"ods", r.sample("appointments-en-US.ods"), "format is .ods."},
		{"web page", "<html><table>", "format is HTML"},
		{"password", r.sample("password.xlsx"), "has a password"},
		{"truncated", r.sample("hidden.xlsx")[:3000], "damaged"},
		{"empty", "", "empty"},
		{"Mac Roman", "P\x8erez", "encoding"},
		{"DOS", "P\x82rez", "encoding"},
		{"mixed encodings", "Pérez\nP\xe9rez", "encoding"},
		{"unmarked UTF-16", inUTF16("Ana", binary.LittleEndian), "encoding"},
		{"open quote", "a,b\nc,\"d\ne,f", "Row 2 has a misplaced or unclosed quotation mark"},
		{"formula", r.workbook(`<row><c><f>1+1</f><v/></c></row>`, "", ""), "Row 1 has a formula without a result"},
		{"bytes", strings.Repeat("a", 5_000_001), "larger than 5 MB"},
		{"rows", strings.Repeat("a\n", 10_001), "Row 10001 is beyond the limit"},
		{"columns", strings.Repeat("a,", 101), "more than 100 columns"},
		{"unpacked", huge, "larger than 50 MB"},
		{"understated size", string(understated), "damaged"},
		{"distant row", r.workbook(`<row r="1048576"><c><v>1</v></c></row>`, "", ""), "Sheet “May”: Row 1048576 is beyond"},
		{"distant column", r.workbook(`<row><c r="XFD1"><v>1</v></c></row>`, "", ""), "more than 100 columns"},
	} {
		got := r.readFile(c.content, "en-US")
		if !strings.Contains(got.Error, c.want) {
			t.Errorf("%s: got the error %q, want %q", c.name, got.Error, c.want)
		}
		t.Logf("%s: %s", c.name, got.Timing)
	}
}
