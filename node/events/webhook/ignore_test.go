package webhook

import (
	"testing"

	"session-manager/node/address"
)

func TestIgnoreDropsTheNinthDigitUnlessALandlineRemains(t *testing.T) {
	for _, row := range []struct {
		entry, chat string
		want        bool
	}{
		{"5511900000007", "551100000007", true},
		{"551110000007", "5511910000007", true},
		{"5511933334444", "551133334444", false},
	} {
		list := parseIgnoreList([]string{address.Phone(row.entry)})
		if got := list.has(address.Of(address.Phone(row.chat))); got != row.want {
			t.Errorf("%s matches %s: got %v, want %v", row.entry, row.chat, got, row.want)
		}
	}
}
