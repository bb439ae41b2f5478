package referee

// Chains detects a fork that ratchets can't: a device returning to an earlier chain of the same session. It tracks the
// chains of the messages that one phone has received. The phone's lock guards it.
type Chains struct {
	referee  *Referee
	sessions map[sessionID]*sessionChains
}

type sessionID struct{ device, session string }

type sessionChains struct {
	current [32]byte
	login   int // the login that first used current
	past    map[[32]byte]bool
}

// Chains returns a new tracker for one phone.
func (r *Referee) Chains() *Chains {
	return &Chains{referee: r, sessions: make(map[sessionID]*sessionChains)}
}

// Received describes a message that a phone has decrypted.
type Received struct {
	Device  string   // the sending device
	Session string   // distinguishes the device's sessions
	Chain   [32]byte // the ratchet key
	Login   int      // the device's current login, or 0 if it is offline
}

// Check records ev as a fork if the message returns to an earlier chain. Within one login that is allowed, because
// concurrent frames may be sent out of order (see ratchets).
func (c *Chains) Check(m Received, ev Event) {
	at := sessionID{m.Device, m.Session}
	session := c.sessions[at]
	if session == nil {
		session = &sessionChains{past: make(map[[32]byte]bool)}
		c.sessions[at] = session
	}
	switch {
	case session.past[m.Chain]:
		if m.Login != session.login {
			ev.Kind, ev.Login, ev.Detail = KindFork, m.Login, "went back to a chain that its session had left"
			c.referee.Record(ev)
		}
	case session.current != m.Chain:
		if session.current != ([32]byte{}) {
			session.past[session.current] = true
		}
		session.current, session.login = m.Chain, m.Login
	}
}
