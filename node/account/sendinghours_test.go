package account

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"session-manager/bench/testkit/testbin"
)

func mustHours(t *testing.T, from, to, zone string, days ...string) SendingHours {
	t.Helper()
	h, err := NewSendingHours(from, to, zone, days)
	if err != nil {
		t.Fatal(err)
	}
	return h
}

func mustTime(t *testing.T, text string) time.Time {
	t.Helper()
	at, err := time.Parse(time.RFC3339, text)
	if err != nil {
		t.Fatal(err)
	}
	return at
}

func TestNextOpen(t *testing.T) {
	t.Parallel()
	office := mustHours(t, "09:00", "20:00", "America/Argentina/Buenos_Aires", "mon", "tue")
	fridayNight := mustHours(t, "22:00", "06:00", "UTC", "fri")
	for name, c := range map[string]struct {
		hours     SendingHours
		now, want string // an empty want means now
	}{
		"no window":                {SendingHours{}, "2027-01-03T03:00:00Z", ""},
		"just before the start":    {office, "2027-01-04T08:59:59.999-03:00", "2027-01-04T09:00:00-03:00"},
		"at the start":             {office, "2027-01-04T09:00:00-03:00", ""},
		"just before the end":      {office, "2027-01-04T19:59:59.999-03:00", ""},
		"at the end":               {office, "2027-01-04T20:00:00-03:00", "2027-01-05T09:00:00-03:00"},
		"after the week's last":    {office, "2027-01-05T20:00:00-03:00", "2027-01-11T09:00:00-03:00"},
		"morning of the named day": {fridayNight, "2027-01-01T05:00:00Z", "2027-01-01T22:00:00Z"},
		"morning after that day":   {fridayNight, "2027-01-02T05:00:00Z", ""},
		"ends at 00:00":            {mustHours(t, "22:00", "00:00", "UTC"), "2027-01-02T00:00:00Z", "2027-01-02T22:00:00Z"},
		"ends at 24:00":            {mustHours(t, "22:00", "24:00", "UTC"), "2027-01-02T23:59:59Z", ""},
		"start is skipped":         {mustHours(t, "02:30", "04:00", "Europe/Madrid"), "2027-03-28T01:00:00+01:00", "2027-03-28T03:00:00+02:00"},
		"window is skipped": {
			mustHours(t, "02:10", "02:50", "Europe/Madrid", "sun"), "2027-03-21T03:00:00+01:00", "2027-04-04T02:10:00+02:00",
		},
		"end is repeated":     {mustHours(t, "01:00", "02:30", "Europe/Madrid"), "2027-10-31T02:30:00+02:00", "2027-10-31T02:00:00+01:00"},
		"midnight is skipped": {mustHours(t, "00:00", "08:00", "Asia/Beirut"), "2024-03-30T12:00:00+02:00", "2024-03-31T01:00:00+03:00"},
		"unknown zone": {
			SendingHours{From: "00:00", To: "24:00", Timezone: "Mars/Gale"}, "2027-01-01T00:00:00Z", "2027-01-01T01:00:00Z",
		},
	} {
		now := mustTime(t, c.now)
		want := now
		if c.want != "" {
			want = mustTime(t, c.want)
		}
		if got := c.hours.NextOpen(now); !got.Equal(want) {
			t.Errorf("%s: got %v, want %v", name, got, want)
		}
	}
}

// wallClock is what a clock and a calendar show.
type wallClock struct {
	time string // "15:04"
	day  time.Weekday
}

// isOpenAt is the definition of a window.
func isOpenAt(h SendingHours, c wallClock) bool {
	opensOn := func(day time.Weekday) bool { return h.Days == 0 || h.Days&(1<<day) != 0 }
	if h.From < h.To {
		return h.From <= c.time && c.time < h.To && opensOn(c.day)
	}
	return h.From <= c.time && opensOn(c.day) || c.time < h.To && opensOn((c.day+6)%7)
}

