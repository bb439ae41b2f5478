package jsonbody

import (
	"encoding/json"
	"slices"
	"strconv"
	"time"
)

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

const (
	// clockSkew is how far a caller's clock may run ahead before its "now" counts as the future.
	clockSkew = 10 * time.Second
	// maxZoneOffset is how far a local time can be ahead of UTC.
	maxZoneOffset = 14 * time.Hour
	// minUnixMillis separates Unix times in milliseconds (after 1973) from those in seconds (before the year 5138).
	minUnixMillis = 1e11
)

// IsFutureTime reports whether a value is a time after now, in ISO 8601 or as Unix seconds or milliseconds. A time without an offset
// counts only if it is in the future in every time zone.
func IsFutureTime(raw json.RawMessage, now time.Time) bool {
	text := string(raw)
	_ = json.Unmarshal(raw, &text) // a number stays as it is
	now = now.Add(clockSkew)
	if n, err := strconv.ParseFloat(text, 64); err == nil {
		if n >= minUnixMillis {
			n /= 1000
		}
		return n > float64(now.Unix())
	}
	const date = len(time.DateOnly)
	if len(text) > date {
		text = text[:date] + "T" + text[date+1:] // SQL and Python separate the time with a space
	}
	for _, clock := range []string{"T15:04:05", "T15:04", ""} {
		for _, zone := range []string{"Z07:00", "Z0700", "Z07", " Z0700", " UTC"} {
			if at, err := time.Parse(time.DateOnly+clock+zone, text); err == nil {
				return at.After(now)
			}
		}
		if at, err := time.Parse(time.DateOnly+clock, text); err == nil {
			return at.After(now.Add(maxZoneOffset))
		}
	}
	return false
}
