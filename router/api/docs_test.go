package api

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"session-manager/bench/testkit/docgen"
	"session-manager/node/account"
)

var settingDescriptions = map[string]string{
	"label":             "Your name for the account, up to 100 characters. It is returned with the account and in lists.",
	"device_name":       "The name in the phone's list of linked devices, up to 50 characters. Applies from the next link, with a new QR code.",
	"history":           "`recent` or `full` [imports the phone's messages](history.md) at the next link.",
	"link_previews":     "Adds a link preview to Cloud API texts that have `preview_url`. `POST /send` uses its own `link_preview` field.",
	"mark_read":         "Marks incoming messages as read.",
	"proxy":             "The [proxy](#proxies) for connections to WhatsApp, from the next login. `null` uses the node's `--proxy`.",
	"reject_calls":      "Rejects incoming calls with a busy signal.",
	"reject_calls_text": "A message for callers that `reject_calls` rejected, up to 4,096 characters. Each gets it at most once an hour.",
	"send_pace_ms": "The minimum time between messages, up to one hour, plus up to 50% jitter. An early send gets 429 `RATE_LIMITED`, " +
		"or waits if it has `Prefer: wait=SECONDS`. A retry of a message that may have been sent doesn't wait.",
	"outbox_pace_ms": "The minimum time between messages from the outbox, from 0 to one hour, plus up to 50% jitter. " +
		"`send_pace_ms` also applies.",
	"sending_hours": "The daily window in which the outbox sends, such as " +
		"`{\"from\":\"09:00\",\"to\":\"20:00\",\"timezone\":\"Europe/Madrid\",\"days\":[\"mon\",\"tue\"]}`. " +
		"If `to` is earlier than `from`, the window ends on the next day. `days` is optional, and names the days on which it opens. " +
		"`null` allows any time.",
	"new_chats_per_day": "The maximum number of new chats that the account starts in any 24 hours, up to 100,000. Beyond it, " +
		"`POST /send` gets 429 `NEW_CHAT_LIMIT` and the outbox waits. `null` or `0` means no limit.",
	"opt_out_keywords": "Up to 50 words or phrases of up to 50 characters. A private message that is just one of them, ignoring case, " +
		"accents, spaces, punctuation and emoji, adds its sender to the opt-out list. A keyword without letters or digits matches " +
		"the same symbols, in any skin tone.",
	"opt_in_keywords":     "Like `opt_out_keywords`, but removes the sender from the opt-out list. A keyword can't be in both lists.",
	"reply_after_opt_out": "Lets a person [answer](bans.md#answer-a-person-who-has-opted-out) someone who writes again after opting out.",
	"pause_bot_minutes": "How long a message from the phone, or with `by_person`, [pauses the bot](bot-reference.md#pausing-the-bot) in " +
		"its private chat, up to 43,200. With 0, no message does.",
	"bot_turns_per_hour": "How often a bot may [answer in one chat](bot-reference.md#limit-the-bots-turns) within an hour, up to 1,000. " +
		"With 0, there is no limit.",
	"keep_active":    "Goes online for five minutes a day, so that the account [stays linked](linking.md#keep-the-account-linked).",
	"expected_phone": "The [only number](linking.md#allow-only-one-number) that can be linked, from the next link. `null` allows any.",
	"opt_out_reply":  "A message that is sent once to a person who opts out with a keyword, up to 4,096 characters.",
}

// The names and defaults come from the response for an account without settings.
func TestSettingsAreDocumented(t *testing.T) {
	t.Parallel()
	var defaults map[string]json.RawMessage
	if err := json.Unmarshal(Settings(account.Settings{}).Body, &defaults); err != nil {
		t.Fatal(err)
	}
	names := slices.Sorted(maps.Keys(defaults))
	if described := slices.Sorted(maps.Keys(settingDescriptions)); !slices.Equal(names, described) {
		t.Fatalf("settingDescriptions has %q, want %q", described, names)
	}
	var table strings.Builder
	table.WriteString("| Setting | Default | Description |\n|---|---|---|\n")
	for _, name := range names {
		fmt.Fprintf(&table, "| `%s` | `%s` | %s |\n", name, defaults[name], settingDescriptions[name])
	}
	docgen.Section(t, "../docs/settings.md", "settings", table.String())
}

var stateDescriptions = []struct {
	state         account.State
	meaning, next string
}{
	{account.NotInitialized, "Stopped, or not started yet.", "Call `POST /session/start`."},
	{account.Initializing, "Connecting to get a QR code.", "Wait."},
	{account.QRRequired, "Waiting to be linked.", "[Link a phone](linking.md)."},
	{account.Ready, "Connected.", "Nothing."},
	{account.Reconnecting, "Logging in with stored credentials.", "Wait."},
	{account.DisconnectedRecoverable, "The connection was lost, and is being retried.", "Wait."},
	{account.AuthFailure, "Linking or login was rejected.", "Request a new QR code."},
	{account.DisconnectedLogout, "Unlinked on the phone, or logged out.", "Request a new QR code."},
	{account.DisconnectedBanned, "Banned or locked by WhatsApp.", "Wait for the ban to end, or call `POST /session/restart`."},
	{account.Error, "Paused after repeated failures.", "Wait, or call `POST /session/restart`."},
}

func TestStatesAreDocumented(t *testing.T) {
	t.Parallel()
	missing, yes := maps.Clone(stateTable), map[bool]string{true: "yes", false: "no"}
	var table strings.Builder
	table.WriteString("| State | Meaning | What to do | Can send | Needs QR | Recoverable |\n|---|---|---|---|---|---|\n")
	for _, d := range stateDescriptions {
		info := stateTable[d.state]
		delete(missing, d.state)
		fmt.Fprintf(&table, "| `%s` | %s | %s | %s | %s | %s |\n", d.state, d.meaning, d.next, yes[info.canSend], yes[info.needsQR],
			yes[info.recoverable])
	}
	for state := range missing {
		t.Errorf("stateDescriptions lacks %s", state)
	}
	docgen.Section(t, "../docs/accounts.md", "states", table.String())
}
