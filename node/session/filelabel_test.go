package session

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/samples"
	"session-manager/node/account"
	"session-manager/node/cloudapi"
)

const pdfType, unknownType = "application/pdf", "application/octet-stream"

var (
	pdfSample  = []byte("%PDF-1.4 hola")
	xlsxSample = samples.XLSX([]string{"hola"})
)

// wantDocument sends a document, and checks its name and type on the recipient's phone.
func (w *world) wantDocument(s *Session, key string, f account.File, name, mimetype string) {
	w.t.Helper()
	f.Type = "document"
	got := w.shown(friend, w.kind(s, key, account.Message{To: friend, File: &f})).File
	if got == nil || got.Filename != name || got.Mimetype != mimetype || got.Problem != "" {
		w.t.Errorf("%s: got %+v, want %q, %s", key, got, name, mimetype)
	}
}

func TestUploadedDocumentsArriveWithTheirNameAndType(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	for _, c := range []struct {
		data                           []byte
		part, filename, name, mimetype string
	}{
		{xlsxSample, "a.xlsx", "a.xlsx", "a.xlsx", samples.XLSXType},
		{pdfSample, "Factura 001/2026.pdf", "2026.pdf", "Factura 001-2026.pdf", pdfType},
		{pdfSample, "Factura 002/2026.pdf", "2026.pdf", "Factura 002-2026.pdf", pdfType}, // not mistaken for the previous upload
		{pdfSample, "blob", "blob", "file.pdf", pdfType},
		{pdfSample, "a\xf1o.pdf", "a\ufffdo.pdf", "año.pdf", pdfType},
		{[]byte("a;b"), "tmp1.csv", "Sales", "Sales.csv", "text/csv"},
	} {
		f := fileOf("", c.data)
		f.Mimetype, f.Filename, f.Disposition = unknownType, c.filename, `form-data; name="file"; filename="`+c.part+`"`
		w.wantDocument(s, c.name, *f, c.name, c.mimetype)
	}
}

func TestDocumentsFromURLsGetTheServersName(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	from := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/download.php":
			w.Header().Set("Content-Disposition", `attachment; filename*=UTF-8''a%C3%B1o%202026.xlsx`)
			w.Header().Set("Content-Type", "application/force-download")
			_, _ = w.Write(xlsxSample)
		case "/latest":
			w.Header().Set("Location", "/files/Price%20list.pdf?as=Price list")
			w.WriteHeader(http.StatusFound)
		case "/export":
			w.Header().Set("Content-Type", "text/csv")
			_, _ = w.Write([]byte("a;b"))
		default:
			_, _ = w.Write(pdfSample)
		}
	}))
	defer from.Close()
	w.wantDocument(s, "header", account.File{URL: from.URL + "/download.php?id=7"}, "año 2026.xlsx", samples.XLSXType)
	w.wantDocument(s, "caller", account.File{URL: from.URL + "/download.php", Filename: "Sales"}, "Sales.xlsx", samples.XLSXType)
	w.wantDocument(s, "redirect", account.File{URL: from.URL + "/latest"}, "Price list.pdf", pdfType)
	w.wantDocument(s, "type", account.File{URL: from.URL + "/export"}, "export.csv", "text/csv")
}

func TestDocumentsSentAgainGetTheirNameAndType(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	received := w.brought(m, mine, phone.Attachment{Data: xlsxSample, Filename: "blob", Mimetype: unknownType})
	of := &account.Reference{ID: received.MessageID}
	w.wantDocument(s, "received", account.File{Of: of}, "file.xlsx", samples.XLSXType)
	w.wantDocument(s, "renamed", account.File{Of: of, Filename: "Sales 1/2026"}, "Sales 1-2026.xlsx", samples.XLSXType)

	up := account.Upload{ID: cloudapi.NewUpload(51).String(), File: *fileOf("", pdfSample)}
	up.File.Mimetype, up.File.Filename = "binary/octet-stream", "a.pdf"
	if err := s.Do(t.Context(), &up); err != nil {
		t.Fatal(err)
	}
	w.wantDocument(s, "upload", account.File{MediaID: up.ID}, "a.pdf", pdfType)
	w.wantDocument(s, "renamed upload", account.File{MediaID: up.ID, Filename: "Factura 001/2026"}, "Factura 001-2026.pdf", pdfType)
	w.wantDocument(s, "misnamed upload", account.File{MediaID: up.ID, Filename: "b.docx"}, "b.pdf", pdfType)
}

