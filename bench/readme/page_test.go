package readme_test

import (
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// step is a code block or a hidden step of a page.
type step struct {
	line     int
	language string
	code     string
	response string // the json block that follows an sh block, if any
}

// page is what the test runs of a Markdown file. See the package comment.
type page struct {
	steps     []step
	flags     []string // extra flags of the node
	keys      bool     // the node has API keys
	ownServer bool     // the page starts its own node
}

var (
	// element matches a fenced block (language, code) or a comment for the test (kind, argument).
	element = regexp.MustCompile("(?ms)^ *```(\\w*)\n(.*?)^ *```$|^<!-- (test|test-flags|test-keys):?\\s(.*?)-->")
	// serverLine matches a command that runs until Ctrl-C, without a trailing comment or ampersand.
	serverLine = regexp.MustCompile(`(?m)^((?:\S*session-manager (?:serve|cluster)|make run)\b(?:.*\\\n)*[^#&\n]*).*\n?`)
)

func parsePage(text string) page {
	var p page
	commandEnd := -1 // where the previous element ends, if it is a visible sh block
	for _, at := range element.FindAllStringSubmatchIndex(text, -1) {
		m := element.FindStringSubmatch(text[at[0]:at[1]])
		s := step{line: 1 + strings.Count(text[:at[0]], "\n"), language: m[1], code: m[2]}
		switch {
		case m[3] == "test-flags":
			p.flags = append(p.flags, strings.Fields(m[4])...)
		case m[3] == "test-keys":
			p.keys = true
		case m[3] == "test":
			p.steps = append(p.steps, step{line: s.line, language: "sh", code: m[4]})
		case s.language == "json" && commandEnd >= 0 && strings.Count(text[commandEnd:at[0]], "\n\n") <= 2:
			p.steps[len(p.steps)-1].response = s.code
		case s.language == "sh", (s.language == "js" || s.language == "python") && strings.Contains(s.code, "WEBHOOK_SECRET"):
			p.steps = append(p.steps, s)
		}
		if commandEnd = -1; s.language == "sh" {
			commandEnd = at[1]
			_, server, _ := cutServer(s.code)
			p.ownServer = p.ownServer || server != ""
		}
	}
	return p
}

// cutServer splits commands around the first one that starts a server.
func cutServer(commands string) (before, server, after string) {
	for _, at := range serverLine.FindAllStringSubmatchIndex(commands, -1) {
		if server = commands[at[2]:at[3]]; !strings.Contains(server, "--help") {
			return commands[:at[0]], server, commands[at[1]:]
		}
	}
	return commands, "", ""
}

// fieldPaths returns the paths, such as ".groups[].id", of all fields of the JSON values in text. It skips other text.
func fieldPaths(text string) map[string]bool {
	paths := map[string]bool{}
	var walk func(path string, value any)
	walk = func(path string, value any) {
		switch value := value.(type) {
		case map[string]any:
			for name, field := range value {
				paths[path+"."+name] = true
				walk(path+"."+name, field)
			}
		case []any:
			for _, item := range value {
				walk(path+"[]", item)
			}
		}
	}
	for {
		start := strings.IndexAny(text, "{[")
		if start < 0 {
			return paths
		}
		var value any
		decoder := json.NewDecoder(strings.NewReader(text[start:]))
		if decoder.Decode(&value) != nil {
			text = text[start+1:]
			continue
		}
		walk("", value)
		text = text[start+int(decoder.InputOffset()):]
	}
}

// missingFields returns the fields of a documented response that the output lacks.
func missingFields(response, output string) []string {
	got := fieldPaths(output)
	return slices.DeleteFunc(slices.Sorted(maps.Keys(fieldPaths(response))), func(path string) bool { return got[path] })
}

func TestMissingFieldsComparesPaths(t *testing.T) {
	got := missingFields(`{"ok":true,"groups":[{"id":1,"name":"a"}],"id":2}`, "HTTP/1.1 200 [OK]\n"+`{"ok":false}{"groups":[{"id":3}]}`)
	if want := []string{".groups[].name", ".id"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestParsePagePairsCommandsWithResponses(t *testing.T) {
	got := parsePage(strings.ReplaceAll("~sh\na\n~\n\nText.\n\n~json\n1\n~\n\n<!-- test: b -->\n~console\n$ make run\n~\n\n"+
		"~sh\nc\n~\n\n## Other\n\nText.\n\n~json\n2\n~\n<!-- test-keys -->\n", "~", "```"))
	want := []step{{1, "sh", "a\n", "1\n"}, {11, "sh", "b ", ""}, {16, "sh", "c\n", ""}}
	if !slices.Equal(got.steps, want) || !got.keys || got.ownServer {
		t.Errorf("got %+v, want the steps %+v, with keys and without a server", got, want)
	}
}
