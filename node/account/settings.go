package account

import (
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"session-manager/node/codes"
)

// Settings are the settings of one account. A zero field selects the node's default.
type Settings struct {
	Proxy string `json:"proxy,omitempty"` // URL of the proxy for connections to WhatsApp, including its password
	// ProxyTrusted means that an operator set Proxy, so it may have a private address.
	ProxyTrusted bool `json:"proxy_trusted,omitempty"`

	DeviceName  string `json:"device_name,omitempty"`  // shown on the phone; takes effect at the next pairing
	RejectCalls bool   `json:"reject_calls,omitempty"` // callers get a busy signal
	// RejectCallsText, if set, is sent to a rejected caller at most once an hour.
	RejectCallsText string `json:"reject_calls_text,omitempty"`

	MarkRead bool   `json:"mark_read,omitempty"`    // mark incoming messages as read once they are stored
	SendPace int    `json:"send_pace_ms,omitempty"` // minimum time between two messages, in milliseconds
	History  string `json:"history,omitempty"`      // which old chats to import at pairing: HistoryNone, HistoryRecent or HistoryFull

	Online  bool   `json:"online,omitempty"`  // contacts see the account as online, and its phone shows no notifications
	Watched string `json:"watched,omitempty"` // space-separated JIDs of the people whose presence the account subscribes to
	// LinkPreviews adds a preview to a Cloud API text that has preview_url. Many clients set that field on every text.
	LinkPreviews bool `json:"link_previews,omitempty"`

	// PauseBotMinutes is how long a bot stays paused in a private chat after a person has written there for the account.
	PauseBotMinutes int `json:"pause_bot_minutes,omitempty"`
	// BotTurnsPerHour limits how often a bot may answer in one chat. With 0, there is no limit.
	BotTurnsPerHour int `json:"bot_turns_per_hour,omitempty"`

	// Rules is never omitted, so that resetting the last known rule doesn't delete those of a later release.
	Rules SendingRules `json:"sending_rules"`

	// NoKeepActive keeps the account from going online once a day. It is the inverse of the API's keep_active.
	NoKeepActive bool `json:"no_keep_active,omitempty"`
	// ExpectedPhone is the only number that may be linked, as digits. If it is empty, any number may.
	ExpectedPhone string `json:"expected_phone,omitempty"`

	// Label is the caller's name for the account. Sessions don't use it. It has its own column, which the lists of accounts read.
	Label string `json:"-"`

	// The store sets these fields, and callers can't.
	HasOptOuts   bool `json:"-"` // the opt-out list may have entries
	HasBotPauses bool `json:"-"` // the bot may be paused in some chat
}

// MaxWatched is the maximum number of presence subscriptions per account.
const MaxWatched = 500

// Watch adds or removes a subscription to a person's presence. It fails with ErrInvalidSetting if MaxWatched would be
// exceeded.
func (s *Settings) Watch(jid string, follow bool) error {
	people := strings.Fields(s.Watched)
	at := slices.Index(people, jid)
	switch {
	case follow == (at >= 0):
		return nil
	case !follow:
		people = slices.Delete(people, at, at+1)
	case len(people) >= MaxWatched:
		return fmt.Errorf("%w: an account can subscribe to the presence of at most %d people", ErrInvalidSetting, MaxWatched)
	default:
		people = append(people, jid)
	}
	s.Watched = strings.Join(people, " ")
	return nil
}

// Values of Settings.History. An empty value means HistoryNone.
const (
	HistoryNone   = "none"
	HistoryRecent = "recent"
	HistoryFull   = "full"
)

// ImportsHistory reports whether the phone's old messages are stored at linking.
func (s Settings) ImportsHistory() bool {
	return s.History == HistoryRecent || s.History == HistoryFull
}

// ErrInvalidSetting means that a setting has an invalid value.
var ErrInvalidSetting = codes.InvalidSetting.New("invalid setting")

