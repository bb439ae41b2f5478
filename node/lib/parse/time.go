package parse

import (
	"math/big"
	"regexp"
	"strings"
	"time"
)

// WantTime describes what Time accepts, for error messages.
const WantTime = `a time with an offset, such as "2030-01-31T09:00:00-03:00", or a Unix time`

// wallLayouts are the ways to write a date and a time, without the offset. Seconds may have a fraction.
var wallLayouts = []string{
	"2006-01-02T15:04:05", "2006-01-02T15:04", "2006-01-02 15:04:05", "2006-01-02 15:04",
	"20060102T150405", "20060102T1504", "20060102150405", "200601021504",
	"Mon, 2 Jan 2006 15:04:05", // HTTP and email
	"Mon Jan 2 2006 15:04:05",  // JavaScript
}

var (
	// withOffset splits a time into its wall clock and its offset. Other abbreviations than UTC and GMT are ambiguous.
	withOffset = regexp.MustCompile(`^(.*?\d) ?(?:Z|UTC|GMT|(?:UTC|GMT)?([+-]\d\d(?::?\d\d)?))` + zoneSuffix + `$`)
	// offsetLayouts has the layout for an offset of each length.
	offsetLayouts = map[int]string{0: "", 3: "-07", 5: "-0700", 6: "-07:00"}
)

// zoneSuffix matches the name of a zone, which Java, JavaScript and Go print after the offset.
const zoneSuffix = `(?:\[[^]]+\]| \([^)]+\)| [A-Z]{3,5}| [+-]\d{2,4})?`

// Time parses an exact instant: a date and a time with a UTC offset, or a Unix time.
func Time(text string) (at time.Time, ok bool) {
	if number, ok := rational(text); ok {
		return unixTime(number)
	}

	// In "09:00 UTC -03", the second part is the offset.
	text = strings.NewReplacer("UTC ", "UTC", "GMT ", "GMT").Replace(strings.ToUpper(strings.TrimSpace(text)))
	parts := withOffset.FindStringSubmatch(text)
	if parts == nil {
		return time.Time{}, false
	}
	return parseWall(parts[1], parts[2])
}

// parseWall parses a wall clock at an offset, which is empty for UTC.
func parseWall(wall, offset string) (time.Time, bool) {
	for _, layout := range wallLayouts {
		if at, err := time.Parse(layout+offsetLayouts[len(offset)], wall+offset); err == nil {
			return at, true
		}
	}
	return time.Time{}, false
}

// Unix times count only from 2001 to 2255. A number's size then reveals its unit, and neither a delay such as 3600 nor a date such as
// 20270105 is mistaken for one.
const minUnixNano, maxUnixNano = 1e18, 9e18

func unixTime(number *big.Rat) (time.Time, bool) {
	for _, unit := range []time.Duration{time.Second, time.Millisecond, time.Microsecond, time.Nanosecond} {
		nanos := new(big.Int).Mul(number.Num(), big.NewInt(int64(unit)))
		nanos.Quo(nanos, number.Denom())
		if n := nanos.Int64(); nanos.IsInt64() && n >= minUnixNano && n < maxUnixNano {
			return time.Unix(0, n).UTC(), true
		}
	}
	return time.Time{}, false
}

const (
	// clockSkew is how far a caller's clock may run ahead before its "now" counts as the future.
	clockSkew = 10 * time.Second
	// maxZoneOffset is how far a local time can be ahead of UTC.
	maxZoneOffset = 14 * time.Hour
)

// IsFuture reports whether text is a time after now. A date, or a time without an offset, counts if it is in the future in every zone.
func IsFuture(text string, now time.Time) bool {
	now = now.Add(clockSkew)
	if at, ok := Time(text); ok {
		return at.After(now)
	}

	at, ok := parseWall(strings.ToUpper(text), "")
	if !ok {
		at, ok = parseWall(text+"T00:00", "")
	}
	return ok && at.After(now.Add(maxZoneOffset))
}

// Clock parses a time of day from 0:00 to 24:00, as the duration since midnight. It may have seconds only if they are 00.
func Clock(text string) (sinceMidnight time.Duration, ok bool) {
	text = strings.TrimSpace(text)
	if strings.Count(text, ":") == 2 {
		text = strings.TrimSuffix(text, ":00")
	}
	if text == "24:00" {
		return 24 * time.Hour, true
	}

	t, err := time.Parse("15:04", text)
	return time.Duration(t.Hour())*time.Hour + time.Duration(t.Minute())*time.Minute, err == nil
}

// Weekday parses the English name of a day, or at least its first three letters, in any case.
func Weekday(text string) (day time.Weekday, ok bool) {
	text = strings.ToLower(strings.TrimSpace(text))
	for day := time.Sunday; day <= time.Saturday; day++ {
		if len(text) >= 3 && strings.HasPrefix(strings.ToLower(day.String()), text) {
			return day, true
		}
	}
	return 0, false
}
