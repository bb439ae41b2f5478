package cloud

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"time"
	"unicode/utf8"

	"session-manager/node/account"
	"session-manager/node/cloudapi"
	"session-manager/node/codes"
	"session-manager/node/lib/numberplan"
	"session-manager/node/lib/phonenumber"
	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/internal/jsonbody"
)

const (
	// paceWait is how many seconds a message may wait for the account's send pace. Cloud API clients don't retry
	// rejected messages.
	paceWait = "20"
	// maxCallbackData limits biz_opaque_callback_data, in characters.
	maxCallbackData = 512
)

// Messages handles POST /{id}/messages, which sends a message or marks one as read.
func (h *Handler) Messages(ctx context.Context, req *call.Request) call.Response {
	in := parseBody(req)
	if in.text("status") == "read" {
		return in.reportUnread(h.markRead(ctx, req, in))
	}
	input := cmp.Or(in.text("to"), in.text("recipient"))
	if input == "" {
		in.fail(metaMissingParam, "to is required: a phone number with its country code, or a group ID")
	}
	to, err := h.withCountryCode(ctx, req.Cliente, input)
	if err != nil {
		return req.Reject(codes.StoreUnavailable)
	}

	route, m, args := compose(in, to)
	if file, _ := m["file"].(map[string]string); file["media_id"] != "" {
		if id, ok := cloudapi.ParseMediaID(file["media_id"]); !ok || id.Cliente != req.Cliente {
			in.fail(metaUploadFailed, "This account has no file with the ID %q", file["media_id"])
		}
	}
	if in.failed() {
		return reject(req, in.err.metaError, in.err.details)
	}
	if quoted := cloudapi.ParseMessageID(in.object("context").text("message_id")); quoted != "" && m["to"] != nil {
		_, ok, err := h.find(ctx, req.Cliente, quoted)
		if err != nil {
			return rejectLookup(req, err)
		}
		if ok { // otherwise send it without the quote
			m["reply_to"] = quoted
		}
	}
	ignored := in.used.unread()
	if m["reply_to"] == nil && in.object("context").text("message_id") != "" {
		ignored = append(ignored, "context.message_id")
	}
	if reason := rejection(in, ignored); reason != "" {
		args = append(args, call.Arg{Name: call.Rejection, Value: reason})
	}

	resp := h.send(req, route, m, args)
	if to != input && m["to"] != nil && hasCode(&resp, codes.KeyReused) { // an earlier release sent it to the number as written
		m["to"] = input
		resp = h.send(req, route, m, args)
	}
	resp = sentResponse(input, resp)
	resp.Ignore(ignored)
	return resp
}

// withCountryCode gives a number the account's country code if it clearly lacks one. Meta does that too.
func (h *Handler) withCountryCode(ctx context.Context, c ownership.Cliente, input string) (string, error) {
	written, ok := numberplan.MayBeNational(input)
	if !ok || numberplan.IsPossible(written) && !phonenumber.LooksNational(input) {
		return input, nil
	}

	country, err := h.cfg.Country(ctx, c)
	if r, ok := numberplan.ReadingsIn(input, country); ok && (r.HasAreaCode || !numberplan.IsPossible(written)) {
		return r.National, nil
	}
	return input, err
}

// compose translates a message to a native request.
func compose(in object, input string) (route string, m sendBody, args []call.Arg) {
	kind := cmp.Or(in.text("type"), "text")
	if kind == "reaction" {
		r := in.object("reaction")
		id := cloudapi.ParseMessageID(r.require("message_id"))
		return "POST /messages/{id}/reaction", sendBody{"chat": recipient(input), "emoji": r.text("emoji")}, []call.Arg{{Name: "id", Value: id}}
	}
	m = sendBody{"to": recipient(input)}
	if translate, ok := translators[kind]; ok {
		translate(in, m)
	} else {
		in.fail(metaUnsupportedType, "Unknown type %q; use text, image, video, audio, document, sticker, location, contacts, reaction, "+
			"interactive or template", kind)
	}
	if data := in.text("biz_opaque_callback_data"); utf8.RuneCountInString(data) > maxCallbackData {
		in.fail(metaInvalidParam, "biz_opaque_callback_data must be at most %d characters", maxCallbackData)
	} else if data != "" {
		m["callback_data"] = data
	}
	if kind == "text" && wantsPreview(in.object("text")) {
		args = append(args, call.Arg{Name: call.CloudPreview, Value: "1"})
	}
	return "POST /send", m, args
}

// wantsPreview reports whether a text has preview_url set to true. A malformed value is ignored, because a preview never fails a send.
func wantsPreview(text object) bool {
	wanted, _ := jsonbody.Bool(text.in["preview_url"])
	return wanted && text.has("preview_url") // has marks the field as read
}

// recipient converts a Cloud API recipient to its native form.
func recipient(input string) string {
	if to, ok := cloudapi.ParseUserID(input); ok {
		return to
	}
	return input
}

// send sends a message. Audio without a type is sent as a voice note if its format allows that.
func (h *Handler) send(req *call.Request, route string, m sendBody, args []call.Arg) call.Response {
	if m["file"] != nil {
		req.Deadline = time.Now().Add(h.cfg.FileTimeout)
	}
	args = append(args, call.Arg{Name: call.Wait, Value: paceWait})
	if c, ok := m["choices"].(account.Choices); ok && c.Kind == account.ButtonChoices {
		args = append(args, call.Arg{Name: call.SharedNumbering, Value: "1"})
	}
	autoType, firstArgs := m["type"] == "", args
	if autoType { // with conversion, any sound would become a voice note
		m["type"], firstArgs = "voice", append(slices.Clone(args), call.Arg{Name: call.Unconverted, Value: "1"})
	}
	resp := h.native(req, route, m, firstArgs...)
	// nothing was sent, or an earlier attempt sent it as audio
	if autoType && (hasCode(&resp, codes.MediaUnsupported) || hasCode(&resp, codes.KeyReused)) {
		m["type"] = "audio"
		resp = h.native(req, route, m, args...)
	}
	if hasCode(&resp, codes.MediaUnknown) || hasCode(&resp, codes.MediaGone) { // makes the client upload the file again
		return rejectAs(req, metaUploadFailed, nativeError(&resp))
	}
	return resp
}

// sentBody is the response to a message that WhatsApp has acknowledged.
type sentBody struct {
	Product  string        `json:"messaging_product"`
	Contacts [1]contact    `json:"contacts"`
	Messages [1]messageRef `json:"messages"`
}

type contact struct {
	Input  string `json:"input"` // as given in the request
	Number string `json:"wa_id,omitempty"`
	User   string `json:"user_id,omitempty"`
}

type messageRef struct {
	ID string `json:"id"`
}

// sentResponse translates the native response to a send.
func sentResponse(input string, resp call.Response) call.Response {
	var sent struct {
		ID    string `json:"message_id"`
		Chat  string `json:"chat"`
		Phone string `json:"phone"`
		LID   string `json:"lid"`
	}
	if resp.Status != 200 || json.Unmarshal(resp.Body, &sent) != nil {
		return resp
	}
	to := contact{Input: input, Number: sent.Phone}
	if sent.Phone+sent.LID != "" {
		to.User = cloudapi.UserID(sent.LID, sent.Phone)
	} else {
		to.Number = sent.Chat // a group
	}
	resp.Body = call.JSON(resp.Status, sentBody{product, [1]contact{to}, [1]messageRef{{cloudapi.MessageID(sent.ID)}}}).Body
	return resp
}