const (
	// maxDeviceName is the number of characters of a device name that a phone shows.
	maxDeviceName = 50
	// maxLabel is the maximum length of Label, in characters.
	maxLabel = 100
	// maxRejectText is the maximum length of RejectCallsText, in characters.
	maxRejectText = 4096
	// MaxSendPace is the largest send pace that can be set.
	MaxSendPace = time.Hour
)

// Check validates the settings. Its error wraps ErrInvalidSetting and describes the problem.
func (s *Settings) Check() error {
	if _, err := ParseProxy(s.Proxy); s.Proxy != "" && err != nil {
		return err
	}
	if utf8.RuneCountInString(s.DeviceName) > maxDeviceName || !utf8.ValidString(s.DeviceName) {
		return fmt.Errorf("%w: device_name must be at most %d characters", ErrInvalidSetting, maxDeviceName)
	}
	for _, r := range s.DeviceName {
		if unicode.IsControl(r) {
			return fmt.Errorf("%w: device_name must not contain control characters", ErrInvalidSetting)
		}
	}
	if utf8.RuneCountInString(s.Label) > maxLabel || strings.ContainsFunc(s.Label, unicode.IsControl) {
		return fmt.Errorf("%w: label must have at most %d characters and no control characters", ErrInvalidSetting, maxLabel)
	}
	if utf8.RuneCountInString(s.RejectCallsText) > maxRejectText {
		return fmt.Errorf("%w: reject_calls_text must be at most %d characters", ErrInvalidSetting, maxRejectText)
	}
	if s.SendPace < 0 || s.SendPace > int(MaxSendPace.Milliseconds()) {
		return fmt.Errorf("%w: send_pace_ms must be between 0 and %d", ErrInvalidSetting, MaxSendPace.Milliseconds())
	}
	if s.PauseBotMinutes < 0 || s.PauseBotMinutes > MaxBotPauseMinutes {
		return fmt.Errorf("%w: pause_bot_minutes must be between 0 and %d", ErrInvalidSetting, MaxBotPauseMinutes)
	}
	if s.BotTurnsPerHour < 0 || s.BotTurnsPerHour > maxBotTurns {
		return fmt.Errorf("%w: bot_turns_per_hour must be between 0 and %d", ErrInvalidSetting, maxBotTurns)
	}
	if err := s.Rules.check(); err != nil {
		return err
	}
	switch s.History {
	case "", HistoryNone, HistoryRecent, HistoryFull:
		return nil
	}
	return fmt.Errorf("%w: history must be %q, %q or %q", ErrInvalidSetting, HistoryNone, HistoryRecent, HistoryFull)
}

// ParseProxy parses a proxy URL: socks5://HOST:PORT or http://HOST:PORT, optionally with USER:PASSWORD@ before the
// host. Its error wraps ErrInvalidSetting and never contains the password.
func ParseProxy(text string) (*url.URL, error) {
	u, err := url.Parse(text)
	if err != nil || !slices.Contains([]string{"socks5", "socks5h", "http"}, u.Scheme) || u.Hostname() == "" || !isPort(u.Port()) ||
		u.Path != "" && u.Path != "/" || u.RawQuery != "" || u.Fragment != "" {
		if strings.Contains(text, "@") {
			return nil, fmt.Errorf(
				"%w: proxy must be socks5://USER:PASSWORD@HOST:PORT or http://USER:PASSWORD@HOST:PORT; in the user and password, "+
					"write %%40 for @, %%3A for :, %%2F for /, %%3F for ? and %%23 for #", ErrInvalidSetting)
		}
		return nil, fmt.Errorf("%w: proxy must be socks5://HOST:PORT or http://HOST:PORT, optionally with USER:PASSWORD@ before the host",
			ErrInvalidSetting)
	}
	if u.Scheme == "socks5h" { // curl's scheme for a proxy that resolves host names, which is always the case here
		u.Scheme = "socks5"
	}
	return u, nil
}

// RedactProxy returns a proxy URL with its password masked.
func RedactProxy(proxy string) string {
	u, err := url.Parse(proxy)
	if err != nil {
		return ""
	}
	return u.Redacted()
}
