package api

import (
	"encoding/json"
	"math"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/lib/contactcard"
	"session-manager/router/call"
	"session-manager/router/internal/jsonbody"
)

// This file parses the message types of POST /send. Each type has its own fields in addition to the shared ones.

const (
	maxMentions = 1024
	maxTyping   = 10_000 // milliseconds
	maxPollName = 255    // characters
	maxOptions  = 12
	maxOption   = 100 // characters
)

// Lifetimes are the allowed timers for disappearing messages, in seconds.
var Lifetimes = []int{0, 86_400, 604_800, 7_776_000}

var (
	fileFields   = []string{"file", "caption", "mimetype", "filename"}
	sharedFields = []string{"type", "reply_to", "mentions", "typing_ms", "expires_in_seconds"}
	typeFields   = map[string][]string{
		"text": {"message"}, "location": {"latitude", "longitude", "name", "address"}, "contact": {"contacts"}, "poll": {"poll"},
		"image": fileFields, "video": fileFields, "document": fileFields, "sticker": fileFields, "audio": fileFields, "voice": fileFields,
		"gif": fileFields, "video_note": fileFields, "album": {"items"},
	}
	contentFields = slices.Concat(sharedFields, annotationFields, fileFields,
		typeFields["location"], typeFields["contact"], typeFields["poll"])
	unsupportedTypes = []string{"buttons", "list", "interactive", "template"}
)

const nativeNeedsText = "choices: native buttons can be sent only with a text that has no link preview"

// isTextType reports whether the type field is "text" or absent.
func isTextType(raw json.RawMessage) bool {
	return jsonbody.IsNull(raw) || string(raw) == `"text"`
}

// parseContent parses everything beyond a plain text into m. A response with a nonzero status rejects the request.
func parseContent(req *call.Request, in map[string]json.RawMessage, m *account.Message, routeFields []string) (rejected call.Response) {
	r := Fields{Raw: in}
	kind := "text"
	if !isTextType(in["type"]) {
		kind = Field[string](&r, "type", `a string such as "location"`)
	}
	r.annotations(m)
	own, ok := typeFields[kind]
	var options fileOptions
	if slices.Contains(own, "file") || kind == "album" {
		options = r.fileOptions(kind)
	}
	switch {
	case r.Problem != "":
	case slices.Contains(unsupportedTypes, kind):
		return req.Reject(codes.NotDelivered)
	case kind == "text" && req.File != nil:
		r.Problem = "type is required with a file: image, video, gif, video_note, document, sticker, audio or voice"
	case !ok:
		r.Problem = "type must be text, image, video, gif, video_note, album, document, sticker, audio, voice, location, contact or poll"
	default:
		if kind != "text" {
			m.Text = ""
			if reason := call.CannotSchedule(in); reason != "" {
				r.Fail("%s", reason)
			}
			r.Only(slices.Concat([]string{"to", "cliente_id"}, sharedFields, own, routeFields))
		}
		r.shared(m)
	}
	if m.ReplyTo != nil {
		m.ReplyTo.OwnOnly = !req.CanRead()
		m.ReplyTo.ReadableGroups = req.ReadableGroups()
	}
	if r.Problem == "" {
		switch kind {
		case "location":
			r.location(m)
		case "contact":
			r.contacts(m)
		case "poll":
			r.poll(m)
		case "album":
			r.album(req, m)
		case "text":
		default:
			r.File(req, m, kind)
		}
	}
	if m.Choices != nil && m.Text == "" && m.File == nil { // a voice note can offer choices too
		r.Fail("choices can be sent only with a text or a file")
	}
	if m.Choices != nil && m.Choices.Native && kind != "text" {
		r.Fail(nativeNeedsText)
	}
	if r.Problem != "" {
		return req.Reject(codes.InvalidRequest, r.Problem)
	}
	if hasForeignMediaID(req, m) {
		return req.Reject(codes.MediaUnknown)
	}
	for f := range m.Files() {
		f.ViewOnce, f.Convert = options.viewOnce, options.convert
		f.AutoType = f.URL != "" && req.HasArg(call.ChosenType) && !f.ViewOnce // a document could be opened again
	}
	return rejected
}

func (r *Fields) shared(m *account.Message) {
	m.ReplyTo = r.reference("reply_to")
	if !jsonbody.IsEmpty(r.Raw["mentions"]) {
		m.Mentions = r.Texts("mentions", maxMentions)
	}
	typing := Field[float64](r, "typing_ms", "a number of milliseconds")
	if typing < 0 || typing > maxTyping {
		r.Fail("typing_ms must be between 0 and %d", maxTyping)
	}
	m.Typing = time.Duration(typing) * time.Millisecond
	if seconds := Field[*int](r, "expires_in_seconds", "a number of seconds"); seconds != nil {
		if !slices.Contains(Lifetimes, *seconds) {
			r.Fail("expires_in_seconds must be 0, 86400, 604800 or 7776000")
		}
		expires := time.Duration(*seconds) * time.Second
		m.Expires = &expires
	}
}

