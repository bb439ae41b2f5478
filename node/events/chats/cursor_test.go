package chats

import (
	"errors"
	"math"
	"strings"
	"testing"

	"session-manager/node/account"
)

func TestCursorsOfTwoReleasesAreNeverConfused(t *testing.T) {
	for _, p := range []account.Place{{}, {Position: 1798357885000000, Sequence: 42}, {Position: math.MinInt64, Sequence: math.MaxInt64}} {
		text := FormatCursor(p)
		if got, err := ParseCursor(text); err != nil || got != p {
			t.Errorf("%s: got %v, %v", text, got, err)
		}
	}
	for _, text := range []string{"5", "1798357885", "Ev3-_a", strings.Repeat("1", 6000)} {
		if _, err := ParseCursor(text); !errors.Is(err, ErrCursor) || !strings.Contains(err.Error(), "first page") {
			t.Errorf("%.20s: %v", text, err)
		}
	}
	for _, text := range []string{"+1.1", ".", "1.", ".1", "1.-1", "1.2.3", "a.b", "1.1\n", "ñ"} {
		if _, err := ParseCursor(text); !errors.Is(err, ErrCursor) {
			t.Errorf("%q: %v", text, err)
		}
	}
}
