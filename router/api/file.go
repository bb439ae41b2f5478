package api

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	"session-manager/node/account"
	"session-manager/node/cloudapi"
	"session-manager/router/call"
	"session-manager/router/internal/form"
)

// File reads a message's file, either from the JSON or from the request's attachment.
func (r *Fields) File(req *call.Request, m *account.Message, kind string) {
	if req.File != nil && req.File.Parts != nil {
		r.Fail(partsNeedAlbum)
	}
	m.Text, m.File = r.Text("caption"), r.file(req, req.File, kind)
}

// file reads the fields file, mimetype and filename. attached is the content that came with the request, or nil.
func (r *Fields) file(req *call.Request, attached *account.File, kind string) *account.File {
	const want = `{"url"}, {"message_id"}, {"media_id"}, {"data"} with base64 content, or a multipart form part`
	f := Fields{Raw: Field[map[string]json.RawMessage](r, "file", want)}
	if f.Raw == nil && attached == nil {
		r.Fail("file must be %s", want)
		return nil
	}
	f.Only([]string{"url", "data", "message_id", "media_id", "chat", "sender", "mimetype", "filename"})
	file, doubt := f.fileSource(attached)
	req.RejectUnlessRetry(doubt)
	file.Type, file.OwnOnly = kind, !req.CanRead() && (file.Of != nil || file.MediaID != "")
	file.Mimetype = cmp.Or(f.Text("mimetype"), r.Text("mimetype"), file.Mimetype)
	file.Filename = cmp.Or(f.Text("filename"), r.Text("filename"), file.Filename)
	if f.Problem != "" {
		r.Fail("file: %s", f.Problem)
	}
	return file
}

// sourceFields are the fields that say where a file comes from.
var sourceFields = []string{"url", "data", "message_id", "media_id"}

// fileSource reads where a file comes from. There must be exactly one source, counting attached if it isn't nil. doubt is
// as in form.Form.
func (r *Fields) fileSource(attached *account.File) (file *account.File, doubt string) {
	file, sources := new(account.File), 0
	if attached != nil {
		*file = *attached
		sources++
	}
	if data := r.Text("data"); data != "" {
		decoded, err := form.DecodeData(data)
		if err == form.ErrEmpty {
			r.Fail("data is empty")
		} else if err != nil {
			r.Fail("data is not base64")
		} else {
			file = decoded.File
			doubt = decoded.Doubt
		}
		sources++
	}
	if file.URL = r.Text("url"); file.URL != "" {
		sources++
		if strings.HasPrefix(file.URL, "data:") {
			r.Fail("a data: URL belongs in data, not in url")
		} else if _, err := account.ParseURL(file.URL); err != nil {
			r.Fail("url %s", err)
		}
	}
	if id := r.Text("message_id"); id != "" {
		sources++
		file.Of, file.OfChat = &account.Reference{ID: id, Sender: r.Text("sender")}, r.Text("chat")
		if !account.IsMessageID(id) {
			r.Fail("message_id is not a valid message ID")
		}
	}
	if file.MediaID = r.Text("media_id"); file.MediaID != "" {
		sources++
	}
	if sources == 0 && string(r.Raw["data"]) == `""` {
		r.Fail("data is empty")
	} else if sources != 1 {
		r.Fail("exactly one of url, data, message_id and media_id is required")
	}
	return file, doubt
}

// fileOptions says how a file is sent.
type fileOptions struct {
	viewOnce bool
	convert  *bool
}

// fileOptions reads view_once and convert, and removes them from the object. The message for an unknown field doesn't list them, because
// the contract fixes that message.
func (r *Fields) fileOptions(kind string) fileOptions {
	o := fileOptions{viewOnce: r.Bool("view_once"), convert: Field[*bool](r, "convert", "true or false")}
	if o.viewOnce && !slices.Contains([]string{"image", "video", "voice"}, kind) {
		r.Fail("view_once can be set only for the types image, video and voice")
	}
	delete(r.Raw, "view_once")
	delete(r.Raw, "convert")
	return o
}

// hasForeignMediaID reports whether a message has a media ID that is malformed or belongs to another account.
func hasForeignMediaID(req *call.Request, m *account.Message) bool {
	for f := range m.Files() {
		if id, ok := cloudapi.ParseMediaID(f.MediaID); f.MediaID != "" && (!ok || id.Cliente != req.Cliente) {
			return true
		}
	}
	return false
}
