package stories

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/router/api"
	"session-manager/router/call"
)

const (
	maxText = 700 // characters of a text status, which must fit on one screen

	opaque            = 0xFF000000
	defaultBackground = opaque | 0x128C7E
	defaultTextColor  = opaque | 0xFFFFFF
)

var (
	textFields = []string{"message", "background", "text_color", "font"}
	fileFields = []string{"file", "caption", "convert"}
)

// parseStory parses the body of POST /stories. ignored names the fields that have no effect. A response with a nonzero status rejects the
// request.
func parseStory(req *call.Request) (story account.Story, ignored []string, rejected call.Response) {
	r := api.ReadFields(req, slices.Concat([]string{"to", "type"}, textFields, fileFields)...)
	story.To = readRecipients(&r, req.File != nil)
	kind := "text"
	if given := api.Field[*string](&r, "type", "a string"); given != nil {
		kind = *given
	}
	switch {
	case kind == "image" || kind == "video":
		forbid(&r, kind, textFields)
	case kind != "text":
		r.Fail("type must be text, image or video")
	case req.File != nil:
		r.Fail("a file needs the type image or video")
	default:
		forbid(&r, kind, fileFields)
		readText(&r, &story)
	}
	if r.Problem != "" {
		return story, nil, req.Reject(codes.InvalidRequest, r.Problem)
	}
	if kind == "text" {
		return story, nil, rejected
	}
	r.Raw["to"] = json.RawMessage(`"status@broadcast"`) // the rest is now a request for POST /send
	m, ignored, rejected := api.ParseMessage(req, r.Raw, nil)
	story.Text, story.File = m.Text, m.File
	return story, ignored, rejected
}

// readRecipients reads the field to. With an upload, it may also be a string that holds the list as JSON, because a form has too few parts
// for one per person.
func readRecipients(r *api.Fields, isUpload bool) []string {
	var list string
	if isUpload && json.Unmarshal(r.Raw["to"], &list) == nil && strings.HasPrefix(list, "[") {
		r.Raw["to"] = json.RawMessage(list)
	}
	to := r.Texts("to", account.MaxStoryAudience)
	if len(to) == 0 {
		r.Fail("to is required: a list of 1 to %d saved contacts", account.MaxStoryAudience)
	}
	return to
}

// forbid records a problem if the request has a field of another type of status.
func forbid(r *api.Fields, kind string, fields []string) {
	for _, name := range fields {
		if _, ok := r.Raw[name]; ok {
			r.Fail("A status of type %s has no field %s", kind, name)
		}
	}
}

func readText(r *api.Fields, story *account.Story) {
	story.Text = r.Text("message")
	if strings.TrimSpace(story.Text) == "" || utf8.RuneCountInString(story.Text) > maxText {
		r.Fail("message must have 1 to %d characters, and must not be blank", maxText)
	}
	story.Background = cmp.Or(readColor(r, "background"), defaultBackground)
	story.TextColor = cmp.Or(readColor(r, "text_color"), defaultTextColor)
	if name := api.Field[*string](r, "font", "a string"); name != nil {
		var ok bool
		if story.Font, ok = account.StoryFonts[*name]; !ok {
			r.Fail("font must be one of %s", strings.Join(slices.Sorted(maps.Keys(account.StoryFonts)), ", "))
		}
	}
}

// readColor returns a color as opaque ARGB, or 0 if the field is absent or null.
func readColor(r *api.Fields, name string) uint32 {
	const want = `a color such as "#128C7E"`
	text := api.Field[*string](r, name, want)
	if text == nil {
		return 0
	}
	digits, hasPrefix := strings.CutPrefix(*text, "#")
	rgb, err := strconv.ParseUint(digits, 16, 24)
	if !hasPrefix || len(digits) != 6 || err != nil {
		r.Fail("%s must be %s", name, want)
	}
	return opaque | uint32(rgb)
}