// reference reads a message ID, or an object {"id","sender","text"}.
func (r *Fields) reference(name string) *account.Reference {
	raw := r.Raw[name]
	if jsonbody.IsEmpty(raw) {
		return nil
	}
	to := new(account.Reference)
	if raw[0] == '{' {
		inner := Fields{Raw: Field[map[string]json.RawMessage](r, name, "an object")}
		inner.Only([]string{"id", "sender", "text"})
		*to = account.Reference{ID: inner.Text("id"), Sender: inner.Text("sender"), Text: inner.Text("text")}
		if inner.Problem != "" {
			r.Fail("%s: %s", name, inner.Problem)
		}
	} else {
		to.ID = r.Text(name)
	}
	if !account.IsMessageID(to.ID) {
		r.Fail(`%s must be a message ID or {"id","sender","text"}`, name)
	}
	return to
}

func (r *Fields) location(m *account.Message) {
	const want = "a number of degrees, such as -34.6"
	latitude, longitude := Field[*float64](r, "latitude", want), Field[*float64](r, "longitude", want)
	if latitude == nil || longitude == nil || math.Abs(*latitude) > 90 || math.Abs(*longitude) > 180 {
		r.Fail("A location requires latitude (-90 to 90) and longitude (-180 to 180)")
		return
	}
	m.Location = &account.Location{Latitude: *latitude, Longitude: *longitude, Name: r.Text("name"), Address: r.Text("address")}
}

func (r *Fields) contacts(m *account.Message) {
	const want = `a list of {"name","phone","organization"} or {"vcard"}`
	raw := r.Raw["contacts"]
	if len(raw) > 0 && raw[0] == '{' {
		r.Raw["contacts"] = slices.Concat(json.RawMessage("["), raw, json.RawMessage("]"))
	}
	list := Field[[]map[string]json.RawMessage](r, "contacts", want)
	if len(list) == 0 || len(list) > account.MaxCards {
		r.Fail("contacts must be %s, with 1 to %d entries", want, account.MaxCards)
	}

	parts := 0
	for _, one := range list {
		c := Fields{Raw: one}
		c.Only([]string{"name", "phone", "organization", "vcard"})
		card := account.Card{Name: c.Text("name"), Phone: c.Text("phone"), Organization: c.Text("organization"), VCard: c.Text("vcard")}
		parts += contactcard.Parts(card.VCard)
		switch {
		case parts > contactcard.MaxParts:
			c.Fail("the vcards can have at most %d properties, parameters and values in total", contactcard.MaxParts)
		case card.VCard == "" && (card.Name == "" || card.Phone == ""):
			c.Fail("a contact needs name and phone, or vcard")
		case card.VCard != "" && !strings.HasPrefix(strings.ToUpper(strings.TrimLeft(card.VCard, "\ufeff \t\r\n")), "BEGIN:VCARD"):
			c.Fail("vcard must begin with BEGIN:VCARD")
		case card.VCard != "" && card.Name == "":
			card.Name, card.NameFromCard = formattedName(card.VCard), true
		}
		if c.Problem != "" {
			r.Fail("contacts: %s", c.Problem)
		}
		m.Contacts = append(m.Contacts, card)
	}
}

// formattedName returns a plain FN line of a vCard. The result is part of the request's hash and must not change; the session reads the
// name that phones show.
func formattedName(card string) string {
	for line := range strings.Lines(card) {
		if name, ok := strings.CutPrefix(strings.TrimSpace(line), "FN:"); ok {
			return name
		}
	}
	return ""
}

func (r *Fields) poll(m *account.Message) {
	const want = `{"name","options","selectable"}`
	p := Fields{Raw: Field[map[string]json.RawMessage](r, "poll", want)}
	if p.Raw == nil {
		r.Fail("poll must be %s", want)
		return
	}
	p.Only([]string{"name", "options", "selectable", "multiple"})
	poll := &account.Poll{Name: p.Text("name"), Options: p.Texts("options", maxOptions), Selectable: 1}
	if selectable := Field[*int](&p, "selectable", "a number"); selectable != nil {
		poll.Selectable = *selectable
	}
	if Field[bool](&p, "multiple", "true or false") {
		poll.Selectable = 0
	}
	tooLong := func(option string) bool { return utf8.RuneCountInString(option) > maxOption }
	switch {
	case poll.Name == "" || utf8.RuneCountInString(poll.Name) > maxPollName:
		p.Fail("name must be 1 to %d characters", maxPollName)
	case len(poll.Options) < 2 || slices.ContainsFunc(poll.Options, tooLong):
		p.Fail("options must be 2 to %d strings of at most %d characters", maxOptions, maxOption)
	case len(slices.Compact(slices.Sorted(slices.Values(poll.Options)))) < len(poll.Options):
		p.Fail("options must be unique")
	case poll.Selectable < 0 || poll.Selectable > len(poll.Options):
		p.Fail("selectable must be between 0 (no limit) and %d", len(poll.Options))
	}
	if p.Problem != "" {
		r.Fail("poll: %s", p.Problem)
	}
	m.Poll = poll
}
