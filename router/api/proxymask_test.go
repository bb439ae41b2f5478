package api

import (
	"errors"
	"testing"

	"session-manager/node/account"
)

func TestMaskIsNeverStoredAsAProxyPassword(t *testing.T) {
	for _, stored := range []account.Settings{{}, {Proxy: "socks5://u:p@h:1"}} {
		for proxy, want := range map[string]error{
			"socks5://u:xxxxx@other:1": account.ErrInvalidSetting,
			"socks5://other:xxxxx@h:1": account.ErrInvalidSetting,
			"socks5h://u:xxxxx@h:1":    account.ErrInvalidSetting,
			"socks5://u:xxxxxx@h:1":    nil,
			"socks5://xxxxx@h:1":       nil,
			"socks5://h:1":             nil,
		} {
			change, err := ParseSettings([]byte(`{"proxy":"` + proxy + `"}`))
			if err != nil {
				t.Fatal(err)
			}

			set := stored
			if err := change(&set); !errors.Is(err, want) {
				t.Errorf("%q after %q: got %v, want %v", proxy, stored.Proxy, err, want)
			}
		}
	}
}
