package fault

import (
	"strconv"
	"time"

	"session-manager/bench/emulator/stanza"
)

const (
	defaultDelay = 500 * time.Millisecond
	banned       = 402  // failure code of a temporary ban
	banCode      = 101  // "sent to too many people"
	banSeconds   = 3600 // used if the fault has no duration
)

// Failure returns the login failure for the fail and ban faults. A temporary ban includes its reason code and remaining
// seconds.
func (a *Active) Failure() (int, stanza.Attrs) {
	code := int(a.Code)
	switch {
	case code >= 400 && code != banned:
		return code, nil
	case code == 0, code == banned:
		code = banCode
	}
	seconds := banSeconds
	if !a.until.IsZero() {
		seconds = int(time.Until(a.until).Seconds()) + 1
	}
	return banned, stanza.Attrs{"code": code, "expire": seconds}
}

// Delay returns the latency that the delay fault adds.
func (a *Active) Delay() time.Duration {
	if a.DelayMS == 0 {
		return defaultDelay
	}
	return time.Duration(a.DelayMS) * time.Millisecond
}

// StreamError returns the stanza for the stream_error fault. A conflict means that the device was removed if the code
// is 401, and replaced otherwise.
func (f Fault) StreamError() stanza.Node {
	n := stanza.Node{Tag: "stream:error", Attrs: stanza.Attrs{}}
	if f.Code != 0 {
		n.Attrs["code"] = strconv.Itoa(int(f.Code))
	}
	if f.Tag == "" {
		return n
	}
	inner := stanza.Node{Tag: f.Tag}
	if f.Tag == "conflict" {
		kind := "replaced"
		if f.Code == 401 {
			kind = "device_removed"
		}
		inner.Attrs = stanza.Attrs{"type": kind}
	}
	n.Content = []stanza.Node{inner}
	return n
}
