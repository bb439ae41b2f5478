package inspect

import (
	"math/rand/v2"
	"net/url"
	"strings"
	"testing"

	made "session-manager/bench/testkit/samples"
)

var (
	pdfFile   = []byte("%PDF-1.4\n1 0 obj\n<<>>\nendobj\n")
	xlsxFile  = made.XLSX([]string{"a", "b"})
	csvFile   = []byte("a;b\n1;2\n")
	oleFile   = append([]byte("\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1"), make([]byte, 2000)...)
	rawFile   = []byte("\x00\x01\x02\x03 no format")
	loginPage = []byte(`<!DOCTYPE html><html><body><form><input type="password"></form></body></html>`)
)

func TestDefaultTypesCountAsNoType(t *testing.T) {
	for _, mimetype := range []string{
		"", "application/octet-stream", "binary/octet-stream", "Application/Octet-Stream; charset=binary", "application/x-www-form-urlencoded",
		"application/force-download", "application/x-download", "application/unknown", "multipart/form-data", "*/*", "text/plain",
		"text/plain; charset=utf-8", "application/zip", "application/x-zip-compressed", "application/json", "document",
	} {
		for _, c := range []struct {
			file       []byte
			name, want string
		}{
			{xlsxFile, "a.xlsx", xlsxType}, {xlsxFile, "", xlsxType}, {pdfFile, "a.pdf", "application/pdf"}, {pdfFile, "", "application/pdf"},
			{oleFile, "A.XLS", xlsType}, {rawFile, "a.dwg", "image/vnd.dwg"}, {rawFile, "", binaryType},
		} {
			if got := inspect(t, c.file, Options{Type: Document, Mimetype: mimetype, Filename: c.name}).Mimetype; got != c.want {
				t.Errorf("%q as %q: got %s, want %s", c.name, mimetype, got, c.want)
			}
		}
	}
}

func TestDocumentsGetMatchingNamesAndTypes(t *testing.T) {
	const pdf = "application/pdf"
	noise := make([]byte, 8000)
	_, _ = rand.NewChaCha8([32]byte{}).Read(noise)
	unusualOrder := made.ZIP([2]string{"media/logo", string(noise)}, [2]string{"word/document.xml", "<document/>"})
	archive := made.ZIP([2]string{"a.txt", "a"})
	for _, c := range []struct {
		file           []byte
		opts           Options
		name, mimetype string
	}{
		{pdfFile, Options{SourceName: "blob"}, "file.pdf", pdf},
		{pdfFile, Options{Filename: "Invoice"}, "Invoice.pdf", pdf},
		{pdfFile, Options{Filename: "Invoice.PDF"}, "Invoice.PDF", pdf},
		{pdfFile, Options{Filename: "Acme S.A."}, "Acme S.A.pdf", pdf},
		{pdfFile, Options{Filename: "download.php"}, "download.pdf", pdf},
		{pdfFile, Options{Filename: "a.docx", Mimetype: docxType}, "a.pdf", pdf},
		{pdfFile, Options{Filename: "logo.ai"}, "logo.ai", pdf},
		{pdfFile, Options{Mimetype: "application/x-pdf;charset=UTF-8"}, "file.pdf", pdf},
		{pdfFile, Options{Mimetype: "application/pdf;filename=generated.pdf"}, "generated.pdf", pdf},
		{pdfFile, Options{Filename: "a.acme", Mimetype: "application/vnd.acme; v=2"}, "a.acme", "application/vnd.acme; v=2"},
		{pdfFile, Options{Filename: strings.Repeat("ñ", 200) + ".pdf"}, strings.Repeat("ñ", 125) + ".pdf", pdf},
		{[]byte("A PDF starts with %PDF-1.4"), Options{Filename: "notes.txt"}, "notes.txt", textType},
		{xlsxFile, Options{Filename: "a.xlsx", Mimetype: xlsType}, "a.xlsx", xlsxType},
		{xlsxFile, Options{Mimetype: "application/x-excel"}, "file.xlsx", xlsxType},
		{xlsxFile, Options{Filename: "a.xls"}, "a.xlsx", xlsxType},
		{xlsxFile, Options{Filename: "a.xlsm"}, "a.xlsm", "application/vnd.ms-excel.sheet.macroenabled.12"},
		{oleFile, Options{Filename: "encrypted.xlsx"}, "encrypted.xlsx", xlsxType},
		{unusualOrder, Options{Filename: "Contract"}, "Contract.docx", docxType},
		{archive, Options{Filename: "a.sketch"}, "a.sketch", zipType},
		{archive, Options{Filename: "a.csv"}, "a.csv.zip", zipType},
		{csvFile, Options{Filename: "a.csv", Mimetype: xlsType}, "a.csv", "text/csv"},
		{csvFile, Options{Filename: "a.csv", Mimetype: textType}, "a.csv", "text/csv"},
		{csvFile, Options{Filename: "Sales 2026.01", SourceName: "export.csv"}, "Sales 2026.01.csv", "text/csv"},
		{csvFile, Options{SourceName: "export", SourceType: "text/csv; charset=utf-8"}, "export.csv", "text/csv"},
		{csvFile, Options{SourceName: "export", SourceType: "text/html"}, "export.txt", textType},
		{csvFile, Options{Filename: "a.txt", Mimetype: "text/plain; charset=utf-8"}, "a.txt", "text/plain; charset=utf-8"},
		{csvFile, Options{Filename: ".gitignore"}, ".gitignore", textType},
		{rawFile, Options{Filename: "firmware.bin"}, "firmware.bin", binaryType},
		{made.OggOpus(10, 0), Options{Filename: "a.opus"}, "a.opus", opusType},
	} {
		c.opts.Type = Document
		if got := inspect(t, c.file, c.opts); got.Filename != c.name || got.Mimetype != c.mimetype {
			t.Errorf("%+v: got %q, %s, want %q, %s", c.opts, got.Filename, got.Mimetype, c.name, c.mimetype)
		}
	}
}

