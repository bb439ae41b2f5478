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

// A Cloud API client uploads a file, sends it by its ID, deletes it, and downloads a received file by its ID.
func TestCloudAPIFiles(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1)
	c := f.accounts[0]
	node := f.nonOwner(c)
	content := []byte("%PDF-1.4 " + string(bytes.Repeat([]byte("0123456789abcdef"), 100_000)))

	body := new(bytes.Buffer)
	form := multipart.NewWriter(body)
	part, err := form.CreatePart(textproto.MIMEHeader{"Content-Disposition": {`form-data; name="file"; filename="a.pdf"`},
		"Content-Type": {"application/octet-stream"}})
	f.must(err)
	_, err = part.Write(content)
	f.must(err)
	f.must(form.WriteField("type", "application/pdf"))
	f.must(form.WriteField("messaging_product", "whatsapp"))
	f.must(form.Close())
	request, err := http.NewRequestWithContext(waitCtx(t), http.MethodPost, node.URL()+"/v22.0/"+c.String()+"/media", body)
	f.must(err)
	request.Header.Set("Content-Type", form.FormDataContentType())
	response, err := http.DefaultClient.Do(request)
	f.must(err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	f.must(err)
	var uploaded struct{ ID string }
	if err := json.Unmarshal(text, &uploaded); err != nil || response.StatusCode != http.StatusOK {
		t.Fatalf("%d %s", response.StatusCode, text)
	}

	checkDownload := func(id, mimetype string) {
		t.Helper()
		var file struct {
			URL  string `json:"url"`
			Type string `json:"mime_type"`
			Size int    `json:"file_size"`
		}
		for _, n := range f.Nodes() {
			f.mustDo(n, "GET", "/"+id, c, nil, http.StatusOK, &file)
			response, err := http.Get(file.URL)
			f.must(err)
			got, err := io.ReadAll(response.Body)
			f.must(err)
			f.must(response.Body.Close())
			if want := n.URL() + "/" + id + "/content"; file.URL != want || !bytes.Equal(got, content) || file.Type != mimetype ||
				file.Size != len(content) || response.Header.Get("Content-Type") != mimetype || response.ContentLength != int64(len(content)) {
				t.Errorf("%s: got %+v, status %d, %d bytes, headers %v", id, file, response.StatusCode, len(got), response.Header)
			}
		}
	}
	checkDownload(uploaded.ID, "application/pdf")
	var sent cloudSent
	f.mustDo(node, "POST", "/N/messages", c, object{"to": f.ana, "type": "document",
		"document": object{"id": uploaded.ID, "filename": "b.pdf"}},
		http.StatusOK, &sent)
	testwait.Eventually(t, "the document to arrive", func() bool {
		inbox, err := f.Emulator.Inbox(waitCtx(t), f.ana)
		f.must(err)
		for _, m := range inbox {
			if m.ID == sent.id() && m.File != nil && m.File.Problem == "" && m.File.Filename == "b.pdf" {
				return true
			}
		}
		return false
	})
	f.mustDo(node, "DELETE", "/"+uploaded.ID, c, nil, http.StatusOK, nil)
	f.mustDo(node, "GET", "/"+uploaded.ID, c, nil, http.StatusBadRequest, nil)
	f.mustDo(node, "GET", "/"+uploaded.ID+"/content", c, nil, http.StatusBadRequest, nil)
	f.mustDo(node, "POST", "/N/media", c, nil, http.StatusBadRequest, nil)
	f.mustDo(node, "POST", "/N/messages", c, object{"to": f.ana, "type": "document", "document": object{"id": uploaded.ID}},
		http.StatusBadRequest, nil)

	id, err := f.Emulator.Write(waitCtx(t), f.ana, phone.SendRequest{To: cluster.NumberOf(c), Type: "document",
		File: &phone.Attachment{Data: content, Filename: "c.pdf", Mimetype: "application/pdf"}})
	f.must(err)
	incoming := f.waitEvent(c, func(e *envelope) bool { return fmt.Sprint(e.Payload["id"]) == id })
	checkDownload(cloudapi.MediaID{Cliente: c, Number: *incoming.Sequence}.String(), "application/pdf")
}
