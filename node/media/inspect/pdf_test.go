package inspect

import (
	"bytes"
	"compress/zlib"
	"fmt"
	"io"
	"runtime"
	"slices"
	"strings"
	"testing"
)

// pageTree returns the objects of a PDF with n pages, which are numbered from 1.
func pageTree(n int) []string {
	var kids strings.Builder
	for i := range n {
		fmt.Fprintf(&kids, "%d 0 R ", 3+i)
	}
	return append([]string{
		`<</Type/Catalog /Lang (a \) (b) >>) /ID <3e3e> % /Pages 9 0 R` + "\n/Pages 2 0 R>>",
		fmt.Sprintf("<</Type /Pages /MediaBox [0 0 595.3 841.9] /Kids [%s] /Count %d>>", kids.String(), n),
	}, slices.Repeat([]string{"<</Type /Page /Parent 2 0 R>>"}, n)...)
}

// appendRevision appends objects that are numbered from first, a cross-reference table, and a trailer with extra entries.
func appendRevision(file []byte, first int, objects []string, extra string) []byte {
	table := fmt.Sprintf("xref\n0 1\n0000000000 65535 f \n%d %d\n", first, len(objects))
	for i, object := range objects {
		table += fmt.Sprintf("%010d 00000 n \n", len(file))
		file = fmt.Appendf(file, "%d 0 obj\n%s\nendobj\n", first+i, object)
	}
	return fmt.Appendf(file, "%strailer\n<</Size 9999 /Root 1 0 R %s>>\nstartxref\n%d\n%%%%EOF\n", table, extra, len(file))
}

func plainPDF(objects ...string) []byte { return appendRevision([]byte("%PDF-1.4\n"), 1, objects, "") }

// lastSection returns the offset of a PDF's newest cross-reference section.
func lastSection(file []byte) string {
	words := strings.Fields(string(file))
	return words[len(words)-2]
}

func appendFlateStream(file []byte, number int, entries string, data []byte) []byte {
	var b bytes.Buffer
	z := zlib.NewWriter(&b)
	_, _ = z.Write(data)
	_ = z.Close()
	const format = "%d 0 obj\n<<%s /Filter /FlateDecode /Length %d>>\nstream\r\n%s\nendstream\nendobj\n"
	return fmt.Appendf(file, format, number, entries, b.Len(), b.Bytes())
}

// compressedPDF puts up to 200 objects into an object stream. Extra entries override those of the cross-reference stream.
func compressedPDF(objects []string, extra string) []byte {
	const header = "%PDF-1.5\n"
	var index, body string
	stream, rows := len(objects)+1, [][3]byte{{}}
	for i, object := range objects {
		index, body = index+fmt.Sprintf("%d %d ", i+1, len(body)), body+object+"\n"
		rows = append(rows, [3]byte{xrefInStream, byte(stream), byte(i)})
	}
	var predicted []byte
	var above [3]byte
	for _, row := range append(rows, [3]byte{xrefInFile, byte(len(header))}) {
		predicted, above = append(predicted, 2, row[0]-above[0], row[1]-above[1], row[2]-above[2]), row
	}
	entries := fmt.Sprintf("/Type /ObjStm /N %d /First %d", len(objects), len(index))
	file := appendFlateStream([]byte(header), stream, entries, []byte(index+body))
	entries = fmt.Sprintf("/Type /XRef /Root 1 0 R /Size %d /W [1 1 1] /DecodeParms <</Predictor 12 /Columns 3>> %s", stream+1, extra)
	return fmt.Appendf(appendFlateStream(file, stream+1, entries, predicted), "startxref\n%d\n%%%%EOF\n", len(file))
}

func countPages(t testing.TB, file []byte) int {
	return pdfPages(t.Context(), io.NewSectionReader(bytes.NewReader(file), 0, int64(len(file))))
}