func TestNextOpenFollowsTheWallClockThroughClockChanges(t *testing.T) {
	t.Parallel()
	// All edges of the windows and all clock changes are at multiples of 15 minutes, so each quarter of an hour is open or closed as a whole.
	const quartersPerDay = 24 * 4
	clocks := []string{"00:00", "00:30", "01:45", "02:00", "02:15", "03:00", "23:30", "24:00"}
	for zone, dates := range map[string][]string{
		"America/New_York":    {"2027-03-14", "2027-11-07"},
		"Europe/Madrid":       {"2027-03-28", "2027-10-31", "2040-12-31"}, // the last day of a leap year, beyond the zone's table
		"America/Santiago":    {"2024-04-07", "2024-09-08"},               // changes at midnight
		"Asia/Beirut":         {"2024-03-31", "2024-10-27"},               // changes at midnight
		"Australia/Lord_Howe": {"2027-04-04", "2027-10-03"},               // changes by 30 minutes
		"Pacific/Apia":        {"2011-12-30"},                             // skipped a whole Friday
		"Asia/Kathmandu":      {"2027-01-01"},                             // never changes
	} {
		location, err := time.LoadLocation(zone)
		if err != nil {
			t.Fatal(err)
		}
		want := func(h SendingHours, now, open time.Time) {
			if got := h.NextOpen(now); !got.Equal(open) {
				t.Fatalf("%+v at %v: got %v, want %v", h, now.In(location), got.In(location), open.In(location))
			}
		}
		for _, date := range dates {
			start := mustTime(t, date+"T00:00:00Z").AddDate(0, 0, -2)
			quarter := func(i int) time.Time { return start.Add(time.Duration(i) * 15 * time.Minute) }
			wall, offsets := make([]wallClock, 13*quartersPerDay), make([]int, 13*quartersPerDay)
			for i := range wall {
				local := quarter(i).In(location)
				wall[i] = wallClock{local.Format("15:04"), local.Weekday()}
				_, offsets[i] = local.Zone()
			}
			// The gate checks the quarters beside an edge of the window, those within two hours of a clock change, and a sample of the rest.
			isNearAChange := func(h SendingHours, i int) bool {
				before, after := max(i-1, 0), i+1
				return isOpenAt(h, wall[before]) != isOpenAt(h, wall[after]) || isOpenAt(h, wall[i]) != isOpenAt(h, wall[after]) ||
					offsets[max(i-8, 0)] != offsets[i+8]
			}
			check := func(h SendingHours) {
				next := -1
				for i := len(wall) - 1; i >= 0; i-- {
					if isOpenAt(h, wall[i]) {
						next = i
					}
					if i > 4*quartersPerDay || !testbin.All() && !isNearAChange(h, i) && i%16 != 0 {
						continue
					}
					want(h, quarter(i), quarter(next))
					if next == i+1 {
						want(h, quarter(next).Add(-time.Minute), quarter(next))
					}
				}
			}
			for _, from := range clocks[:len(clocks)-1] {
				for _, to := range clocks {
					for _, days := range [][]string{nil, {"sat"}, {"sun"}} {
						if from != to {
							check(mustHours(t, from, to, zone, days...))
						}
					}
				}
			}
		}
	}
}

func TestNextOpenLoadsAZoneOnce(t *testing.T) {
	h, now := mustHours(t, "09:00", "20:00", "Europe/Madrid"), mustTime(t, "2027-01-01T00:00:00Z")
	if allocs := testing.AllocsPerRun(100, func() { h.NextOpen(now) }); allocs > 1 {
		t.Errorf("NextOpen makes %v allocations", allocs)
	}
}

func TestInvalidSendingHoursAreRejected(t *testing.T) {
	t.Parallel()
	check := func(field, from, to, zone string, days []string) {
		t.Helper()
		_, err := NewSendingHours(from, to, zone, days)
		if !errors.Is(err, ErrInvalidSetting) || !strings.Contains(err.Error(), "sending_hours."+field) {
			t.Errorf("%q to %q in %q on %q: got %v, want an error about %s", from, to, zone, days, err, field)
		}
	}
	for _, clock := range []string{"", "9:0", "09", "0900", "09:60", "24:01", "25:00", "09:00:30", "-1:00", "9am"} {
		check("from", clock, "20:00", "UTC", nil)
		check("to", "08:00", clock, "UTC", nil)
	}
	check("from", "24:00", "06:00", "UTC", nil)
	check("from", "09:00", "09:00", "UTC", nil)
	check("from", "00:00", "00:00", "UTC", nil)
	for _, zone := range []string{"", "Local", "localtime", "right/UTC", "Europe//Madrid", "Europe", "Mars/Gale", "-03:00"} {
		check("timezone", "09:00", "20:00", zone, nil)
	}
	for _, days := range [][]string{{}, {""}, {"mo"}, {"mon", "lun"}} {
		check("days", "09:00", "20:00", "UTC", days)
	}
}

func TestUnusualZoneNamesAreAccepted(t *testing.T) {
	t.Parallel()
	for _, zone := range []string{"Etc/GMT+3", "Etc/GMT-14", "America/Port-au-Prince", "Africa/Dar_es_Salaam", "America/Buenos_Aires"} {
		mustHours(t, "09:00", "20:00", zone)
	}
}

func TestDaysAreStoredAsWeekdayBits(t *testing.T) {
	t.Parallel()
	h := mustHours(t, "09:00", "20:00", "UTC", "SUN", "Sat", "mon", "mon")
	if h.Days != 0b1000011 || !slices.Equal(h.DayNames(), []string{"mon", "sat", "sun"}) {
		t.Errorf("got %07b, %q", h.Days, h.DayNames())
	}
}
