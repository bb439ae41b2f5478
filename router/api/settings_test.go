package api

import (
	"errors"
	"testing"

	"session-manager/node/account"
)

func TestSettingsAreMerged(t *testing.T) {
	before := account.Settings{Proxy: "socks5://u:p@h:1", DeviceName: "Shop", MarkRead: true, SendPace: 5}
	for body, want := range map[string]account.Settings{
		`{}`:                               before,
		`{"proxy":"socks5://u:xxxxx@h:1"}`: before, // the masked form
		`{"proxy":null,"send_pace_ms":null,"mark_read":false}`: {DeviceName: "Shop"},
		`{"link_previews":true}`: {Proxy: before.Proxy, DeviceName: "Shop",
			MarkRead: true, SendPace: 5, LinkPreviews: true},
		`{"send_pace_ms":1000.0,"history":"none"}`: {
			Proxy: before.Proxy, DeviceName: "Shop", MarkRead: true, SendPace: 1000, History: "none",
		},
	} {
		change, err := ParseSettings([]byte(body))
		if err != nil {
			t.Fatal(err)
		}
		set := before
		if err := change(&set); err != nil || set != want {
			t.Errorf("%s: %+v, %v", body, set, err)
		}
	}
	for _, body := range []string{
		``, `null`, `[1]`, `{"Proxy":null}`, `{"mark_read":"yes"}`, `{"send_pace_ms":1.5}`, `{"send_pace_ms":1e300}`,
	} {
		change, err := ParseSettings([]byte(body))
		if err == nil {
			set := before
			err = change(&set)
		}
		if !errors.Is(err, account.ErrInvalidSetting) {
			t.Errorf("%s: %v", body, err)
		}
	}
}
