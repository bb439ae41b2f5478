package account

import (
	"errors"
	"reflect"
	"slices"
	"strings"
	"testing"
)

func TestSettingsAreChecked(t *testing.T) {
	for _, good := range []Settings{
		{}, {Proxy: "socks5://10.0.0.1:1080"}, {Proxy: "socks5h://h:1"}, {Proxy: "socks5://u:p@ss@h:1"},
		{Proxy: "http://u:p%40ss@proxy.example:3128/"}, {DeviceName: strings.Repeat("ñ", 50)},
		{SendPace: 3_600_000},
		{History: HistoryNone},
		{Rules: SendingRules{OutboxPaceMillis: new(3_600_000), NewChatsPerDay: 100_000, OptOutReply: strings.Repeat("ñ", 4096)}},
		{Rules: SendingRules{OptOutKeywords: "stop\n👎", OptInKeywords: "start\n👍"}},
	} {
		if err := good.Check(); err != nil {
			t.Errorf("%+v: %v", good, err)
		}
	}
	for _, bad := range []Settings{
		{Proxy: "10.0.0.1:1080"}, {Proxy: "https://h:1"}, {Proxy: "socks5://h"}, {Proxy: "socks5://:1080"}, {Proxy: "http://h:1/path"},
		{Proxy: "http://u:s3cret@h:99999"}, {DeviceName: strings.Repeat("a", 51)}, {DeviceName: "a\nb"},
		{SendPace: -1}, {SendPace: 3_600_001}, {History: "all"},
		{Rules: SendingRules{Hours: SendingHours{From: "09:00"}}},
		{Rules: SendingRules{Hours: SendingHours{From: "09:00", To: "10:00", Timezone: "UTC", Days: 1 << 7}}},
		{Rules: SendingRules{OptOutKeywords: "stop\n"}}, {Rules: SendingRules{OptInKeywords: "\n"}},
		{Rules: SendingRules{OptOutKeywords: "opt out", OptInKeywords: "optout"}},
	} {
		if err := bad.Check(); !errors.Is(err, ErrInvalidSetting) || strings.Contains(err.Error(), "s3cret") {
			t.Errorf("%+v: %v", bad, err)
		}
	}
	if _, err := ParseProxy("http://u:s3cret/@h:1"); err == nil || !strings.Contains(err.Error(), "%2F for /") {
		t.Errorf("unescaped password: got %v, want a hint about escaping", err)
	}
	if got := RedactProxy("socks5://u:s3cret@h:1"); strings.Contains(got, "s3cret") || !strings.Contains(got, "u:") {
		t.Errorf("got %s, want the user without the password", got)
	}
}

// A setting is stored under its name in the API, which never changes.
func TestEverySettingHasOneRow(t *testing.T) {
	var set Settings
	rows := make(map[uintptr][]string) // by the address of their field
	for _, setting := range SettingTable {
		address := reflect.ValueOf(setting.Field(&set)).Pointer()
		rows[address] = append(rows[address], setting.Name)
	}

	withoutRow := []string{"ProxyTrusted", "Online", "Watched", "Rules"}
	for _, parent := range []any{&set, &set.Rules} {
		for field, value := range reflect.ValueOf(parent).Elem().Fields() {
			stored, _, _ := strings.Cut(field.Tag.Get("json"), ",")
			if stored == "-" || slices.Contains(withoutRow, field.Name) {
				continue
			}

			want := []string{strings.TrimPrefix(stored, "no_")} // the prefix of an InvertedSetting
			if got := rows[value.Addr().Pointer()]; !slices.Equal(got, want) {
				t.Errorf("%s has the rows %q in SettingTable, want %q", field.Name, got, want)
			}
		}
	}
}
