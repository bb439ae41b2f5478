package router

import (
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"session-manager/bench/testkit/docgen"
	"session-manager/node/account"
	"session-manager/router/api"
)

func TestSettingsAreDocumented(t *testing.T) {
	var defaults map[string]json.RawMessage
	if err := json.Unmarshal(api.Settings(account.Settings{}).Body, &defaults); err != nil {
		t.Fatal(err)
	}

	var rows, response, patch []string
	for _, s := range account.SettingTable {
		rows = append(rows, fmt.Sprintf("| `%s` | `%s` | %s | %s |\n", s.Name, defaults[s.Name], settingMaximum(s), s.Description))
		response = append(response, settingProperty(s, defaults[s.Name], false)...)
		patch = append(patch, settingProperty(s, defaults[s.Name], true)...)
	}
	slices.Sort(rows)

	const header = "| Setting | Default | Maximum | Description |\n|---|---|---|---|\n"
	docgen.Section(t, "docs/settings.md", "settings", header+strings.Join(rows, ""))
	docgen.Lines(t, "openapi.yaml", "settings", response...)
	docgen.Lines(t, "openapi.yaml", "settings patch", patch...)
}

func settingMaximum(s account.Setting) string {
	if s.Max == 0 {
		return ""
	}

	switch s.Field(&account.Settings{}).(type) {
	case *string:
		return fmt.Sprintf("%d characters", s.Max)
	case *account.Keywords:
		return fmt.Sprintf("%d keywords", s.Max)
	}
	return strconv.Itoa(s.Max)
}

// settingProperty returns the YAML of a setting. The default is only in the description, or generated clients would send it in each patch.
func settingProperty(s account.Setting, defaultValue []byte, inPatch bool) []string {
	lines := []string{s.Name + ":"}
	for _, keyword := range settingSchema(s, inPatch) {
		lines = append(lines, "  "+keyword)
	}

	withoutLinks := regexp.MustCompile(`\[([^]]+)\]\([^)]+\)`).ReplaceAllString(s.Description, "$1")
	description := fmt.Sprintf("%s Defaults to `%s`.", withoutLinks, defaultValue)
	lines = append(lines, "  description: >-")
	for _, line := range regexp.MustCompile(`.{1,128}( |$)`).FindAllString(description, -1) {
		lines = append(lines, "    "+strings.TrimSpace(line))
	}
	return lines
}

const (
	phoneSettingPattern = `^((\+|00)?[1-9]([ ().-]{0,3}[0-9]){6,14})?$`
	proxySettingPattern = `^((socks5h?|http)://([^\s/?#]+@)?([^\s/?#@:\[\]]+|\[[0-9A-Fa-f:.]+\]):` +
		`(6553[0-5]|655[0-2][0-9]|65[0-4][0-9]{2}|6[0-4][0-9]{3}|[1-5][0-9]{4}|[1-9][0-9]{0,3})/?)?$`
)

// enumLines wraps an enum, and quotes the values that YAML 1.1 reads as booleans.
func enumLines(choices string) (lines []string) {
	choices = regexp.MustCompile(`\b(on|off|yes|no)\b`).ReplaceAllString(choices, `"$1"`)
	prefix := "enum: ["
	for _, line := range regexp.MustCompile(`.{1,120}( |$)`).FindAllString(choices+"]", -1) {
		lines = append(lines, prefix+strings.TrimSpace(line))
		prefix = "  "
	}
	return lines
}

// settingSchema returns the type and the limits of a setting, in a patch or in a response.
func settingSchema(s account.Setting, inPatch bool) []string {
	schema := func(kind string, keywords ...string) []string {
		if inPatch || s.ZeroIsNull {
			kind = "[" + kind + `, "null"]`
		}
		return append([]string{"type: " + kind}, keywords...)
	}
	text := func(limits ...string) []string {
		if inPatch {
			return schema("string", limits...)
		}
		return schema("string")
	}
	limit := strconv.Itoa(s.Max)

	switch s.Field(&account.Settings{}).(type) {
	case *bool, *account.InvertedSetting:
		return schema("boolean")
	case *int, **int:
		if s.ZeroIsNull && !inPatch {
			return schema("integer", "minimum: 1", "maximum: "+limit)
		}
		return schema("integer", "minimum: 0", "maximum: "+limit)
	case *string:
		switch choices := strings.Join(s.Choices, ", "); {
		case choices != "" && inPatch:
			return schema("string", enumLines(choices+", null")...)
		case choices != "":
			return schema("string", enumLines(choices)...)
		case s.SingleLine:
			return text("pattern: " + strconv.Quote(`^[^\x00-\x1f\x7f-\x9f]{0,`+limit+`}$`))
		}
		return text("maxLength: " + limit)
	case *account.ProxySetting:
		return text("pattern: " + strconv.Quote(proxySettingPattern))
	case *account.PhoneSetting:
		return text("pattern: " + strconv.Quote(phoneSettingPattern))
	case *account.Keywords:
		if inPatch {
			return schema("array", "maxItems: "+limit, `items: {$ref: "#/components/schemas/Keyword"}`)
		}
		return schema("array", "maxItems: "+limit, "items: {type: string}")
	case *account.SendingHours:
		return []string{`anyOf: [{$ref: "#/components/schemas/SendingHours"}, {type: "null"}]`}
	}
	panic("settingSchema doesn't know the type of " + s.Name)
}

func TestConsoleHasEverySetting(t *testing.T) {
	t.Parallel()
	form, err := os.ReadFile("internal/console/settings/sections.js")
	if err != nil {
		t.Fatal(err)
	}

	for _, s := range account.SettingTable {
		if !regexp.MustCompile(`(\bs\.|settings: \{)` + s.Name + `\b`).Match(form) {
			t.Errorf("the form doesn't show %s", s.Name)
		}
		if !regexp.MustCompile(`\b` + s.Name + `: .*\bdata\b`).Match(form) {
			t.Errorf("the form doesn't save %s", s.Name)
		}

		limit := regexp.MustCompile(`\("` + s.Name + `", .*\bmax(?:length)?: (\d+)`).FindSubmatch(form)
		if limit != nil && string(limit[1]) != strconv.Itoa(s.Max) {
			t.Errorf("the form limits %s to %s, want %d", s.Name, limit[1], s.Max)
		}
	}
}
