package jsonbody

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
	"time"
	"unicode"

	"session-manager/node/lib/parse"
)

// IsNull reports whether a field is absent or null.
func IsNull(raw json.RawMessage) bool { return len(raw) == 0 || string(raw) == "null" }

// IsEmpty reports whether a field is absent, null or the empty string.
func IsEmpty(raw json.RawMessage) bool { return IsNull(raw) || string(raw) == `""` }

// IsEmptyList reports whether a value is []. It counts as an empty object, because PHP encodes both in that way.
func IsEmptyList(raw []byte) bool {
	const space = " \t\r\n"
	rest, isList := bytes.CutPrefix(bytes.TrimLeft(raw, space), []byte("["))
	return isList && string(bytes.Trim(rest, space)) == "]"
}

// HasContent reports whether a value is more than a default that a client library fills in: null, "", 0, false, or a list or an object
// of those. Flags inside an object are options and not content, so {"body":"","preview_url":true} has none.
func HasContent(raw json.RawMessage) bool {
	var value any
	return len(raw) > 0 && (json.Unmarshal(raw, &value) != nil || hasContent(value))
}

func hasContent(value any) bool {
	switch v := value.(type) {
	case []any:
		return slices.ContainsFunc(v, hasContent)
	case map[string]any:
		for _, field := range v {
			if _, isFlag := field.(bool); !isFlag && hasContent(field) {
				return true
			}
		}
		return false
	}
	return value != nil && value != "" && value != 0.0 && value != false
}

// IsFutureTime reports whether a value is a time after now, as parse.IsFuture defines it.
func IsFutureTime(raw json.RawMessage, now time.Time) bool { return parse.IsFuture(Literal(raw), now) }

// BareName returns the letters of a field's name in lower case, so that send_at, sendAt and Send-At are equal.
func BareName(name string) string {
	return strings.Map(func(r rune) rune {
		if !unicode.IsLetter(r) {
			return -1
		}
		return unicode.ToLower(r)
	}, name)
}
