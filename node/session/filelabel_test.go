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
func (fx *fixture) wantDocument(s *Session, key string, f account.File, name, mimetype string) {
	fx.t.Helper()
	f.Type = "document"
	got := fx.waitShown(friend, fx.mustSend(s, key, account.Message{To: friend, File: &f})).File
	if got == nil || got.Filename != name || got.Mimetype != mimetype || got.Problem != "" {
		fx.t.Errorf("%s: got %+v, want %q, %s", key, got, name, mimetype)
	}
}

func TestUploadedDocumentsArriveWithTheirNameAndType(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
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
		fx.wantDocument(s, c.name, *f, c.name, c.mimetype)
	}
}

func TestDocumentsFromURLsGetTheServersName(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	origin := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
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
	defer origin.Close()
	fx.wantDocument(s, "header", account.File{URL: origin.URL + "/download.php?id=7"}, "año 2026.xlsx", samples.XLSXType)
	fx.wantDocument(s, "caller", account.File{URL: origin.URL + "/download.php", Filename: "Sales"}, "Sales.xlsx", samples.XLSXType)
	fx.wantDocument(s, "redirect", account.File{URL: origin.URL + "/latest"}, "Price list.pdf", pdfType)
	fx.wantDocument(s, "type", account.File{URL: origin.URL + "/export"}, "export.csv", "text/csv")
}

func TestDocumentsSentAgainGetTheirNameAndType(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	received := fx.receiveDocument(acct, mine, phone.Attachment{Data: xlsxSample, Filename: "blob", Mimetype: unknownType})
	of := &account.Reference{ID: received.MessageID}
	fx.wantDocument(s, "received", account.File{Of: of}, "file.xlsx", samples.XLSXType)
	fx.wantDocument(s, "renamed", account.File{Of: of, Filename: "Sales 1/2026"}, "Sales 1-2026.xlsx", samples.XLSXType)

	up := account.Upload{ID: cloudapi.NewUpload(51).String(), File: *fileOf("", pdfSample)}
	up.File.Mimetype, up.File.Filename = "binary/octet-stream", "a.pdf"
	if err := s.Do(t.Context(), &up); err != nil {
		t.Fatal(err)
	}
	fx.wantDocument(s, "upload", account.File{MediaID: up.ID}, "a.pdf", pdfType)
	fx.wantDocument(s, "renamed upload", account.File{MediaID: up.ID, Filename: "Factura 001/2026"}, "Factura 001-2026.pdf", pdfType)
	fx.wantDocument(s, "misnamed upload", account.File{MediaID: up.ID, Filename: "b.docx"}, "b.pdf", pdfType)
}

func TestBrokenFilesAreRejectedUnlessAlreadySent(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	page := fileOf("document", []byte("<html><body>Please sign in</body></html>"))
	page.Filename = "invoice.pdf"
	for key, f := range map[string]*account.File{"page": page, "video": fileOf("video", samples.MP4(640, 360, 3000)[:100])} {
		m := account.Message{To: friend, Key: key, BodyHash: sha256.Sum256([]byte(key)), File: f}
		if _, err := s.Send(t.Context(), m); !errors.Is(err, account.ErrFileUnsupported) {
			t.Fatalf("%s: %v", key, err)
		}
		accepted := m // represents the same request, sent by a release that didn't check the file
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
	fx := newFixture(t)
	acct := newFakeAccount(t)
	fx.pair(acct)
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
		id, err := fx.emu.Write(friend, phone.SendRequest{To: mine, Type: c.kind, File: file})
		if err != nil {
			t.Fatal(err)
		}
		var record account.FileRecord
		fx.eventually("the file's record", func() (ok bool) { record, ok, _ = acct.File(t.Context(), id); return ok })
		got, err := fx.engine.Fetch(t.Context(), 51, account.Settings{}, record.Message)
		if err != nil {
			t.Fatal(err)
		}
		if _ = got.Close(); got.Filename != c.want {
			t.Errorf("%+v: got %q", c, got.Filename)
		}
	}
}

// An upload doesn't specify the message type, so the check happens when it is sent.
func TestTruncatedUploadsCanBeSentOnlyAsDocuments(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	whole := grayPNG(t)
	up := account.Upload{ID: cloudapi.NewUpload(51).String(), File: *fileOf("", whole[:len(whole)/2])}
	if err := s.Do(t.Context(), &up); err != nil {
		t.Fatal(err)
	}
	fx.wantDocument(s, "document", account.File{MediaID: up.ID, Filename: "scan"}, "scan.png", "image/png")
	image := account.Message{To: friend, Key: "image", File: &account.File{Type: "image", MediaID: up.ID}}
	if _, err := s.Send(t.Context(), image); !errors.Is(err, account.ErrFileUnsupported) {
		t.Errorf("as an image: %v", err)
	}
}
