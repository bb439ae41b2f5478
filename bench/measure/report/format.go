package report

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"
)

// number formats v with three significant digits, or as an integer with thousands separators if it is larger.
func number(v float64) string {
	size := math.Abs(v)
	switch {
	case v == 0:
		return "0"
	case size >= 999.5:
		return thousands(strconv.FormatFloat(math.Round(v), 'f', 0, 64))
	case size < 1e-6:
		return strconv.FormatFloat(v, 'e', 2, 64)
	}
	digits := 2 - int(math.Floor(math.Log10(size)))
	text := strconv.FormatFloat(v, 'f', max(0, digits), 64)
	if strings.Contains(text, ".") {
		text = strings.TrimRight(strings.TrimRight(text, "0"), ".")
	}
	return text
}

func thousands(digits string) string {
	sign := ""
	if digits[0] == '-' {
		sign, digits = "-", digits[1:]
	}
	for i := len(digits) - 3; i > 0; i -= 3 {
		digits = digits[:i] + "," + digits[i:]
	}
	return sign + digits
}

// withUnit formats a number with its unit.
func withUnit(v float64, unit string) string {
	switch unit {
	case "":
		return number(v)
	case "x":
		return number(v) + " ×"
	case "us":
		return number(v) + " µs"
	case "1/s":
		return number(v) + "/s"
	}
	return number(v) + " " + unit
}

// measured formats the median and the spread.
func (f Figure) measured() string {
	if len(f.Values) == 0 {
		return "not measured"
	}
	text := withUnit(f.Median(), f.Unit)
	if lo, hi := f.Spread(); len(f.Values) > 1 {
		text += fmt.Sprintf(" (%s – %s)", number(lo), number(hi))
	}
	return text
}

// formatThreshold formats the threshold, or returns "" if there is none.
func (f Figure) formatThreshold() string {
	switch {
	case f.Threshold == nil:
		return ""
	case f.Threshold.AtLeast:
		return "≥ " + withUnit(f.Threshold.Value, f.Unit)
	}
	return "≤ " + withUnit(f.Threshold.Value, f.Unit)
}

// verdict describes whether the threshold is met, or by how much it is missed.
func (f Figure) verdict() string {
	switch {
	case f.Threshold == nil:
		return ""
	case f.Met():
		return "✔ met"
	case len(f.Values) == 0:
		return "✘ not measured"
	}
	gap := math.Abs(f.Median() - f.Threshold.Value)
	word := "above target"
	if f.Threshold.AtLeast {
		word = "below target"
	}
	if f.Threshold.Value == 0 {
		return fmt.Sprintf("✘ %s %s", withUnit(gap, f.Unit), word)
	}
	percent := 100 * gap / math.Abs(f.Threshold.Value)
	if percent < 0.05 {
		return "✘ slightly " + word
	}
	return fmt.Sprintf("✘ %s %% %s", strconv.FormatFloat(percent, 'f', map[bool]int{true: 1, false: 0}[percent < 9.95], 64), word)
}

// formatDuration formats a number of seconds for display.
func formatDuration(seconds float64) string {
	d := time.Duration(seconds * float64(time.Second)).Round(time.Second)
	switch {
	case d < time.Second:
		return number(seconds*1000) + " ms"
	case d < time.Minute:
		return fmt.Sprintf("%d s", d/time.Second)
	case d < time.Hour:
		return fmt.Sprintf("%d min %d s", d/time.Minute, d%time.Minute/time.Second)
	}
	return fmt.Sprintf("%d h %d min", d/time.Hour, d%time.Hour/time.Minute)
}
