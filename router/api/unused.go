package api

import (
	"encoding/json"
	"slices"
	"strings"

	"session-manager/node/account"
	"session-manager/router/call"
	"session-manager/router/internal/jsonbody"
)

// unused describes the parts of a send request that its message does not contain.
type unused struct {
	fields    []string // for X-Ignored-Fields
	rejection string   // set if the message would be wrong without those parts; see CheckRejection
}

// findUnused compares the fields of a request with the message that was parsed from them.
func findUnused(in map[string]json.RawMessage, m *account.Message) (u unused) {
	add := func(prefix string, object map[string]json.RawMessage, names ...string) {
		for _, name := range names {
			if !jsonbody.IsEmpty(object[name]) {
				u.fields = append(u.fields, prefix+name)
			}
		}
	}
	r := Fields{Raw: in} // parseContent has checked these values already
	switch {
	case m.File != nil:
		file := Field[map[string]json.RawMessage](&r, "file", "")
		var names []string
		if m.File.Of == nil {
			add("file.", file, "chat", "sender")
		}
		if m.File.Type != "document" && !m.File.AutoType { // phones show a file name only for documents
			names = []string{"filename"}
			if m.File.Of != nil { // the file is sent as it is
				names = append(names, "mimetype")
			}
		}
		add("", in, names...)
		add("file.", file, names...)
		if m.Text != "" && !AllowsCaption(m.File.Type) {
			add("", in, "caption")
			u.rejection = "WhatsApp shows no caption on type " + m.File.Type + ": send the text as a separate message"
		}
	case m.Album != nil: // every field is used
	case m.Contacts != nil:
		for _, card := range Field[[]map[string]json.RawMessage](&r, "contacts", "") {
			if !jsonbody.IsEmpty(card["vcard"]) {
				add("contacts.", card, "phone", "organization")
			}
		}
	case m.Poll != nil:
		if poll := Field[map[string]json.RawMessage](&r, "poll", ""); m.Poll.Selectable == 0 && jsonbody.HasContent(poll["selectable"]) {
			add("poll.", poll, "selectable") // multiple overrides it
		}
	case m.Location == nil: // a text message, to which existing callers add fields of their own
		for name := range in {
			isPreview := name == "link_preview" && (m.LinkPreview != nil || jsonbody.Unmarshal(in[name], new(bool)))
			isKnown := slices.Contains(plainFields, name) || slices.Contains(sharedFields, name) || slices.Contains(annotationFields, name)
			if !isKnown && !isPreview {
				add("", in, name)
			}
		}
		if len(u.fields) > 0 {
			u.rejection = wrongTypeHint(in)
		}
	}
	return u
}

// AllowsCaption reports whether phones show the caption of a type of file.
func AllowsCaption(fileType string) bool { return !slices.Contains(withoutCaption, fileType) }

// withoutCaption lists the types of files that cannot have a caption.
var withoutCaption = []string{"audio", "voice", "sticker", "video_note"}

const fileNeedsType = "file needs the type image, video, gif, video_note, document, sticker, audio or voice, or auto; " +
	"put its text in caption instead of message"

// wrongTypeHint explains why a request of type text was probably meant as another type. It returns "" for an ordinary
// text message.
func wrongTypeHint(in map[string]json.RawMessage) string {
	switch {
	case jsonbody.HasContent(in["file"]):
		return fileNeedsType
	case jsonbody.HasContent(in["poll"]):
		return `poll needs "type":"poll" and no message`
	case jsonbody.HasContent(in["contacts"]):
		return `contacts needs "type":"contact" and no message`
	case isCoordinate(in["latitude"]), !jsonbody.IsEmpty(in["latitude"]) && isCoordinate(in["longitude"]): // the equator has latitude 0
		return `latitude and longitude need "type":"location" and no message`
	}
	return call.CannotSchedule(in)
}

// isCoordinate reports whether a value is set and is not zero. In a form, zero is a string.
func isCoordinate(raw json.RawMessage) bool {
	return jsonbody.HasContent(raw) && strings.Trim(string(raw), `"0.`) != ""
}
