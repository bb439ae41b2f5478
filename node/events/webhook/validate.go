package webhook

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/net/http/httpguts"

	"session-manager/node/account"
)

const (
	// maxURL is the maximum length of a URL in bytes. Servers commonly reject longer ones.
	maxURL = 2048
	// maxList limits the number of entries in events, headers, metadata and ignore. maxName limits the names in metadata, and
	// maxText the values of metadata and headers, in characters.
	maxList, maxName, maxText = 50, 256, 1024
	// maxSize limits the total size of a webhook's settings in bytes; see settingsSize.
	maxSize = 64 << 10
	// maxTimeout is the upper bound of timeout_seconds.
	maxTimeout = 60
	// maxAttemptsLimit is the upper bound of max_attempts.
	maxAttemptsLimit = 100
	// maxBurstSeconds is the upper bound of both times of a burst.
	maxBurstSeconds = 300
)

// reservedHeaders can't be set on a webhook: they describe the body and authenticate the sender.
var reservedHeaders = []string{"host", "content-length", "content-type", "transfer-encoding", "connection", "webhook-id",
	"webhook-timestamp", "webhook-signature", "x-hub-signature-256"}

// validate checks a webhook's settings and returns an error that wraps account.ErrInvalidWebhook. old is the stored
// version, or the zero value for a new webhook. An unchanged URL is always accepted.
func (s *Service) validate(w, old *account.Webhook) error {
	oldURL := old.URL
	u, err := account.ParseURL(w.URL)
	unknown := account.UnknownEvent(slices.DeleteFunc(slices.Clone(w.Events), func(name string) bool { return name == account.BurstEvent }))
	switch {
	case err != nil && (w.URL == "" || w.URL != oldURL):
		return invalid("url %w", err)
	case len(w.URL) > maxURL:
		return invalid("url must be at most %d bytes", maxURL)
	case len(w.Events) == 0 || slices.Contains(w.Events, ""):
		return invalid(`events must name at least one event, or "*"`)
	case unknown != "":
		return invalid(`events: unknown event %q; use "*" or %s`, unknown, strings.Join(account.EventNames, ", "))
	case slices.Contains(w.Ignore, ""):
		return invalid("ignore must not contain an empty string, which would match every chat")
	case !slices.Contains([]string{"standard", "github", "none"}, w.Signature):
		return invalid("signature must be standard, github or none")
	case !slices.Contains(account.Formats, w.Format):
		return invalid("format must be event, hub, cloud, chatwoot or s3")
	case w.History != nil && *w.History && (w.Format != account.FormatEvent && w.Format != account.FormatS3 || w.Burst.IsSet()):
		return invalid("history can be true only with format event or s3 and without burst, because the receiver would answer old messages")
	case w.Media != "link":
		return invalid("media must be link")
	case w.Timeout < 0 || w.Timeout > maxTimeout:
		return invalid("timeout_seconds must be 1 to %d, or 0 for the default", maxTimeout)
	case w.MaxAttempts < 0 || w.MaxAttempts > maxAttemptsLimit:
		return invalid("max_attempts must be 1 to %d, or 0 for the default", maxAttemptsLimit)
	case len(w.Events) > maxList:
		return invalid("events can have at most %d entries", maxList)
	case len(w.Headers) > maxList:
		return invalid("headers can have at most %d entries", maxList)
	case len(w.Metadata) > maxList:
		return invalid("metadata can have at most %d entries", maxList)
	case len(w.Ignore) > maxList:
		return invalid("ignore can have at most %d entries", maxList)
	}
	if err := cmp.Or(validateSize(w, old), validateIgnore(w, old), validateCloud(w, old), validateChatwoot(w, old),
		validateBurst(w), validateGroups(w), validateS3(w, old)); err != nil {
		return err
	}
	for name, value := range w.Headers {
		if !httpguts.ValidHeaderFieldName(name) || !httpguts.ValidHeaderFieldValue(value) {
			return invalid("headers: %q has an invalid name or value", name)
		}
		if utf8.RuneCountInString(value) > maxText {
			return invalid("headers: the value of %s must be at most %d characters", name, maxText)
		}
		if slices.Contains(reservedHeaders, strings.ToLower(name)) {
			return invalid("headers: %s is reserved and can't be set", name)
		}
		for other := range w.Headers {
			if other != name && strings.EqualFold(other, name) {
				return invalid("headers: %s and %s are the same header; remove one", min(name, other), max(name, other))
			}
		}
	}
	for name, value := range w.Metadata {
		if utf8.RuneCountInString(name) > maxName || utf8.RuneCountInString(value) > maxText {
			return invalid("metadata: names must be at most %d characters, and values at most %d", maxName, maxText)
		}
	}
	if w.URL == oldURL {
		return nil
	}
	if err := s.Guard.Check(u); err != nil {
		return invalid("url: %w; use a public URL, or start the nodes with --webhook-allow-private", err)
	}
	return nil
}

func validateBurst(w *account.Webhook) error {
	switch b := w.Burst; {
	case !b.IsSet() && slices.Contains(w.Events, account.BurstEvent):
		return invalid(`events: %s requires the field burst, such as {"quiet_seconds":3}`, account.BurstEvent)
	case !b.IsSet():
		return nil
	case b.QuietSeconds < 1 || b.MaxSeconds < b.QuietSeconds || b.MaxSeconds > maxBurstSeconds:
		return invalid("burst: quiet_seconds must be at least 1, and max_seconds between that and %d", maxBurstSeconds)
	case w.Format != account.FormatEvent:
		return invalid("burst requires format event")
	case !w.Subscribes(account.EventMessage):
		return invalid(`burst requires that events include message or "*"`)
	}
	return nil
}

// validateSize rejects a webhook that exceeds maxSize. One that was stored before the limit existed may be changed if it doesn't grow.
func validateSize(w, old *account.Webhook) error {
	if size := settingsSize(w); size > maxSize && size > settingsSize(old) {
		return invalid("url, events, headers, metadata, ignore and verify_token take %d bytes as JSON, and the limit is %d in total",
			size, maxSize)
	}
	return nil
}

// settingsSize returns the stored size of the settings that a caller can make large. It leaves out the others, so that pausing a webhook
// or rotating its secret never counts as growth.
func settingsSize(w *account.Webhook) (size int) {
	for _, setting := range []any{w.URL, w.Events, w.Headers, w.Metadata, w.Ignore, w.VerifyToken} {
		text, _ := json.Marshal(setting) // can't fail: the settings hold only strings
		size += len(text)
	}
	return size
}

func invalid(format string, args ...any) error {
	return fmt.Errorf("%w: %w", account.ErrInvalidWebhook, fmt.Errorf(format, args...))
}
