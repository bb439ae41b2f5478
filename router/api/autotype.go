package api

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strconv"

	"session-manager/node/account"
	"session-manager/node/media/convert"
	"session-manager/node/media/inspect"
	"session-manager/router/call"
	"session-manager/router/internal/jsonbody"
)

// autoType is the value of the field type that lets the node choose how a file is shown.
const autoType = `"auto"`

// WithAutoType calls handle with a request in which "type":"auto" is replaced by the chosen type, and names that type in a successful
// response. The request is therefore checked, hashed and stored as if the caller had named the type.
func (h *Handler) WithAutoType(ctx context.Context, req *call.Request, handle func(*call.Request) call.Response) call.Response {
	if !bytes.Contains(req.Body, []byte(autoType)) { // spares other requests a second decoding
		return handle(req)
	}
	in, err := jsonbody.Object(req.Body)
	if err != nil || string(in["type"]) != autoType {
		return handle(req)
	}

	chosen, err := h.ChooseType(ctx, req)
	if err != nil {
		return RejectError(req, err)
	}
	in["type"] = []byte(strconv.Quote(string(chosen)))

	resolved := *req
	resolved.Set(call.ChosenType, string(chosen))
	if resolved.Body, err = json.Marshal(in); err != nil {
		panic(err) // in was decoded from JSON
	}

	resp := handle(&resolved)
	if fields, ok := bytes.CutSuffix(resp.Body, []byte("}")); ok && resp.Status < http.StatusMultipleChoices {
		resp.Body = fmt.Appendf(nil, `%s,"type":%q}`, fields, resolved.Arg(call.ChosenType))
	}
	return resp
}

// ChooseType returns the type that suits the file of a request to POST /send. A URL is downloaded only when the message leaves, so its
// type is a guess from its name. A malformed request gets the type document, and is rejected when it is parsed.
func (h *Handler) ChooseType(ctx context.Context, req *call.Request) (inspect.Type, error) {
	in, _ := jsonbody.Object(req.Body)
	r := Fields{Raw: in}
	var m account.Message
	r.File(req, &m, "")

	programs := h.Converters.For(convert.ModeOf(Field[*bool](&r, "convert", "true or false")))
	switch f := m.File; {
	case r.Problem != "":
		return inspect.Document, nil
	case f.Content != nil:
		chosen, err := programs.ChooseType(ctx, io.NewSectionReader(f.Content, 0, f.Size), m.Text != "")
		if err != nil {
			return "", fmt.Errorf("%w: %v", account.ErrMediaBusy, err)
		}
		return chosen, nil
	case f.URL != "":
		u, _ := account.ParseURL(f.URL) // r.File has checked it
		names := inspect.Options{Mimetype: f.Mimetype, Filename: f.Filename, SourceName: inspect.NameInURLs(u, u)}
		return programs.ChooseTypeByName(names, m.Text != ""), nil
	}
	return "", fmt.Errorf("%w: type auto needs an upload, data or url; name the type for a message_id or media_id", account.ErrInvalidMessage)
}
