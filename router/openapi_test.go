package router

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"gopkg.in/yaml.v3"
)

// apiSchema holds the parts of a JSON schema that these tests inspect.
type apiSchema struct {
	Type       any // a name, or a list of names
	Const      any
	Enum       []any
	Pattern    string
	Required   []string
	Properties map[string]*apiSchema
	Items      *apiSchema
	AllOf      []*apiSchema `yaml:"allOf"`
	AnyOf      []*apiSchema `yaml:"anyOf"`
	OneOf      []*apiSchema `yaml:"oneOf"`
}

// apiBody is a request body or a response.
type apiBody struct {
	Content map[string]struct {
		Schema            *apiSchema
		Example, Examples any
	}
}

type apiDocument struct {
	Tags  []struct{ Name string }
	Paths map[string]map[string]struct {
		Tags                 []string
		Summary, Description string
		RequestBody          apiBody `yaml:"requestBody"`
		Responses            map[string]apiBody
	}
	Components struct{ Schemas map[string]*apiSchema }
}

func parseOpenAPI(t *testing.T) apiDocument {
	t.Helper()
	var document apiDocument
	if err := yaml.Unmarshal(openAPI, &document); err != nil {
		t.Fatal(err)
	}
	return document
}

func TestOpenAPIDescribesEveryOperation(t *testing.T) {
	t.Parallel()
	document := parseOpenAPI(t)
	declared := make(map[string]bool)
	for _, tag := range document.Tags {
		declared[tag.Name] = true
	}
	for path, methods := range document.Paths {
		for method, operation := range methods {
			name := strings.ToUpper(method) + " " + path
			if operation.Summary == "" || len(operation.Summary) > 50 || operation.Description == "" {
				t.Errorf("%s needs a summary of at most 50 characters and a description", name)
			}
			// With a second tag, a generator's tag filter would be ambiguous.
			if len(operation.Tags) != 1 || !declared[operation.Tags[0]] {
				t.Errorf("%s has tags %q, want one declared tag", name, operation.Tags)
				continue
			}
			forTenants := !slices.Contains([]string{"operator", "probes", "console", "legacy", "cloud-api"}, operation.Tags[0])
			for _, body := range []apiBody{operation.RequestBody, operation.Responses["200"], operation.Responses["201"]} {
				for mediaType, content := range body.Content {
					if forTenants && mediaType == "application/json" && content.Example == nil && content.Examples == nil {
						t.Errorf("%s has a JSON body without an example", name)
					}
					checkSchema(t, name, content.Schema, false)
				}
			}
		}
	}
}

func TestOpenAPISchemasSuitClientGenerators(t *testing.T) {
	t.Parallel()
	// Event also names a DOM type, but request and response types never need that one.
	builtIn := strings.Fields("Array Blob Boolean Credential Date Error File Headers Location Map MessageEvent Number Object " +
		"Request Response Set String Text URL")
	for name, schema := range parseOpenAPI(t).Components.Schemas {
		if name[0] < 'A' || name[0] > 'Z' || slices.Contains(builtIn, name) {
			t.Errorf("the name %s isn't in PascalCase, or shadows a built-in type", name)
		}
		checkSchema(t, name, schema, true)
	}
}

// checkSchema reports constructs for which generators produce broken or anonymous types.
func checkSchema(t *testing.T, where string, s *apiSchema, named bool) {
	t.Helper()
	if s == nil {
		return
	}
	if !named && len(s.Properties) > 0 {
		t.Errorf("%s is an inline object; give it a name in components.schemas", where)
	}
	if strings.Contains(fmt.Sprint(s.Type), "array") && s.Items == nil {
		t.Errorf("%s is an array without items", where)
	}
	for name, property := range s.Properties {
		if property.Const != nil && !slices.Contains(s.Required, name) {
			t.Errorf("%s.%s is an optional constant", where, name)
		}
		checkSchema(t, where+"."+name, property, false)
	}
	for _, part := range s.AllOf {
		checkSchema(t, where, part, named)
	}
	for _, inner := range slices.Concat(s.AnyOf, s.OneOf, []*apiSchema{s.Items}) {
		checkSchema(t, where, inner, false)
	}
}

// Some generated clients validate a request before they send it.
func TestOpenAPIPatternsAcceptValidInput(t *testing.T) {
	t.Parallel()
	schemas := parseOpenAPI(t).Components.Schemas
	numbers := []string{"5491100000001", "+54 9 11 0000-0001", "+1 (202) 555.0100", "0054 9 11 0000 0001"}
	chats := append([]string{"123456789012345@lid", "120363000000000001@g.us", "5491100000001-1600000000@g.us"}, numbers...)
	for _, test := range []struct {
		schema         *apiSchema
		valid, invalid []string
	}{
		{schemas["PhoneNumber"], numbers, []string{"Ana", "011 0000-0001"}},
		{schemas["PersonAddress"], numbers, []string{"Ana", "120363000000000001@g.us"}},
		{schemas["ChatAddress"], chats, []string{"Ana"}},
		{schemas["Recipient"], chats, []string{"Ana"}},
		{schemas["Base64URL"], []string{"QUJD", "QQ", "QQ=="}, []string{"Q"}},
		{schemas["WebhookURL"], []string{"https://my-app.example.com/hook", "http://[::1]:8080", "https://u:p@App.example/a%20b?c=d,e"},
			[]string{"app.example", "ftp://app.example", "https://app.example:70000"}},
		{schemas["UpdateSettingsRequest"].Properties["proxy"], []string{"", "socks5h://user:p%40ss@my-proxy.example:1080"},
			[]string{"socks5://proxy.example"}},
	} {
		pattern := regexp.MustCompile(test.schema.Pattern)
		for _, input := range slices.Concat(test.valid, test.invalid) {
			if got, want := pattern.MatchString(input), slices.Contains(test.valid, input); got != want {
				t.Errorf("%s matches %q: got %t, want %t", pattern, input, got, want)
			}
		}
	}
}
