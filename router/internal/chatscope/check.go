package chatscope

import (
	"encoding/json"
	"fmt"
	"strings"

	"session-manager/node/address"
	"session-manager/router/call"
	"session-manager/router/internal/jsonbody"
	"session-manager/router/internal/rest"
)

// The checks read a request with the same functions as the handlers. They reject what they can't read instead of leaving that to the
// handler, which may belong to another release and find a chat in it.

// check returns an error if a request names a chat that its key doesn't cover.
type check func(g *Guard, req *call.Request) error

// narrowed is the check of a route that names no chat, and whose handler keeps to call.Request.Chats.
func narrowed(*Guard, *call.Request) error { return nil }

// narrowedTo is like narrowed, for a route with an optional query parameter that names a chat.
func narrowedTo(name string) check {
	return func(g *Guard, req *call.Request) error {
		if req.Arg(name) == "" {
			return nil
		}
		return inArg(name)(g, req)
	}
}

// inArg checks the chat in a parameter of the path or the query.
func inArg(name string) check {
	return func(g *Guard, req *call.Request) error {
		jid, err := g.checkChat(req, name, req.Arg(name))
		if err == nil { // leave the handler neither a second value nor a spelling that it may read differently
			req.Set(name, address.Short(jid))
		}
		return err
	}
}

// checkRecipientFilter checks a request for a list, which must name one recipient.
func (g *Guard) checkRecipientFilter(req *call.Request) error {
	if !req.HasArg("to") {
		return forbiddenError("needs the parameter to, with one of them")
	}
	return inArg("to")(g, req)
}

// checkLID checks the path of GET /lids/{lid}, where bare digits are a LID.
func (g *Guard) checkLID(req *call.Request) error {
	lid := req.Arg("lid")
	if !strings.Contains(lid, "@") {
		lid += address.LIDSuffix
	}
	_, err := g.checkChat(req, "lid", lid)
	return err
}

// inBody checks the chats in fields of the body.
func inBody(names ...string) check {
	return func(g *Guard, req *call.Request) error {
		body, err := readBody(req)
		for _, name := range names {
			if err == nil {
				err = g.checkField(req, name, body[name])
			}
		}
		return err
	}
}

// object holds the fields of a JSON object.
type object = map[string]json.RawMessage

// readBody returns the fields of a request. Package edge has already converted a multipart form to JSON.
func readBody(req *call.Request) (object, error) {
	body, err := jsonbody.Object(req.Body)
	if err != nil {
		return nil, rest.InvalidError(req.DescribeBodyError(err))
	}
	return body, nil
}

// checkMessage checks the body of POST /send or POST /outbox. Nothing may make a node request a URL, because a URL can carry data out.
func (g *Guard) checkMessage(req *call.Request) error {
	body, err := readBody(req)
	if err != nil {
		return err
	}
	if err := g.checkField(req, "to", body["to"]); err != nil {
		return err
	}
	if wanted, ok := jsonbody.Bool(body["link_preview"]); wanted || !ok && isSet(body["link_preview"]) {
		return forbiddenError("can't use link_preview")
	}
	var items []object
	if raw := body["items"]; isSet(raw) && !jsonbody.Unmarshal(raw, &items) {
		return rest.InvalidError(`items must be a list of {"type","file","caption"}`)
	}
	for _, item := range append(items, body) {
		if err := g.checkFile(req, item["file"]); err != nil {
			return err
		}
	}
	return nil
}

// checkFile checks where a file comes from.
func (g *Guard) checkFile(req *call.Request, raw json.RawMessage) error {
	var file object
	switch {
	case !isSet(raw):
	case !jsonbody.Unmarshal(raw, &file):
		return rest.InvalidError(`file must be {"data"} with base64 content, {"message_id","chat"}, or a multipart form part`)
	case isSet(file["url"]):
		return forbiddenError("can't use file.url; upload the file instead")
	case isSet(file["media_id"]):
		return forbiddenError("can't use file.media_id; use file.message_id with file.chat instead")
	case isSet(file["message_id"]) && !isSet(file["chat"]): // without a chat, the owner would look in all of them
		return forbiddenError("needs file.chat with file.message_id")
	case isSet(file["message_id"]):
		return g.checkField(req, "file.chat", file["chat"])
	}
	return nil
}

// isSet reports whether a field has a value other than null and the empty string.
func isSet(raw json.RawMessage) bool { return !jsonbody.IsEmpty(raw) }

// checkField checks the chat in a field of the body.
func (g *Guard) checkField(req *call.Request, name string, raw json.RawMessage) error {
	text, ok := jsonbody.Text(raw)
	if !ok && isSet(raw) {
		return rest.InvalidError(name + ` must be a string, such as "5491100000001"`)
	}

	_, err := g.checkChat(req, name, text)
	return err
}

// checkChat returns the JID that text names, or an error if the key doesn't cover it. Only the form of a number that the caller wrote
// counts: the other national form may be another person's, and then the written one gets the message.
func (g *Guard) checkChat(req *call.Request, name, text string) (jid string, err error) {
	if text == "" {
		return "", rest.InvalidError(name + " is required: a phone number or a JID")
	}
	jids, err := g.Chat(text)
	if err != nil {
		return "", err
	}
	if !req.AllowsChat(jids.JID()) {
		return "", forbiddenError(fmt.Sprintf("%s is not one of them; GET /key lists them", address.Short(jids.JID())))
	}
	return jids.JID(), nil
}
