package api

import (
	"errors"
	"testing"
	"time"

	"session-manager/node/account"
)

func TestLinkingSettingsAreParsed(t *testing.T) {
	var set account.Settings
	apply := func(body string) error {
		change, err := ParseSettings([]byte(body))
		if err != nil {
			return err
		}
		return change(&set)
	}

	err := apply(`{"keep_active":false,"expected_phone":"+54 9 11 0000-0001"}`)
	if err != nil || !set.NoKeepActive || set.ExpectedPhone != "5491100000001" {
		t.Errorf("got %+v, %v", set, err)
	}
	if err := apply(`{"keep_active": null, "expected_phone": null }`); err != nil || set.NoKeepActive || set.ExpectedPhone != "" {
		t.Errorf("got %+v, %v, want the defaults", set, err)
	}
	for _, body := range []string{`{"keep_active":"often"}`, `{"expected_phone":"011 5555"}`, `{"expected_phone":true}`} {
		if err := apply(body); !errors.Is(err, account.ErrInvalidSetting) {
			t.Errorf("%s: got %v", body, err)
		}
	}
}

func TestLinkedUntilCountsFromTheLastAnnouncement(t *testing.T) {
	announced := time.Date(2026, 3, 1, 0, 0, 0, 0, time.UTC)
	for days, want := range map[int]string{20: "2026-03-31T00:00:00.000Z", 31: "2026-05-01T00:00:00.000Z"} {
		snapshot := account.Snapshot{OfflineSince: announced.AddDate(0, 0, days), Activity: account.Activity{AnnouncedAt: announced}}
		if got := *accountOf(&Account{Snapshot: snapshot}).LinkedUntil; got != want {
			t.Errorf("stopped after %d days: got %s, want %s", days, got, want)
		}
	}
}