func TestPDFPages(t *testing.T) {
	plain, compressed, catalog := plainPDF(pageTree(3)...), compressedPDF(pageTree(7), ""), pageTree(0)[0]
	for name, c := range map[string]struct {
		file []byte
		want int
	}{
		"a table":                      {plain, 3},
		"object streams":               {compressed, 7},
		"an update that removes pages": {appendRevision(slices.Clone(plain), 2, pageTree(2)[1:2], "/Prev "+lastSection(plain)), 2},
		"a table that adds a stream":   {appendRevision(slices.Clone(compressed), 20, nil, "/XRefStm "+lastSection(compressed)), 7},
		"a count in its own object":    {plainPDF(catalog, "<</Type/Pages/Kids[4 0 R]/Count 3 0 R>>", "12"), 12},
		"a loop of sections":           {appendRevision([]byte("%PDF-1.4\n"), 1, pageTree(3), "/Prev "+lastSection(plain)), 3},

		"no PDF":                    {[]byte("startxref"), 0},
		"truncated":                 {plain[:len(plain)-40], 0},
		"shifted offsets":           {append([]byte("Warning: headers already sent\n"), plain...), 0},
		"a damaged update":          {appendRevision(slices.Clone(plain), 20, nil, "/XRefStm 3 /Prev "+lastSection(plain)), 0},
		"a count below the kids":    {plainPDF(catalog, "<</Type/Pages/Kids[3 0 R 4 0 R]/Count 1>>"), 0},
		"a count above the objects": {plainPDF(catalog, "<</Type/Pages/Kids[3 0 R]/Count 1000000>>"), 0},
		"an outline's count":        {plainPDF(catalog, "<</Type/Outlines/Kids[3 0 R]/Count 1>>"), 0},
	} {
		if got := countPages(t, c.file); got != c.want {
			t.Errorf("%s: got %d pages, want %d", name, got, c.want)
		}
	}
}

func TestPDFPagesBoundsMemory(t *testing.T) {
	const xref = "/Type /XRef /Root 1 0 R /Size 2 /W [1 1 1]"
	withStream := func(data []byte) []byte {
		return append(appendFlateStream([]byte("%PDF-1.5\n"), 2, xref, data), "startxref\n9\n%%EOF"...)
	}
	for name, file := range map[string][]byte{
		"a compression bomb":      withStream(make([]byte, 64<<20)),
		"a stream within itself":  withStream([]byte{0, 0, 0, xrefInStream, 1, 0}),
		"a reference to itself":   plainPDF("1 0 R"),
		"deep nesting":            plainPDF(strings.Repeat("[", 8<<20)),
		"an endless name":         plainPDF("/" + strings.Repeat("a", 32<<20)),
		"a compressed long array": compressedPDF([]string{"[" + strings.Repeat("/", 2_000_000) + "]"}, ""),
		"a huge number of rows":   compressedPDF(pageTree(1), "/Size 999999999999 /Root 99999999999 0 R"),
		"huge fields":             compressedPDF(pageTree(1), "/W [999999999999 999999999999 1]"),
		"huge rows for predictor": compressedPDF(pageTree(1), "/DecodeParms <</Predictor 12 /Columns 999999999999>>"),
	} {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		pages := countPages(t, file)
		runtime.ReadMemStats(&after)
		if allocated := after.TotalAlloc - before.TotalAlloc; pages != 0 || allocated > 24<<20 {
			t.Errorf("%s: %d pages, %d bytes of memory", name, pages, allocated)
		}
	}
}

func TestPDFPagesReadsLittleOfALargeFile(t *testing.T) {
	file := plainPDF(append(pageTree(3), slices.Repeat([]string{"(" + strings.Repeat("x", 1000) + ")"}, 2000)...)...)
	if got := pdfPages(t.Context(), io.NewSectionReader(&limitedReaderAt{bytes.NewReader(file), 16 << 10}, 0, int64(len(file)))); got != 3 {
		t.Errorf("got %d pages from 16 KB of reads, want 3", got)
	}
}

func FuzzPDFPages(f *testing.F) {
	f.Add(plainPDF(pageTree(2)...))
	f.Add(compressedPDF(pageTree(2), "/Index [0 2 2 4]"))
	f.Add([]byte("%PDF-1.5\n1 0 obj<</Type/ObjStm/First 4/Length 19>>stream\n2 0 <</Pages 2 0 R>>\n" +
		"3 0 obj<</Type/XRef/Root 2 0 R/Index[1 2]/W[1 1 0]/Length 4>>stream\n\x01\x09\x02\x01\nstartxref 78"))
	f.Fuzz(func(t *testing.T, file []byte) {
		if pages := countPages(t, file); pages < 0 || pages > len(file) {
			t.Errorf("%d pages in %d bytes", pages, len(file))
		}
	})
}
