package cloud

import "strings"

// sendBody is the body of a native send request.
type sendBody map[string]any

// translators convert each Cloud API message type to the fields of POST /send.
var translators = map[string]func(all object, m sendBody){
	"text": text, "location": location, "contacts": contacts, "template": template, "interactive": interactive,
	"image": file, "video": file, "document": file, "sticker": file, "audio": audio,
}

func text(all object, m sendBody) {
	m["type"], m["message"] = "text", all.object("text").require("body")
}

func location(all object, m sendBody) {
	in := all.object("location")
	m["type"], m["latitude"], m["longitude"] = "location", in.degrees("latitude"), in.degrees("longitude")
	m.copyFields(in, "name", "address")
}

func file(all object, m sendBody) { fileOf(all, all.text("type"), m) }

// audio translates an audio message. If the request has no voice flag, it leaves the type empty, and Handler.send
// decides.
func audio(all object, m sendBody) {
	fileOf(all, "audio", m)
	if isVoice, ok := all.object("audio").flag("voice"); isVoice {
		m["type"] = "voice"
	} else if !ok {
		m["type"] = ""
	}
}

// fileOf translates the file in the field named kind.
func fileOf(of object, kind string, m sendBody) {
	in := of.object(kind)
	link, id := in.text("link"), in.text("id")
	switch {
	case link != "":
		m["file"] = map[string]string{"url": strings.TrimSpace(link)}
	case id != "":
		m["file"] = map[string]string{"media_id": id}
	default:
		in.fail(metaMissingParam, "%slink or %sid is required", in.at, in.at)
	}
	switch m["type"] = kind; kind {
	case "document":
		m.copyFields(in, "caption", "filename")
	case "image", "video":
		m.copyFields(in, "caption")
	}
}

// copyFields copies the named fields that are not empty.
func (m sendBody) copyFields(in object, names ...string) {
	for _, name := range names {
		if text := in.text(name); text != "" {
			m[name] = text
		}
	}
}

// textTemplate is the name of the only template, which sends its parameter as text. Linked devices have no templates,
// but some clients allow nothing else after 24 hours.
const textTemplate = "text"

func template(all object, m sendBody) {
	in := all.object("template")
	if name := in.require("name"); name != textTemplate {
		in.fail(metaUnknownTemplate, "Unknown template %q; the only template is %q, which takes the text as its parameter", name, textTemplate)
	}
	var texts []string
	for _, c := range in.list("components") {
		for _, p := range c.list("parameters") {
			if strings.EqualFold(c.text("type"), "body") && p.has("text") {
				texts = append(texts, p.text("text"))
			} else {
				texts = append(texts, "")
			}
		}
	}
	if len(texts) != 1 || texts[0] == "" {
		in.fail(metaTemplateParams, "The template %q takes one text parameter, in the body component", textTemplate)
		return
	}
	m["type"], m["message"] = "text", texts[0]
}
