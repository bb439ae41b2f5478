package server

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"maps"
	"slices"
	"strconv"
	"time"

	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/stanza"
	"session-manager/bench/emulator/vouch"
)

// Person holds the identifiers of an account's owner. It is immutable.
type Person struct {
	Number  string
	Name    string    // push name
	PN, LID types.JID // without a device number
}

// NewPerson returns the Person for a phone number. An empty name defaults to the number.
func NewPerson(number, name string) Person {
	return Person{
		Number: number,
		Name:   cmp.Or(name, number),
		PN:     types.NewJID(number, types.DefaultUserServer),
		LID:    types.NewJID(LIDOf(number), types.HiddenUserServer),
	}
}

// LIDOf derives an account's 15-digit LID user from its number. The result is the same in every run.
func LIDOf(number string) string {
	h := fnv.New64a()
	h.Write([]byte(number))
	return strconv.FormatUint(100_000_000_000_000+h.Sum64()%800_000_000_000_000, 10)
}

// Phone is the server's view of an account's phone, device 0. Unlike a linked device, a phone is always connected. The
// server calls Identity, Deliver and SetAway with its lock held, so they must not block or call the server.
type Phone interface {
	// Identity returns the account's identity key.
	Identity() vouch.Identity
	// Deliver passes a stanza to the phone.
	Deliver(stanza.Node)
	// SetAway pauses or resumes the processing of incoming stanzas.
	SetAway(bool)
	// Keys returns the phone's prekey bundle, including a one-time key.
	Keys() []stanza.Node
	// InitialSync sends a newly paired device the app state key and the history.
	InitialSync(device types.JID) error
	// Snapshot returns the version of an app state collection and a reference to its snapshot. Version 0 means that
	// there is no snapshot.
	Snapshot(collection string) (version int, ref []byte, err error)
}

// account is a registered phone number with its phone and linked devices. Server.mu guards all fields except Person and
// phone.
type account struct {
	Person
	memberAttrs attrs // cached attributes for member lists; nil until first use
	phone       Phone
	sent        *referee.Sender
	devices     map[uint16]*device // linked devices, excluding the phone
	lastDevice  uint16             // highest device number issued so far
	contacts    map[*account]struct{}
	tokens      map[*account]privacyToken // privacy tokens received, by issuer
	deviceList  deviceList
	appState    *appState // nil until first use
	profile     profile
	blocked     []blockEntry
	visibleTo   map[*account]bool // accounts that can see the phone number; nil means all
	presence    presence
	business    string // verified business name, if any
	username    string // optional
	groupPolicy GroupAddPolicy
	statuses    statusState
}

// device is a linked device. Server.mu guards it.
type device struct {
	account  *account
	number   uint16
	pn, lid  types.JID // with the device number
	noise    [32]byte  // static Noise key, which authenticates logins
	identity []byte    // ADVSignedDeviceIdentity from pairing; nil after LinkDevice
	keys     deviceKeys
	record   *referee.Device

	conn            *conn
	queue           []*queued
	lowKeysNotified bool // the device was notified that it is low on one-time keys
	fewKeys         bool // Options.FewPrekeys was applied to the first key count

	fresh         bool   // paired, but the initial sync isn't complete
	pendingSyncID string // ID of the initial sync stanza that awaits acknowledgement
	name          string // push name from the device's presence; empty until it sends one

	lastActive time.Time // when the device last said that it is available; logins and messages don't count
}

// AddAccount registers a phone. forms are alternative national forms of its number, such as Argentina's without the 9
// or Brazil's without the ninth digit. A lookup of such a form returns the canonical number, unless another account is
// registered under that form.
func (s *Server) AddAccount(person Person, phone Phone, forms ...string) error {
	for _, n := range append([]string{person.Number}, forms...) {
		if err := checkNumber(n); err != nil {
			return err
		}
	}
	a := &account{
		Person:   person,
		phone:    phone,
		sent:     s.referee.Sender(),
		devices:  make(map[uint16]*device),
		contacts: make(map[*account]struct{}),
		tokens:   make(map[*account]privacyToken),
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return ErrClosed
	}
	if s.accounts[person.Number] != nil {
		return fmt.Errorf("%w: phone %s exists", ErrConflict, person.Number)
	}
	for _, n := range forms {
		if s.forms[n] != nil {
			return fmt.Errorf("%w: %s is a form of phone %s", ErrConflict, n, s.forms[n].Number)
		}
	}
	if other, ok := s.lids[a.LID.User]; ok {
		return fmt.Errorf("%w: phone %s has the LID of %s; use another number", ErrConflict, a.Number, other.Number)
	}
	s.accounts[a.Number] = a
	s.lids[a.LID.User] = a
	for _, n := range forms {
		s.forms[n] = a
	}
	s.referee.Record(referee.Event{Kind: referee.KindPhone, Number: a.Number})
	return nil
}

