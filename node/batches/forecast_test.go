package batches

import (
	"testing"
	"time"

	"session-manager/node/account"
)

func TestForecast(t *testing.T) {
	friday := time.Date(2030, 1, 4, 16, 0, 0, 0, time.UTC)
	const day = 24 * time.Hour
	office := account.SendingRules{
		Hours:            account.SendingHours{From: "09:00", To: "17:00", Timezone: "UTC", Days: 0b0111110},
		OutboxPaceMillis: new(48_000), // a minute on average, with the jitter
	}

	for name, row := range map[string]struct {
		rules      account.SendingRules
		backlog    account.OutboxBacklog
		ahead      int
		startsChat bool
		wait       time.Duration
		isLate     bool // for an item that expires in a day
	}{
		"alone":             {},
		"default pace":      {ahead: 300, wait: 1125 * time.Second},
		"too many":          {ahead: 24_000, wait: 25 * time.Hour, isLate: true},
		"before closing":    {rules: office, ahead: 59, wait: 59 * time.Minute},
		"after the weekend": {rules: office, ahead: 120, wait: 66 * time.Hour, isLate: true},
		"within the limit":  {rules: account.SendingRules{NewChatsPerDay: 50}, startsChat: true, ahead: 48, wait: 3 * time.Minute},
		"beyond the limit":  {rules: account.SendingRules{NewChatsPerDay: 50}, startsChat: true, ahead: 299, wait: 5 * day, isLate: true},
		"a known person":    {rules: account.SendingRules{NewChatsPerDay: 50}, ahead: 96, wait: 6 * time.Minute},
		"limit just used up": {
			rules: account.SendingRules{NewChatsPerDay: 50}, startsChat: true, wait: day - time.Minute, isLate: true,
			backlog: account.OutboxBacklog{NewChats: 50, LastNewChat: friday.Add(-time.Minute)},
		},
		"limit used up yesterday": {
			rules: account.SendingRules{NewChatsPerDay: 50}, startsChat: true, wait: time.Hour,
			backlog: account.OutboxBacklog{NewChats: 50, LastNewChat: friday.Add(-23 * time.Hour)},
		},
		"locked by WhatsApp": {
			startsChat: true, backlog: account.OutboxBacklog{LimitedUntil: friday.Add(2 * day)}, wait: 2 * day, isLate: true,
		},
	} {
		f := forecast{
			item: &account.OutboxItem{ExpiresAt: friday.Add(day)}, from: friday, settings: account.Settings{Rules: row.rules},
			backlog: row.backlog, ahead: row.ahead, startsChat: row.startsChat,
		}
		if wait := f.departure().Sub(friday); wait != row.wait || f.isLate() != row.isLate {
			t.Errorf("%s: got a wait of %v, late: %v; want %v, late: %v", name, wait, f.isLate(), row.wait, row.isLate)
		}
	}
}
