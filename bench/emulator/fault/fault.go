// Package fault defines the faults that can be injected into the emulator, and tracks which are active. Packages server
// and media apply them. Start with Fault.
package fault

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
)

// Fault kinds.
const (
	Drop     = "drop"     // closes the number's sockets, repeatedly if ForMS is set
	Delay    = "delay"    // delays everything sent to the number by DelayMS
	Refuse   = "refuse"   // logins get 503; with "*" and no Count, new connections get HTTP 503
	Forbid   = "forbid"   // new connections from Source get HTTP 403
	Ban      = "ban"      // closes sockets, and logins get 402, a temporary ban
	Outdated = "outdated" // clients older than the current version get 405
	Deaf     = "deaf"     // sockets stay open, but get no responses or deliveries
	Hold     = "hold"     // connected clients get responses, but their deliveries wait until the fault ends
	LoseAck  = "lose_ack" // messages are delivered, but not acknowledged
	Fail     = "fail"     // logins get <failure> with Code
	Away     = "away"     // phones process and acknowledge nothing until the fault ends
	HangUp   = "hang_up"  // after a scan, the socket closes directly behind the 515

	Reachout    = "reachout"     // messages without the recipient's privacy token get 463; ForMS makes it a time lock
	Quota       = "quota"        // new chats beyond Chats get Code (default 475); ForMS is the rest of the cycle
	Retired     = "retired"      // the GraphQL query whose ID is Tag gets 400
	Nack        = "nack"         // messages get Code and aren't delivered
	Swallow     = "swallow"      // messages are acknowledged, but not delivered
	Privacy     = "privacy"      // changes of privacy settings get an error inside a successful response
	Buttons     = "buttons"      // messages with native buttons get Code (405, 473 or 479) and aren't delivered
	DupAck      = "dup_ack"      // messages are acknowledged twice
	StreamError = "stream_error" // streams get an error; see At
	Lookup      = "lookup"       // number lookups are throttled with a nested error and no users
	IQ          = "iq"           // queries matching XMLNS and Tag get Code, or no response if it is 0
	Media       = "media"        // media requests fail; see Status and Effect
)

// Everyone is the Number that matches all phones.
const Everyone = "*"

// Values of Fault.At, the time of a stream error.
const (
	AtNow    = "now"    // once, to the connected devices
	AtLogin  = "login"  // after each <success>
	AtActive = "active" // after each login, once the client is active
)

// Values of Fault.Effect, the effect on a media transfer.
const (
	Damage = "damage" // some bytes are corrupted
	Stall  = "stall"  // a download stops halfway; an upload gets no response
	Cut    = "cut"    // the connection closes halfway
	Slow   = "slow"   // the transfer is limited to Rate
	Expire = "expire" // all upload tokens expire, once and immediately
)

// Fault describes a fault to inject.
type Fault struct {
	Kind   string `json:"kind"`
	Number string `json:"number"`           // phone number, or "*" for all
	ForMS  int64  `json:"for_ms,omitempty"` // duration; 0 means until cleared, or once for drop
	// Source is the client's IP address for forbid, which needs no Number.
	Source string `json:"source,omitempty"`
	// DelayMS is the latency for delay. It defaults to 500.
	DelayMS int64 `json:"delay_ms,omitempty"`
	// Code is the error code for fail and nack (400 to 599), stream_error, iq, quota and buttons. For ban, it is either the
	// failure (402 temporary, 403 locked, 406 permanent) or the reason code of a temporary ban, which defaults to 101.
	Code Code `json:"code,omitempty"`
	// Count ends the fault after this many uses, and 0 means no limit. It applies to fail, refuse, lose_ack, nack,
	// buttons, dup_ack, stream_error, lookup, iq and media.
	Count int `json:"count,omitempty"`
	// Chats is the number of new chats that each number may start under quota.
	Chats int `json:"chats,omitempty"`
	// Every applies the fault only to every nth match, and 0 means 1. It applies to lookup, iq and media.
	Every int `json:"every,omitempty"`
	// Backoff is the number of seconds that the client is asked to wait, and 0 omits it. It applies to lookup, iq and
	// media.
	Backoff int `json:"backoff,omitempty"`
	// Tag is the child of a stream_error, such as "conflict" or "xml-not-well-formed". For iq, it matches the query's
	// first child, and for nack and swallow the type of the message's stanza, such as "reaction" or "media". Empty matches any.
	Tag string `json:"tag,omitempty"`
	// XMLNS is the namespace that iq matches, such as "w:g2".
	XMLNS string `json:"xmlns,omitempty"`
	// Nested makes iq put its error inside a successful response. It applies to queries for keys and for devices.
	Nested bool `json:"nested,omitempty"`
	// At is when stream_error fires: now (the default), login or active.
	At string `json:"at,omitempty"`
	// Close determines whether the server closes the socket after a stream_error. It defaults to true.
	Close *bool `json:"close,omitempty"`
	// Host, Method and Above select the requests for media, which needs no Number. Host is a name from media_conn, with
	// or without its port, and Method is POST or GET. Empty matches any. Above exempts files of up to that many bytes.
	Host   string `json:"host,omitempty"`
	Method string `json:"method,omitempty"`
	Above  int64  `json:"above,omitempty"`
	// Status (400 to 599) is the media hosts' response, and Effect is their misbehavior. Exactly one must be set.
	Status int    `json:"status,omitempty"`
	Effect string `json:"effect,omitempty"`
	Rate   int64  `json:"rate,omitempty"` // bytes per second, for slow
}

