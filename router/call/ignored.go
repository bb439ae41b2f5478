package call

import (
	"encoding/json"
	"slices"
	"strings"
	"time"

	"session-manager/router/internal/jsonbody"
)

// CannotSchedule returns the reason for rejecting a message whose fields ask to send it later, or "" if they don't.
func CannotSchedule(fields map[string]json.RawMessage) string {
	for _, name := range []string{"send_at", "sendAt", "scheduled_at"} {
		if fields[name] != nil && jsonbody.IsFutureTime(fields[name], time.Now()) {
			return name + " is in the future, but this route sends immediately: use POST /outbox to schedule a message"
		}
	}
	return ""
}

const (
	maxIgnoredFields = 16
	maxIgnoredName   = 48 // characters
)

// Ignore names the fields of a successful request that had no effect, for the header X-Ignored-Fields. The names come from the caller,
// so they are shortened, and unusual characters become underscores. "..." stands for the names that do not fit.
func (resp *Response) Ignore(fields []string) {
	if len(fields) == 0 || resp.Status < 200 || resp.Status > 299 {
		return
	}
	names := make([]string, len(fields))
	for i, field := range fields {
		names[i] = headerSafe(field)
	}
	slices.Sort(names)
	if names = slices.Compact(names); len(names) > maxIgnoredFields {
		names = append(names[:maxIgnoredFields], "...")
	}
	resp.Ignored = strings.Join(names, ", ")
}

func headerSafe(name string) string {
	if name == "" {
		return "_"
	}
	name = strings.Map(func(r rune) rune {
		if r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' || r == '-' || r == '.' {
			return r
		}
		return '_'
	}, name)
	return name[:min(len(name), maxIgnoredName)]
}