// ReleaseNumber frees a phone's number for a new account, and returns the number's other forms. The former account is deleted, unless keep
// is set: then its LID still receives messages, whose acknowledgements have refresh_lid. Nobody is notified.
func (s *Server) ReleaseNumber(phone Person, keep bool) (forms []string) {
	s.mu.Lock()
	defer s.mu.Unlock()

	a := s.accounts[phone.Number]
	for _, d := range a.sortedDevices() {
		s.removeLocked(d, "the number was registered again")
	}
	for form, owner := range s.forms {
		if owner == a {
			forms = append(forms, form)
			delete(s.forms, form)
		}
	}

	a.phone.SetAway(true)
	delete(s.accounts, a.Number)
	if !keep {
		delete(s.lids, a.LID.User)
	}
	return forms
}

// accountLocked returns the account of a phone number JID or LID, or nil.
func (s *Server) accountLocked(j types.JID) *account {
	switch j.Server {
	case types.DefaultUserServer, types.LegacyUserServer:
		return s.accounts[j.User]
	case types.HiddenUserServer:
		return s.lids[j.User]
	}
	return nil
}

// deviceLocked returns the linked device of a phone number JID or LID. It returns nil for a phone.
func (s *Server) deviceLocked(j types.JID) *device {
	if a := s.accountLocked(j); a != nil {
		return a.devices[j.Device]
	}
	return nil
}

// sortedDevices returns the account's linked devices, ordered by device number.
func (a *account) sortedDevices() []*device {
	return slices.SortedFunc(maps.Values(a.devices), func(x, y *device) int { return cmp.Compare(x.number, y.number) })
}

// deviceJIDs returns the JIDs of all the account's devices, phone first. server selects the LID or phone number form.
func (a *account) deviceJIDs(server string) []types.JID {
	base := a.LID
	if server != types.HiddenUserServer {
		base = a.PN
	}
	out := []types.JID{base}
	for _, d := range a.sortedDevices() {
		j := base
		j.Device = d.number
		out = append(out, j)
	}
	return out
}

// DeviceInfo describes a linked device in the response to GET /devices.
type DeviceInfo struct {
	Device      string    `json:"device"`
	Connected   bool      `json:"connected"`
	Logins      int       `json:"logins"`
	Conflicts   int       `json:"conflicts"`
	LastLoginAt time.Time `json:"last_login_at,omitzero"`
	Queued      int       `json:"queued"` // unacknowledged stanzas
	Fresh       bool      `json:"fresh"`  // paired, but the initial sync isn't fully acknowledged

	Online       bool      `json:"online"`                  // the device is available, which silences its phone's notifications
	LastActiveAt time.Time `json:"last_active_at,omitzero"` // what the phone shows under Linked devices
}

// Devices returns all linked devices, ordered by phone number and device number.
func (s *Server) Devices() []DeviceInfo {
	s.mu.Lock()
	defer s.mu.Unlock()
	out := []DeviceInfo{}
	for _, number := range slices.Sorted(maps.Keys(s.accounts)) {
		for _, d := range s.accounts[number].sortedDevices() {
			logins := d.record.Logins()
			out = append(out, DeviceInfo{
				Device: d.pn.String(), Connected: d.conn != nil, Logins: logins.Count,
				Conflicts: logins.Conflicts, LastLoginAt: logins.Last, Queued: len(d.queue), Fresh: d.fresh,
				Online: d.conn != nil && d.conn.available, LastActiveAt: d.lastActive,
			})
		}
	}
	return out
}