// Code is an error code. It may be a string in JSON, because WhatsApp sends its codes as strings.
type Code int

// UnmarshalJSON accepts a number or a string of digits.
func (c *Code) UnmarshalJSON(raw []byte) error {
	text := string(raw)
	if text == "null" {
		return nil
	}
	if len(raw) > 0 && raw[0] == '"' {
		if err := json.Unmarshal(raw, &text); err != nil {
			return err
		}
	}
	n, err := strconv.ParseUint(text, 10, 16)
	if err != nil {
		return fmt.Errorf("code %s: want a whole number up to 65535", raw)
	}
	*c = Code(n)
	return nil
}

// bans lists the failure codes of bans: temporary, locked and permanent.
var bans = []Code{banned, 403, 406}

// persistent reports whether the fault stays active after it is set.
func (f Fault) persistent() bool {
	switch f.Kind {
	case Drop:
		return f.ForMS > 0
	case StreamError:
		return f.At == AtLogin || f.At == AtActive
	case Media:
		return f.Effect != Expire
	}
	return true
}

// Replaces reports whether f replaces an earlier fault. It does if both have the same kind and number, and select the
// same queries, media requests or source.
func (f Fault) Replaces(old Fault) bool {
	return f.Kind == old.Kind && f.Number == old.Number && f.XMLNS == old.XMLNS && (f.Kind != IQ || f.Tag == old.Tag) &&
		f.Host == old.Host && f.Method == old.Method && f.Source == old.Source
}

// Validate checks the fields that the fault's kind uses. The server checks the number.
func (f Fault) Validate() error {
	switch f.Kind {
	case Drop, Delay, Refuse, Outdated, Deaf, Hold, LoseAck, Away, DupAck, Lookup, Reachout, Swallow, Privacy, HangUp:
	case Forbid:
		if _, err := netip.ParseAddr(f.Source); err != nil || f.Number != Everyone {
			return errors.New("forbid: want an IP address as source, and no number")
		}
	case Ban:
		if f.Code >= 400 && !slices.Contains(bans, f.Code) {
			return fmt.Errorf("code %d: want 402, 403 or 406, or a temporary ban's own, such as 101", f.Code)
		}
	case Quota:
		if f.Chats < 0 || f.Code != 0 && f.Code != 463 && f.Code != 475 {
			return fmt.Errorf("quota of %d chats, code %d: want 0 or more chats, and 463, 475 or no code", f.Chats, f.Code)
		}
	case Buttons:
		if !slices.Contains([]Code{405, 473, 479}, f.Code) {
			return fmt.Errorf("code %d: want 405, 473 or 479", f.Code)
		}
	case Retired:
		if f.Tag == "" {
			return errors.New("retired: want the ID of a query as tag")
		}
	case Fail, Nack:
		if f.Code < 400 || f.Code > 599 {
			return fmt.Errorf("code %d: want 400 to 599", f.Code)
		}
	case StreamError:
		if f.Code == 0 && f.Tag == "" {
			return errors.New("stream_error: want a code, such as 503, or a tag, such as conflict")
		}
		switch f.At {
		case "", AtNow, AtLogin, AtActive:
		default:
			return fmt.Errorf("at %q: want now, login or active", f.At)
		}
	case IQ:
		if f.XMLNS == "" || f.Code != 0 && (f.Code < 400 || f.Code > 599) {
			return fmt.Errorf("iq of xmlns %q, code %d: want a namespace, such as w:g2, and 400 to 599, or no code", f.XMLNS, f.Code)
		}
	case Media:
		if err := f.validateMedia(); err != nil {
			return err
		}
	default:
		return fmt.Errorf("fault kind %q: want drop, delay, refuse, forbid, ban, outdated, deaf, hold, lose_ack, away, fail, nack, dup_ack, "+
			"stream_error, lookup, iq, media, reachout, quota, buttons, swallow, privacy, hang_up or retired", f.Kind)
	}
	if f.ForMS < 0 || f.DelayMS < 0 || f.Count < 0 || f.Every < 0 || f.Backoff < 0 {
		return errors.New("for_ms, delay_ms, count, every and backoff cannot be negative")
	}
	return nil
}
