package cloud

import "strings"

// message is the body of the native request that a message becomes.
type message map[string]any

// kinds say a message of each type as POST /send does.
var kinds = map[string]func(all object, m message){
	"text": text, "location": location, "contacts": contacts, "template": template, "interactive": interactive,
	"image": file, "video": file, "document": file, "sticker": file, "audio": audio,
}

func text(all object, m message) {
	m["type"], m["message"] = "text", all.object("text").need("body")
}

func location(all object, m message) {
	in := all.object("location")
	m["type"], m["latitude"], m["longitude"] = "location", in.degrees("latitude"), in.degrees("longitude")
	m.say(in, "name", "address")
}

func file(all object, m message) { fileOf(all, all.text("type"), m) }

// audio leaves the type open if the request does: a recording is a voice note, and any other sound isn't.
func audio(all object, m message) {
	fileOf(all, "audio", m)
	if isVoice, ok := all.object("audio").flag("voice"); isVoice {
		m["type"] = "voice"
	} else if !ok {
		m["type"] = ""
	}
}

// fileOf says a file that an object has under the name of its type.
func fileOf(of object, kind string, m message) {
	in := of.object(kind)
	link, id := in.text("link"), in.text("id")
	switch {
	case link != "":
		m["file"] = map[string]string{"url": strings.TrimSpace(link)}
	case id != "":
		m["file"] = map[string]string{"media_id": id}
	default:
		in.fail(missing, "%slink and %sid are missing: want one of them", in.at, in.at)
	}
	switch m["type"] = kind; kind {
	case "document":
		m.say(in, "caption", "filename")
	case "image", "video":
		m.say(in, "caption")
	}
}

// say takes over what an object says in these fields.
func (m message) say(in object, names ...string) {
	for _, name := range names {
		if text := in.text(name); text != "" {
			m[name] = text
		}
	}
}

// theTemplate is the name of the only template, which is a text: WhatsApp has none for linked devices, and some software lets nobody
// write by anything else after 24 hours.
const theTemplate = "text"

func template(all object, m message) {
	in := all.object("template")
	if name := in.need("name"); name != theTemplate {
		in.fail(noTemplate, "There is no template %q: the only one is %q, whose parameter is the text", name, theTemplate)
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
		in.fail(badTemplate, "The template %q takes one parameter of the type text, in the component body", theTemplate)
		return
	}
	m["type"], m["message"] = "text", texts[0]
}
