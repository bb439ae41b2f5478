package referee

import (
	"fmt"
	"slices"
	"sync"
	"time"
)

// loginWindow is the window for Stats.MaxLogins10s.
const loginWindow = 10 * time.Second

// Device checks the logins and ciphertexts of one linked device. It is safe for concurrent use.
type Device struct {
	referee      *Referee
	number, name string // the phone's number and the device's JID

	mu       sync.Mutex // guards the fields below
	logins   Logins
	recent   []time.Time // logins within loginWindow
	ratchets *ratchets
}

// Logins holds a device's login counters.
type Logins struct {
	Count     int
	Conflicts int // logins that replaced an open socket
	Last      time.Time
}

// Device returns a new tracker for a linked device, given its phone's number and its JID.
func (r *Referee) Device(number, jid string) *Device {
	return &Device{referee: r, number: number, name: jid, ratchets: newRatchets()}
}

// Record records an event of this device.
func (d *Device) Record(ev Event) {
	ev.Number, ev.Device = d.number, d.name
	d.referee.Record(ev)
}

// Logins returns the device's login counters.
func (d *Device) Logins() Logins {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.logins
}

// Login records a login and returns its number, starting at 1. previous is the login that it replaces, or 0. open
// reports whether that login's socket was still open, which is an overlap.
func (d *Device) Login(previous int, open bool) int {
	d.mu.Lock()
	defer d.mu.Unlock()
	now := time.Now()
	d.logins.Count++
	d.logins.Last = now
	d.referee.loggedIn(d.recentLocked(now))
	login := d.logins.Count
	d.Record(Event{Kind: KindLogin, Login: login})
	switch {
	case previous == 0:
		d.referee.connected(1)
	case !open:
		d.Record(Event{Kind: KindLogout, Login: previous}) // the client had disconnected before the server noticed
	default:
		d.logins.Conflicts++
		detail := fmt.Sprintf("the socket of login %d was open when login %d came", previous, login)
		d.Record(Event{Kind: KindOverlap, Login: previous, Detail: detail})
		d.Record(Event{Kind: KindConflict, Login: previous, Detail: fmt.Sprintf("kicked by login %d", login)})
		d.Record(Event{Kind: KindLogout, Login: previous, Detail: "replaced"})
	}
	return login
}

// recentLocked records a login at now and returns the number of logins in the window that ends then.
func (d *Device) recentLocked(now time.Time) int {
	d.recent = slices.DeleteFunc(append(d.recent, now), func(t time.Time) bool { return now.Sub(t) > loginWindow })
	return len(d.recent)
}

// Logout records that the device has disconnected. reason is empty if the client closed the socket.
func (d *Device) Logout(login int, reason string) {
	d.referee.connected(-1)
	d.Record(Event{Kind: KindLogout, Login: login, Detail: reason})
}

// Ciphertext is a ciphertext that a device has sent.
type Ciphertext struct {
	To    string // Signal address or group JID
	Type  string // pkmsg, msg or skmsg
	ID    string // message ID
	Bytes []byte
}

// Sent checks a ciphertext sent during a login, and reports whether it is a fork.
func (d *Device) Sent(login int, c Ciphertext) (fork bool) {
	d.mu.Lock()
	v, reason, err := d.ratchets.observe(c, login)
	d.mu.Unlock()
	ev := Event{Login: login, Peer: c.To, ID: c.ID, Detail: reason}
	switch {
	case err != nil:
		ev.Kind, ev.Detail = KindClientError, "ciphertext: "+err.Error()
	case v == verdictFork:
		ev.Kind = KindFork
	case v == verdictGap:
		ev.Kind = KindGap
	default:
		return false
	}
	d.Record(ev)
	return v == verdictFork
}