func TestSlashesAreDirectoriesOnlyInPaths(t *testing.T) {
	for name, want := range map[string]string{
		"Factura 001/2026.pdf": "Factura 001-2026.pdf", "INV/2026/00001.pdf": "INV-2026-00001.pdf", "factura/2026.pdf": "factura-2026.pdf",
		"TCP/IP guide.pdf": "TCP-IP guide.pdf", "/var/www/My files/a.pdf": "a.pdf", "./a.pdf": "a.pdf", "uploads/2026/a.pdf": "a.pdf",
		`C:\fakepath\a.pdf`: "a.pdf", "C:/Users/Ana/a.pdf": "a.pdf", `\\server\share\a.pdf`: "a.pdf", "A/../../b.pdf": "b.pdf",
		"a\u202efdp.exe": "afdp.exe", "..": "", "/": "",
	} {
		if got := CleanName(name); got != want {
			t.Errorf("%q: got %q, want %q", name, got, want)
		}
	}
}

func TestNameInDisposition(t *testing.T) {
	for header, want := range map[string]string{
		`attachment; filename="a \"b\"; c.pdf"`:                         `a "b"; c.pdf`,
		`attachment; filename="ano.pdf"; filename*=UTF-8''a%C3%B1o.pdf`: "año.pdf",
		`attachment; filename*=iso-8859-1'es'a%F1o.pdf`:                 "año.pdf",
		`attachment; filename*=UTF-8''100%2541.pdf`:                     "100%41.pdf",
		`attachment; FileName=Factura 001/2026.pdf; size=3`:             "Factura 001/2026.pdf",
		`filename="a.pdf"`:                                          "a.pdf",
		`inline; filename="a%C3%B1o%202026.pdf"`:                    "año 2026.pdf",
		`inline; filename="50% off 10%de.pdf"`:                      "50% off 10%de.pdf",
		"inline; filename=\"a\xf1o.pdf\"":                           "año.pdf",
		`form-data; name=file; filename="=?utf-8?B?YcOxby5wZGY=?="`: "año.pdf",
		`form-data; name=file; filename="C:\Users\a.pdf"`:           `C:\Users\a.pdf`,
		`attachment`: "",
	} {
		if got := NameInDisposition(header); got != want {
			t.Errorf("%s: got %q, want %q", header, got, want)
		}
	}
}

func TestNameInURLs(t *testing.T) {
	for _, c := range [][3]string{
		{"/a%C3%B1o%202026.pdf?x=1", "/", "año 2026.pdf"},
		{"/Factura%20001%2F2026.pdf", "/", "Factura 001/2026.pdf"},
		{"/invoice.pdf", "/blobs/9f8e.pdf", "invoice.pdf"},
		{"/download.php?id=7", "/files/invoice.pdf", "invoice.pdf"},
		{"/download.php?file=invoice.pdf", "/", "invoice.pdf"},
		{"/download.php?name=secret", "/", "download"},
		{"/a.pdf;jsessionid=1", "/", "a.pdf"},
		{"/files/", "/files/", ""},
	} {
		first, _ := url.Parse(c[0])
		last, _ := url.Parse(c[1])
		if got := NameInURLs(first, last); got != c[2] {
			t.Errorf("%s, then %s: got %q, want %q", c[0], c[1], got, c[2])
		}
	}
}

func TestPagesUnderBinaryTypesAreRejected(t *testing.T) {
	failure := []byte(`{"error":"token expired"}`)
	for _, opts := range []Options{
		{Filename: "invoice.pdf"}, {Mimetype: "application/pdf"}, {Filename: "invoice.pdf", Mimetype: "text/html"}, {Mimetype: zipType},
		{Filename: "Invoice", SourceName: "7.pdf", SourceType: "text/html"}, {SourceType: "application/pdf"}, {Filename: "a.xlsx"},
		{Filename: "a.xls"}, {Filename: "a.doc"}, {Filename: "a.mp3"},
	} {
		opts.Type = Document
		if page, text := rejection(t, loginPage, opts), rejection(t, failure, opts); !strings.Contains(page, "HTML") ||
			!strings.Contains(text, "JSON") {
			t.Errorf("%+v: %s; %s", opts, page, text)
		}
	}
	for name, file := range map[string][]byte{
		"page.html": loginPage, "page.txt": loginPage, "data.json": failure, "data.acme": failure, "truncated.pdf": pdfFile[:6],
		"text.pdf": csvFile, "export.xls": []byte("<html><body><table><tr><td>1</td></tr></table></body></html>"),
		"letter.doc": []byte("<html><body><p>Dear Ana</p></body></html>"), "warning.pdf": append([]byte("<br /><b>Notice</b>\n"), pdfFile...),
	} {
		if got := inspect(t, file, Options{Type: Document, Filename: name}).Filename; got != name {
			t.Errorf("%s was renamed to %s", name, got)
		}
	}
}
