package router

import (
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
)

const (
	anyFile  = `"file":{"url":"https://example.com/a"}`
	anyItem  = `{"type":"image",` + anyFile + `}`
	aButton  = `{"id":"a","title":"A"}`
	toPerson = `{"to":"5491100000002",`
)

func TestInvalidRichMessagesAreRejected(t *testing.T) {
	t.Parallel()
	r := startOwner(t, nil)
	items := func(list string) string { return `"type":"album","items":[` + list + `]` }
	native := func(options string) string {
		return `"choices":{"kind":"buttons","native":true,"options":[` + options + `]}`
	}
	long := `{"type":"image","file":{"data":"` + strings.Repeat("QUJD", 20_000) + `"}}` // long enough to be streamed to disk
	for fields, want := range map[string]string{
		items(anyItem): "with 2 to 30 entries",
		items(strings.Repeat(anyItem+",", 30) + anyItem):                            "with 2 to 30 entries",
		items(anyItem + `,{"type":"document",` + anyFile + `}`):                     "items[1]: type must be image or video",
		items(anyItem + `,{"type":"image"}`):                                        "items[1]: file must be",
		items(long + `,{"type":"image","file":{"data":"!"}}`):                       "data is not base64",
		items(long + `,{"type":"image","file":{"data":"QUJD","url":"http://a.b"}}`): "more files than items",
		items(long+","+anyItem) + `,"file":{"data":"QUJD"}`:                         "either one file or the files of an album",
		items(anyItem+","+anyItem) + `,"view_once":true`:                            "view_once can be set only",
		items(anyItem+","+anyItem) + `,"caption":"a"`:                               "There is no field caption",
		`"type":"document","view_once":true,` + anyFile:                             "view_once can be set only",
		`"type":"image","convert":"no",` + anyFile:                                  "convert must be true or false",
		`"type":"video_note","caption":"a",` + anyFile:                              "shows no caption",
		`"type":"image",` + anyFile + "," + native(aButton):                         "only with a text",
		`"message":"a",` + native(strings.Repeat(aButton+",", 3)+aButton):           "at most 3 options",
		`"message":"a","link_preview":{"url":"https://example.com"}`:                "url must appear in message",
		`"message":"a",` + native(aButton+","+aButton):                              "its own id",
		`"message":"a","link_preview":{"title":"b"}`:                                "message has no link",
		`"message":"a","link_preview":{"description":"b"}`:                          "title is required",
		`"message":"a","link_preview":{"title":"b","image":"ftp://a"}`:              "link_preview: image: url",
	} {
		got := fetch(t, "POST", "http://"+r.public+"/send", toPerson+fields+"}", cliente)
		if got.code != http.StatusBadRequest || !strings.Contains(got.body, want) {
			t.Errorf("%.200s: got %d %s, want %q", fields, got.code, got.body, want)
		}
	}
	if sent := r.fixture.session.(*fakeSession).messages(); len(sent) != 0 {
		t.Errorf("sent %+v", sent)
	}
}

func TestLinkPreviewDoesNotChangeTheHash(t *testing.T) {
	t.Parallel()
	const text = toPerson + `"message":"https://example.com"`
	plain := lastSent(t, "POST", "/send", text+"}")
	for value, wantPreview := range map[string]bool{`true`: true, `{"title":"a"}`: true, `false`: false, `"yes"`: false} {
		m := lastSent(t, "POST", "/send", text+`,"link_preview":`+value+"}")
		if m.BodyHash != plain.BodyHash || (m.LinkPreview != nil) != wantPreview {
			t.Errorf("%s: got %+v", value, m)
		}
	}
}

func TestPreviewImageAcceptsADataURL(t *testing.T) {
	t.Parallel()
	m := lastSent(t, "POST", "/send",
		toPerson+`"message":"www.example.com","link_preview":{"title":"a","image":"data:image/png;base64,QUJD"}}`)
	image := m.LinkPreview.Image
	if got, err := io.ReadAll(io.NewSectionReader(image.Content, 0, image.Size)); err != nil || string(got) != "ABC" {
		t.Errorf("got %q, %v", got, err)
	}
}

func TestCloudUploadDoesNotAcceptAlbumFiles(t *testing.T) {
	t.Parallel()
	got := fetch(t, "POST", "http://"+startOwner(t, nil).public+"/v21.0/51/media", formWithFiles("messaging_product", "whatsapp"), formType)
	if got.code != http.StatusBadRequest || !strings.Contains(got.body, "file is required") {
		t.Errorf("got %d %s, want 400", got.code, got.body)
	}
}

const formType = "Content-Type: multipart/form-data; boundary=b"

// formWithFiles returns a form of formType that has pairs of names and values, and a file in a part named "files".
func formWithFiles(fields ...string) (body string) {
	const part = "--b\r\nContent-Disposition: form-data; name="
	for pair := range slices.Chunk(fields, 2) {
		body += part + pair[0] + "\r\n\r\n" + pair[1] + "\r\n"
	}
	return body + part + "files; filename=a.jpg\r\n\r\nABC\r\n--b--\r\n"
}
