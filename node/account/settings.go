package account

import (
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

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
	// IgnoreGroups discards the messages that arrive in groups.
	IgnoreGroups bool `json:"ignore_groups,omitempty"`
	// Transcription is TranscriptionOff, TranscriptionAuto, or the language of the account's voice notes.
	Transcription string `json:"transcription,omitempty"`

	// Label is the caller's name for the account. Sessions don't use it. It has its own column, which the lists of accounts read.
	Label string `json:"-"`
	// NoRecoverMissed is the inverse of the API's recover_missed. It has its own column, because release 1.0 would drop it from the JSON.
	NoRecoverMissed bool `json:"-"`

	// The store sets these fields, and callers can't.
	HasOptOuts   bool `json:"-"` // the opt-out list may have entries
	HasBotPauses bool `json:"-"` // the bot may be paused in some chat

	// Plan has a table of its own, and is read with the settings.
	Plan Plan `json:"-"`
}

// SettingTable lists the settings that callers can change, in the order of the response. Parsing, validation, the manual and the OpenAPI
// document follow from it.
var SettingTable = []Setting{
	{Name: "proxy", Field: func(s *Settings) any { return (*ProxySetting)(&s.Proxy) }, ZeroIsNull: true,
		Description: "The [proxy](#proxies) for connections to WhatsApp, from the next login: `socks5://` or `http://`, then optionally " +
			"`USER:PASSWORD@`, then `HOST:PORT`. Responses mask the password. `null` uses the node's `--proxy`."},
	{Name: "device_name", Field: func(s *Settings) any { return &s.DeviceName }, Max: 50, SingleLine: true, ZeroIsNull: true,
		Description: "The name in the phone's list of linked devices. Applies from the next link, with a new QR code."},
	{Name: "reject_calls", Field: func(s *Settings) any { return &s.RejectCalls },
		Description: "Rejects incoming calls with a busy signal."},
	{Name: "reject_calls_text", Field: func(s *Settings) any { return &s.RejectCallsText }, Max: 4096,
		Description: "A message for callers that `reject_calls` rejected, unless it is empty. Each gets it at most once an hour."},
	{Name: "mark_read", Field: func(s *Settings) any { return &s.MarkRead },
		Description: "Marks incoming messages as read."},
	{Name: "send_pace_ms", Field: func(s *Settings) any { return &s.SendPace }, Max: maxPaceMillis, AffectsOutbox: true,
		Description: "The minimum time between messages, in milliseconds, plus up to 50% jitter. An early send gets 429 `RATE_LIMITED`, or " +
			"waits if it has `Prefer: wait=SECONDS`. A retry of a message that may have been sent doesn't wait."},
	{Name: "history", Field: func(s *Settings) any { return &s.History }, Choices: []string{HistoryNone, HistoryRecent, HistoryFull},
		Description: "`recent` or `full` [imports the phone's messages](history.md) at the next link."},
	{Name: "label", Field: func(s *Settings) any { return &s.Label }, Max: 100, SingleLine: true, ZeroIsNull: true,
		Description: "Your name for the account. It is returned with the account and in lists."},
	{Name: "link_previews", Field: func(s *Settings) any { return &s.LinkPreviews },
		Description: "Adds a link preview to Cloud API texts that have `preview_url`. `POST /send` uses its own `link_preview` field."},
	{Name: "pause_bot_minutes", Field: func(s *Settings) any { return &s.PauseBotMinutes }, Max: MaxBotPauseMinutes,
		Description: "How long a message from the phone, or with `by_person`, [pauses the bot](bot-reference.md#pausing-the-bot) in its " +
			"private chat. With 0, no message does."},
	{Name: "bot_turns_per_hour", Field: func(s *Settings) any { return &s.BotTurnsPerHour }, Max: maxBotTurns,
		Description: "How often a bot may [answer in one chat](bot-reference.md#limit-the-bots-turns) within an hour before the chat needs a " +
			"person. With 0, there is no limit."},
	{Name: "keep_active", Field: func(s *Settings) any { return (*InvertedSetting)(&s.NoKeepActive) },
		Description: "Goes online for five minutes a day, so that the account [stays linked](linking.md#keep-the-account-linked)."},
	{Name: "expected_phone", Field: func(s *Settings) any { return (*PhoneSetting)(&s.ExpectedPhone) }, ZeroIsNull: true,
		Description: "The [only number](linking.md#allow-only-one-number) that the next link accepts, with its country code. `null` allows " +
			"any."},
	{Name: "outbox_pace_ms", Field: func(s *Settings) any { return &s.Rules.OutboxPaceMillis }, Max: maxPaceMillis, AffectsOutbox: true,
		Default: int(DefaultOutboxPace.Milliseconds()),
		Description: "The minimum time between messages from the outbox, in milliseconds, plus up to 50% jitter. A lower value applies " +
			"immediately. `send_pace_ms` also applies."},
	{Name: "sending_hours", Field: func(s *Settings) any { return &s.Rules.Hours }, ZeroIsNull: true, AffectsOutbox: true,
		Description: "The daily window in which the outbox sends, such as " +
			"`{\"from\":\"09:00\",\"to\":\"20:00\",\"timezone\":\"Europe/Madrid\",\"days\":[\"mon\",\"tue\"]}`. If `to` is earlier than " +
			"`from`, the window ends on the next day. `days` is optional, and names the days on which it opens. An update replaces the whole " +
			"object. `null` allows any time."},
	{Name: "new_chats_per_day", Field: func(s *Settings) any { return &s.Rules.NewChatsPerDay }, Max: 100_000, ZeroIsNull: true,
		AffectsOutbox: true,
		Description: "The maximum number of new chats that the account starts in any 24 hours. Beyond it, `POST /send` gets 429 " +
			"`NEW_CHAT_LIMIT` and the outbox waits. `null` or `0` means no limit."},
	{Name: "opt_out_keywords", Field: func(s *Settings) any { return &s.Rules.OptOutKeywords }, Max: maxKeywords, AffectsOutbox: true,
		Description: "Words or phrases of up to 50 characters. A private message that is just one of them, ignoring case, accents, spaces, " +
			"punctuation and emoji, adds its sender to the opt-out list. A keyword without letters or digits matches the same symbols, in any " +
			"skin tone."},
	{Name: "opt_in_keywords", Field: func(s *Settings) any { return &s.Rules.OptInKeywords }, Max: maxKeywords, AffectsOutbox: true,
		Description: "Like `opt_out_keywords`, but removes the sender from the opt-out list. A keyword can't be in both lists."},
	{Name: "opt_out_reply", Field: func(s *Settings) any { return &s.Rules.OptOutReply }, Max: 4096, AffectsOutbox: true,
		Description: "A message that is sent once to a person who opts out with a keyword, unless it is empty."},
	{Name: "reply_after_opt_out", Field: func(s *Settings) any { return &s.Rules.ReplyAfterOptOut }, AffectsOutbox: true,
		Description: "Lets a person [answer](bans.md#answer-a-person-who-has-opted-out) someone who writes again after opting out, with " +
			"`by_person`."},
	{Name: "recover_missed", Field: func(s *Settings) any { return (*InvertedSetting)(&s.NoRecoverMissed) },
		Description: "[Recovers the messages](linking.md#link-again) from while the account was unlinked, when the same number is linked again."},
	{Name: "ignore_groups", Field: func(s *Settings) any { return &s.IgnoreGroups },
		Description: "Acknowledges incoming group messages [without storing or delivering them](groups.md#ignore-group-messages)."},
	{Name: "transcription", Field: func(s *Settings) any { return &s.Transcription }, Choices: transcriptionChoices,
		Description: "`auto`, or a language code such as `es`, lets callers get [voice notes as text](transcription.md)."},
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

// MaxSendPace is the largest send pace that can be set.
const MaxSendPace = time.Hour

const maxPaceMillis = int(MaxSendPace / time.Millisecond)

// Check validates the settings. Its error wraps ErrInvalidSetting and describes the problem.
func (s *Settings) Check() error {
	for _, setting := range SettingTable {
		if err := setting.check(setting.Field(s)); err != nil {
			return err
		}
	}

	if word, found := s.Rules.OptInKeywords.overlap(s.Rules.OptOutKeywords); found {
		return fmt.Errorf("%w: %q cannot be in both opt_out_keywords and opt_in_keywords; case, accents, punctuation and spaces are ignored",
			ErrInvalidSetting, word)
	}
	return nil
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
