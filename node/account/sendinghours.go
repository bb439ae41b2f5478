package account

import (
	"fmt"
	"time"

	"session-manager/node/lib/parse"
)

// SendingHours is the daily window in which the outbox sends. It is open while the wall clock in Timezone shows a time from From up to,
// but not including, To. If To is earlier than From, the window ends on the next day. The zero value is always open.
type SendingHours struct {
	From     string `json:"from"`           // "00:00" to "23:59"
	To       string `json:"to"`             // "00:00" to "24:00"
	Timezone string `json:"timezone"`       // IANA name
	Days     uint8  `json:"days,omitempty"` // a bit for each time.Weekday on which the window opens; 0 means every day
}

const fullDay = 24 * time.Hour

// dayNames is indexed by time.Weekday.
var dayNames = []string{"sun", "mon", "tue", "wed", "thu", "fri", "sat"}

// NewSendingHours returns a valid window. days has names such as "mon", in any case; nil means every day. The error wraps
// ErrInvalidSetting.
func NewSendingHours(from, to, timezone string, days []string) (SendingHours, error) {
	h := SendingHours{From: from, To: to, Timezone: timezone}
	if days != nil && len(days) == 0 {
		return SendingHours{}, fmt.Errorf("%w: sending_hours.days must not be empty; omit it to send on every day", ErrInvalidSetting)
	}
	for _, name := range days {
		day, ok := parse.Weekday(name)
		if !ok {
			return SendingHours{}, fmt.Errorf("%w: sending_hours.days can contain mon, tue, wed, thu, fri, sat and sun, but not %.64q",
				ErrInvalidSetting, name)
		}
		h.Days |= 1 << day
	}

	w, err := h.parse()
	if err != nil {
		return SendingHours{}, err
	}

	// The hours are stored and shown in one spelling.
	end, _ := parse.Clock(to)
	h.From = formatClock(w.from)
	h.To = formatClock(end)
	h.Timezone = w.zone.String()
	return h, nil
}

// DayNames returns the names of the days in h.Days, Monday first, or nil if the window isn't limited to certain days.
func (h SendingHours) DayNames() []string {
	var names []string
	for i := range dayNames {
		if day := (i + 1) % 7; h.Days&(1<<day) != 0 {
			names = append(names, dayNames[day])
		}
	}
	return names
}

// NextOpen returns now if the window is open, and otherwise the time at which it opens next. A window whose start is skipped by a change
// of the clocks opens at that change, and one that ends in a repeated hour opens again for the repetition.
//
// A window that this node can't read, because a newer release stored a zone that is unknown here, stays closed for an hour at a time.
func (h SendingHours) NextOpen(now time.Time) time.Time {
	if h == (SendingHours{}) {
		return now
	}
	w, err := h.parse()
	if err != nil {
		return now.Add(time.Hour)
	}
	// time.Date is ambiguous around a change of the clocks, so search each period with a constant UTC offset separately.
	for start := now; ; {
		local := start.In(w.zone)
		_, end := local.ZoneBounds()
		if !end.IsZero() && !end.After(start) { // on December 31 of a leap year, ZoneBounds can return an end that has passed
			end = start.Add(time.Hour)
		}
		untilOpen, _ := w.next(local)
		if open := start.Add(untilOpen); end.IsZero() || open.Before(end) {
			return open
		}
		start = end.In(now.Location())
	}
}

// maxWindows limits how many windows After passes.
const maxWindows = 366

// After returns the time at which the window has been open for d since from. It is exact unless the clocks change within a window, or
// the time is more than a year away.
func (h SendingHours) After(from time.Time, d time.Duration) time.Time {
	w, err := h.parse()
	if err != nil { // also for the zero value
		return h.NextOpen(from).Add(d)
	}

	for range maxWindows {
		from = h.NextOpen(from)
		_, left := w.next(from.In(w.zone))
		if d < left {
			break
		}
		from = from.Add(left)
		d -= left
	}
	return from.Add(d)
}

// check validates the window. Its error wraps ErrInvalidSetting.
func (h SendingHours) check() error {
	if h == (SendingHours{}) {
		return nil
	}
	_, err := h.parse()
	return err
}

// window is the parsed form of SendingHours.
type window struct {
	from, to time.Duration // wall-clock time since the start of the day on which the window opens; from < to
	days     uint8         // never 0
	zone     *time.Location
}

func (h SendingHours) parse() (window, error) {
	const everyDay = 1<<7 - 1
	from, fromOK := parse.Clock(h.From)
	to, toOK := parse.Clock(h.To)
	zone, zoneOK := parse.Zone(h.Timezone)
	problem := ""
	switch {
	case !fromOK || from == fullDay:
		problem = `from is required, as HH:MM from "00:00" to "23:59"`
	case !toOK:
		problem = `to is required, as HH:MM from "00:00" to "24:00"`
	case from == to:
		problem = `from and sending_hours.to must differ; a whole day is from "00:00" to "24:00"`
	case !zoneOK:
		problem = fmt.Sprintf(`timezone must be an IANA time zone such as "America/Argentina/Buenos_Aires" or "UTC", not %.64q`, h.Timezone)
	case h.Days > everyDay:
		problem = "days has an unknown day"
	}
	if problem != "" {
		return window{}, fmt.Errorf("%w: sending_hours.%s", ErrInvalidSetting, problem)
	}
	w := window{from: from, to: to, days: h.Days, zone: zone}
	if w.to < w.from {
		w.to += fullDay
	}
	if w.days == 0 {
		w.days = everyDay
	}
	return w, nil
}

// next returns how long after a local time the current or next window opens and closes, assuming that the clocks don't change.
func (w window) next(local time.Time) (untilOpen, untilClosed time.Duration) {
	hour, minute, second := local.Clock()
	clock := time.Duration(hour*3600+minute*60+second)*time.Second + time.Duration(local.Nanosecond())
	for day := -1; ; day++ { // yesterday's window may still be open
		midnight := time.Duration(day)*fullDay - clock
		if weekday := (int(local.Weekday()) + 7 + day) % 7; w.days&(1<<weekday) != 0 && midnight+w.to > 0 {
			return max(midnight+w.from, 0), midnight + w.to
		}
	}
}

// formatClock returns a time of day as HH:MM.
func formatClock(sinceMidnight time.Duration) string {
	return fmt.Sprintf("%02d:%02d", sinceMidnight/time.Hour, sinceMidnight%time.Hour/time.Minute)
}
