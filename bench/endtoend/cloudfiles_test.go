package endtoend_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"mime/multipart"
	"net/http"
	"net/textproto"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/cloudapi"
	"session-manager/node/lib/testwait"
)

// Software for Meta's Cloud API uploads a file, sends it by its ID, as another type too, and reads what people have sent by such an ID.
func TestCloudFiles(t *testing.T) {
	t.Parallel()
	w := joinShared(t, cluster.SQLite, 1)
	c := w.clientes[0]
	at := w.another(c)
	content := []byte("%PDF-1.4 " + string(bytes.Repeat([]byte("0123456789abcdef"), 100_000)))

	body := new(bytes.Buffer)
	form := multipart.NewWriter(body)
	part, err := form.CreatePart(textproto.MIMEHeader{"Content-Disposition": {`form-data; name="file"; filename="a.pdf"`},
		"Content-Type": {"application/octet-stream"}})
	w.must(err)
	_, err = part.Write(content)
	w.must(err)
	w.must(form.WriteField("type", "application/pdf"))
	w.must(form.WriteField("messaging_product", "whatsapp"))
	w.must(form.Close())
	request, err := http.NewRequestWithContext(waitCtx(t), http.MethodPost, at.URL()+"/v22.0/"+c.String()+"/media", body)
	w.must(err)
	request.Header.Set("Content-Type", form.FormDataContentType())
	answer, err := http.DefaultClient.Do(request)
	w.must(err)
	defer answer.Body.Close()
	text, err := io.ReadAll(answer.Body)
	w.must(err)
	var uploaded struct{ ID string }
	if err := json.Unmarshal(text, &uploaded); err != nil || answer.StatusCode != http.StatusOK {
		t.Fatalf("%d %s", answer.StatusCode, text)
	}

	same := func(id, mimetype string) {
		t.Helper()
		var file struct {
			URL  string `json:"url"`
			Type string `json:"mime_type"`
			Size int    `json:"file_size"`
		}
		for _, n := range w.Nodes() {
			w.ask(n, "GET", "/"+id, c, nil, http.StatusOK, &file)
			answer, err := http.Get(file.URL)
			w.must(err)
			got, err := io.ReadAll(answer.Body)
			w.must(err)
			w.must(answer.Body.Close())
			if want := n.URL() + "/" + id + "/content"; file.URL != want || !bytes.Equal(got, content) || file.Type != mimetype ||
				file.Size != len(content) || answer.Header.Get("Content-Type") != mimetype || answer.ContentLength != int64(len(content)) {
				t.Errorf("%s: %+v, %d with %d bytes, %v", id, file, answer.StatusCode, len(got), answer.Header)
			}
		}
	}
	same(uploaded.ID, "application/pdf")
	var sent cloudSent
	w.ask(at, "POST", "/N/messages", c, object{"to": w.ana, "type": "document", "document": object{"id": uploaded.ID, "filename": "b.pdf"}},
		http.StatusOK, &sent)
	testwait.Eventually(t, "the document", func() bool {
		inbox, err := w.Emulator.Inbox(waitCtx(t), w.ana)
		w.must(err)
		for _, m := range inbox {
			if m.ID == sent.id() && m.File != nil && m.File.Problem == "" && m.File.Filename == "b.pdf" {
				return true
			}
		}
		return false
	})
	w.ask(at, "DELETE", "/"+uploaded.ID, c, nil, http.StatusOK, nil)
	w.ask(at, "GET", "/"+uploaded.ID, c, nil, http.StatusBadRequest, nil)
	w.ask(at, "GET", "/"+uploaded.ID+"/content", c, nil, http.StatusBadRequest, nil)
	w.ask(at, "POST", "/N/media", c, nil, http.StatusBadRequest, nil)
	w.ask(at, "POST", "/N/messages", c, object{"to": w.ana, "type": "document", "document": object{"id": uploaded.ID}},
		http.StatusBadRequest, nil)

	id, err := w.Emulator.Write(waitCtx(t), w.ana, phone.Writing{To: cluster.NumberOf(c), Type: "document",
		File: &phone.Attachment{Data: content, Filename: "c.pdf", Mimetype: "application/pdf"}})
	w.must(err)
	came := w.event(c, func(e *envelope) bool { return fmt.Sprint(e.Payload["id"]) == id })
	same(cloudapi.MediaID{Cliente: c, Number: *came.Sequence}.String(), "application/pdf")
}
