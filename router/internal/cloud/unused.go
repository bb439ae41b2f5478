package cloud

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"

	"session-manager/router/call"
	"session-manager/router/internal/jsonbody"
)

// usage tracks which fields of a request have been read, so that the others can be reported.
type usage struct {
	objects map[string]map[string]json.RawMessage // by path, such as "text."
	read    map[string]bool                       // by path, such as "text.body"
}

// track adds an object to the request's usage, and returns the object.
func (o object) track() object {
	o.used.objects[o.at] = o.in
	return o
}

// boilerplate lists the fields that Meta requires, but that add nothing to a message here.
var boilerplate = []string{
	"messaging_product", "recipient_type", "template.language", "template.components.type", "template.components.parameters.type",
	"interactive.action.name", "interactive.action.buttons.type",
}

var listIndex = regexp.MustCompile(`\[\d+\]`)

// unread returns the paths of the fields that have content and have not been read, without list indexes.
func (u *usage) unread() (paths []string) {
	for at, fields := range u.objects {
		for name, value := range fields {
			if u.read[at+name] || at == "" && slices.Contains(boilerplate, name) || !jsonbody.HasContent(value) {
				continue
			}
			if path := listIndex.ReplaceAllString(at, "") + name; !slices.Contains(boilerplate, path) {
				paths = append(paths, path)
			}
		}
	}
	return paths
}

// reportUnread names the request's unread fields in its response.
func (o object) reportUnread(resp call.Response) call.Response {
	resp.Ignore(o.used.unread())
	return resp
}

// rejection explains why a message would be wrong without one of its unread fields. It returns "" if the message can be sent.
func rejection(in object, unread []string) string {
	if len(unread) == 0 {
		return ""
	}
	kind := cmp.Or(in.text("type"), "text")
	for _, other := range append(slices.Sorted(maps.Keys(translators)), "reaction") {
		if slices.Contains(unread, other) {
			return fmt.Sprintf("%s cannot be part of a message of type %s: send it separately, with type %[1]s", other, kind)
		}
	}
	if (kind == "audio" || kind == "sticker") && slices.Contains(unread, kind+".caption") {
		return "WhatsApp shows no caption on type " + kind + ": send the text as a separate message"
	}
	return call.CannotSchedule(in.in)
}
