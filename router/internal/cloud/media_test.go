package cloud

import (
	"context"
	"strings"
	"testing"

	"session-manager/node/account"
	"session-manager/node/cloudapi"
	"session-manager/node/codes"
	"session-manager/router/call"
)

// fakeFiles holds one file and records the type of the last upload.
type fakeFiles struct {
	mimetype string
	rejected *codes.Code // error for uploads; nil accepts them
}

func (s *fakeFiles) Upload(req *call.Request) call.Response {
	if s.rejected != nil {
		return req.Reject(s.rejected, "Current state: X")
	}
	s.mimetype = req.File.Mimetype
	return call.JSON(200, map[string]string{"id": "51900000000000000007"})
}

func (s *fakeFiles) DescribeMedia(_ context.Context, req *call.Request, id cloudapi.MediaID) (f *account.ReceivedFile,
	rejected call.Response) {
	if id.Number != 7 {
		return nil, req.Reject(codes.MediaUnknown)
	}
	return &account.ReceivedFile{Size: 10, SHA256: "ab", Mimetype: "image/png"}, rejected
}

func (s *fakeFiles) ReadMedia(ctx context.Context, req *call.Request, id cloudapi.MediaID) call.Response {
	f, rejected := s.DescribeMedia(ctx, req, id)
	if f == nil {
		return rejected
	}
	return call.Response{Status: 200, File: f}
}

func (s *fakeFiles) DropMedia(ctx context.Context, req *call.Request, id cloudapi.MediaID) call.Response {
	if resp := s.ReadMedia(ctx, req, id); resp.Status != 200 {
		return resp
	}
	return call.NoContent
}

// An upload's type comes from the type or typeFile field, or else from the form part.
func TestUploadMediaType(t *testing.T) {
	for _, row := range []struct{ fields, part, want string }{
		{`{"messaging_product":"whatsapp","type":"image/png"}`, "image/jpeg", "image/png"},
		{`{"typeFile":"image/png"}`, "", "image/png"},
		{`{"type":"image"}`, "image/jpeg", "image/jpeg"},
		{`{}`, "application/octet-stream", ""},
	} {
		s := new(fakeFiles)
		req := &call.Request{Cliente: 51, Body: []byte(row.fields), File: &account.File{Mimetype: row.part}}
		if resp := New(Config{Files: s}).Upload(t.Context(), req); resp.Status != 200 || s.mimetype != row.want {
			t.Errorf("%s with a part of %s: %q, want %q", row.fields, row.part, s.mimetype, row.want)
		}
	}
	if resp := New(Config{}).Upload(t.Context(), &call.Request{Body: []byte(`{}`)}); codeOf(resp) != 131008 {
		t.Errorf("without a file: %s", resp.Body)
	}
}

// An account that isn't ready rejects uploads with the same errors as messages.
func TestUploadRejectedWhenNotReady(t *testing.T) {
	for state, want := range map[string]int{"QR_REQUIRED": 133010, "DISCONNECTED_BANNED": 131031, "RECONNECTING": 131016} {
		n := fakeAPI{responses: map[string][]call.Response{"GET /session": {{Status: 200, Body: []byte(`{"state":"` + state + `"}`)}}}}
		h := n.handler()
		h.cfg.Files = &fakeFiles{rejected: codes.SessionNotReady}
		req := &call.Request{Cliente: 51, Body: []byte(`{}`), File: new(account.File)}
		if resp := TranslateError(req, h.Upload(t.Context(), req)); codeOf(resp) != want {
			t.Errorf("%s: %d %s, want %d", state, resp.Status, resp.Body, want)
		}
	}
}

// A file's URL uses the base URL of the request.
func TestFilesByID(t *testing.T) {
	h := New(Config{Files: new(fakeFiles)})
	get := func(serve func(context.Context, *call.Request) call.Response, id string) call.Response {
		req := &call.Request{Cliente: 51, BaseURL: "https://sm.example:8443", Args: []call.Arg{{Name: "id", Value: id}}}
		return TranslateError(req, serve(t.Context(), req))
	}
	const mine, another = "51900000000000000007", "51900000000000000008"
	if resp := get(h.Get, mine); string(resp.Body) != `{"messaging_product":"whatsapp","id":"`+mine+`","url":"https://sm.example:8443/`+mine+
		`/content","mime_type":"image/png","sha256":"ab","file_size":10}` {
		t.Errorf("%d %s", resp.Status, resp.Body)
	}
	if resp := get(h.Content, mine); resp.File == nil {
		t.Errorf("%d %s", resp.Status, resp.Body)
	}
	if resp := get(h.Delete, mine); string(resp.Body) != `{"success":true}` {
		t.Errorf("%d %s", resp.Status, resp.Body)
	}
	for _, serve := range []func(context.Context, *call.Request) call.Response{h.Get, h.Content, h.Delete} {
		if resp := get(serve, another); !strings.Contains(string(resp.Body), `"code":100,"error_subcode":33`) {
			t.Errorf("unknown file: %d %s", resp.Status, resp.Body)
		}
	}
	if resp := get(h.Content, "51"); codeOf(resp) != 100 {
		t.Errorf("content of an account ID: %d %s", resp.Status, resp.Body)
	}
}

// Sending a missing file returns the error that makes clients upload it again.
func TestSendByMediaID(t *testing.T) {
	req := &call.Request{Cliente: 51}
	for id, row := range map[string]struct {
		native call.Response
		want   int
	}{
		"51900000000000000007": {sentTo("A", chat, ana, ""), 0}, "52900000000000000007": {want: 131053}, "abc": {want: 131053},
		"51900000000000000008": {req.Reject(codes.MediaUnknown), 131053}, "51900000000000000009": {req.Reject(codes.MediaGone), 131053},
	} {
		n := fakeAPI{responses: map[string][]call.Response{"POST /send": {row.native}}}
		req.Body = []byte(`{"to":"1","type":"image","image":{"id":"` + id + `"}}`)
		if resp := n.handler().Messages(t.Context(), req); codeOf(resp) != row.want {
			t.Errorf("%s: %d %s, want %d", id, resp.Status, resp.Body, row.want)
		}
		if want := `{"file":{"media_id":"` + id + `"},"to":"1","type":"image"}`; len(n.calls) > 0 && n.calls[0] != "POST /send "+want {
			t.Errorf("%s: %s, want %s", id, n.calls[0], want)
		}
	}
}