func TestBrokenFilesAreRejectedUnlessAlreadySent(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	page := fileOf("document", []byte("<html><body>Please sign in</body></html>"))
	page.Filename = "invoice.pdf"
	for key, f := range map[string]*account.File{"page": page, "video": fileOf("video", samples.MP4(640, 360, 3000)[:100])} {
		m := account.Message{To: friend, Key: key, BodyHash: sha256.Sum256([]byte(key)), File: f}
		if _, err := s.Send(t.Context(), m); !errors.Is(err, account.ErrFileUnsupported) {
			t.Fatalf("%s: %v", key, err)
		}
		accepted := m // stands for the same request, delivered by a release that didn't check the file
		accepted.File = fileOf("document", pdfSample)
		first, err := s.Send(t.Context(), accepted)
		if err != nil {
			t.Fatal(err)
		}
		if again, err := s.Send(t.Context(), m); err != nil || !again.Replayed || again.MessageID != first.MessageID {
			t.Errorf("%s: the retry returned %+v, %v", key, again, err)
		}
	}
}

func TestDownloadsHaveANameWithAnExtension(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	w.pair(m)
	data := []byte("hola")
	sum := sha256.Sum256(data)
	for _, c := range []struct{ kind, mimetype, filename, want string }{
		{"image", "", "", fmt.Sprintf("image-%x.jpg", sum[:4])},
		{"image", "image/png", "", fmt.Sprintf("image-%x.png", sum[:4])},
		{"voice", "", "", fmt.Sprintf("voice-%x.ogg", sum[:4])},
		{"audio", "", "", fmt.Sprintf("audio-%x.m4a", sum[:4])},
		{"video_note", unknownType, "", fmt.Sprintf("video-%x.mp4", sum[:4])},
		{"sticker", "", "", fmt.Sprintf("sticker-%x.webp", sum[:4])},
		{"document", pdfType, "", fmt.Sprintf("document-%x.pdf", sum[:4])},
		{"document", pdfType, "Factura 001/2026", "Factura 001-2026.pdf"},
		{"document", "text/plain", "../notes.md", "notes.md"},
	} {
		file := &phone.Attachment{Data: data, Mimetype: c.mimetype, Filename: c.filename}
		id, err := w.emu.Write(friend, phone.Writing{To: mine, Type: c.kind, File: file})
		if err != nil {
			t.Fatal(err)
		}
		var record account.FileRecord
		w.eventually("the file's record", func() (ok bool) { record, ok, _ = m.File(t.Context(), id); return ok })
		got, err := w.engine.Fetch(t.Context(), 51, account.Settings{}, record.Message)
		if err != nil {
			t.Fatal(err)
		}
		if _ = got.Close(); got.Filename != c.want {
			t.Errorf("%+v: got %q", c, got.Filename)
		}
	}
}

// An upload doesn't say how its file will be sent.
func TestTruncatedUploadsCanBeSentOnlyAsDocuments(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	whole := picture(t)
	up := account.Upload{ID: cloudapi.NewUpload(51).String(), File: *fileOf("", whole[:len(whole)/2])}
	if err := s.Do(t.Context(), &up); err != nil {
		t.Fatal(err)
	}
	w.wantDocument(s, "document", account.File{MediaID: up.ID, Filename: "scan"}, "scan.png", "image/png")
	image := account.Message{To: friend, Key: "image", File: &account.File{Type: "image", MediaID: up.ID}}
	if _, err := s.Send(t.Context(), image); !errors.Is(err, account.ErrFileUnsupported) {
		t.Errorf("as an image: %v", err)
	}
}
