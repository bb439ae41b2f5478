// Package phone emulates WhatsApp phones: what they send, receive and display. Start with Phones in phones.go and
// write.go for the actions of a user, and with receive.go for incoming stanzas. The Signal cryptography is in package
// signal.
//
// Phone.mu guards a phone's state, and Phones.mu guards the list of phones. A holder of either may call the server,
// which takes its own lock. The server never waits for either while it holds its own.
package phone

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"

	"session-manager/bench/emulator/media"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/server"
)

// Phones holds all phones and performs their users' actions. Methods identify a phone by its number, which may be
// formatted, or by a JID. They return the server's errors ErrBadInput, ErrNotFound and ErrConflict. Phones is safe for
// concurrent use.
type Phones struct {
	server  *server.Server
	referee *referee.Referee
	log     *slog.Logger
	media   *media.Hosts

	mu  sync.Mutex        // guards all; acquired before the server's lock
	all map[string]*Phone // by phone number
}

// New returns an empty set of phones that use the given server and media hosts.
func New(s *server.Server, ref *referee.Referee, files *media.Hosts, log *slog.Logger) *Phones {
	return &Phones{server: s, referee: ref, media: files, log: log, all: make(map[string]*Phone)}
}

// AddPhone registers a phone and returns its JID. name is its push name. forms are alternative national forms of the
// number; see server.Server.AddAccount.
func (ps *Phones) AddPhone(number, name string, forms ...string) (string, error) {
	p := ps.newPhone(server.NewPerson(number, name))
	ps.mu.Lock()
	defer ps.mu.Unlock()
	if err := ps.server.AddAccount(p.self, p, forms...); err != nil {
		return "", err
	}
	ps.all[number] = p
	return p.self.PN.String(), nil
}

// find returns the phone with the given number.
func (ps *Phones) find(number string) (*Phone, error) {
	person, err := ps.server.Find(number)
	if err != nil {
		return nil, err
	}
	ps.mu.Lock()
	defer ps.mu.Unlock()
	return ps.all[person.Number], nil
}

// Scan scans a QR code with a phone. code is the code's text, or a PNG as a data URL or bare base64. Scan returns the
// new device's JID once the client has accepted, or "" if the account requires a passkey first.
func (ps *Phones) Scan(ctx context.Context, number, code string) (string, error) {
	p, err := ps.find(number)
	if err != nil {
		return "", err
	}
	qr, err := readCode(code)
	if err != nil {
		return "", err
	}
	c, err := ps.server.ClaimQR(qr)
	if err != nil {
		return "", err
	}
	return p.link(ctx, c, qr.Secret)
}

// link links a client that shares a secret with the phone through a QR or pairing code. It returns "" if the account
// requires a passkey first.
func (p *Phone) link(ctx context.Context, c *server.Companion, secret []byte) (string, error) {
	if key := p.authenticator(); key != nil {
		p.server.Go(func() { p.linkByPasskey(context.Background(), c, key, secret) }) // ends when the server closes
		return "", nil
	}
	return c.Link(ctx, p.self, secret)
}

// Refresh asks an unpaired client for a new secret; see server.Server.RefreshSecret. The optional code is the one that
// the client displays, in any form that Scan accepts.
func (ps *Phones) Refresh(number, code string) error {
	p, err := ps.find(number)
	if err != nil {
		return err
	}
	if code == "" {
		return ps.server.RefreshSecret(p.self, nil)
	}
	qr, err := readCode(code)
	if err != nil {
		return err
	}
	return ps.server.RefreshSecret(p.self, &qr)
}

// Link links devices without pairing, for load tests that need thousands; see server.Server.LinkDevice. It registers
// their phones if necessary.
func (ps *Phones) Link(devices []server.LinkRequest) ([]server.LinkResult, error) {
	linked := make([]server.LinkResult, 0, len(devices))
	for _, msg := range devices {
		one, err := ps.link(msg)
		if err != nil {
			return nil, fmt.Errorf("device %d: %w", len(linked)+1, err)
		}
		linked = append(linked, one)
	}
	return linked, nil
}

func (ps *Phones) link(msg server.LinkRequest) (server.LinkResult, error) {
	device, err := msg.Validate()
	if err != nil {
		return server.LinkResult{}, err
	}
	if _, err := ps.AddPhone(msg.Number, msg.Name); err != nil && !errors.Is(err, server.ErrConflict) {
		return server.LinkResult{}, err
	}
	return ps.server.LinkDevice(device)
}

// Inbox returns the messages that a phone has received and decrypted, oldest first. It waits for the phone to process
// pending stanzas, so the result includes every message acknowledged to its sender before the call, unless the phone is
// away or couldn't decrypt it.
func (ps *Phones) Inbox(number string) ([]Message, error) {
	return entries(ps, number, func(p *Phone) []*Message { return p.inbox },
		func(p *Phone, m *Message) { p.checkAlbum(m.From, m.ID, &m.Content) })
}

// Sent returns a phone's copies of the messages that its linked devices have sent. Like Inbox, it waits for pending
// stanzas.
func (ps *Phones) Sent(number string) ([]SentCopy, error) {
	return entries(ps, number, func(p *Phone) []*SentCopy { return p.copies },
		func(p *Phone, m *SentCopy) { p.checkAlbum(p.self.Number, m.ID, &m.Content) })
}

// entries returns a copy of one of a phone's lists after pending stanzas are processed. It calls complete with each copied entry.
func entries[T any](ps *Phones, number string, list func(*Phone) []*T, complete func(*Phone, *T)) ([]T, error) {
	p, err := ps.find(number)
	if err != nil {
		return nil, err
	}
	p.mail.waitProcessed()
	p.mu.Lock()
	for p.downloading { // a newer message is listed, but its file isn't downloaded yet
		p.mu.Unlock()
		p.mail.waitProcessed()
		p.mu.Lock()
	}
	defer p.mu.Unlock()
	all := list(p)
	out := make([]T, len(all))
	for i, entry := range all {
		out[i] = *entry
		complete(p, &out[i])
	}
	return out, nil
}

// ForgetSessions deletes a phone's Signal sessions, as restoring a backup does. The phone then sends retry receipts for
// messages in the old sessions, and starts new sessions when it sends.
func (ps *Phones) ForgetSessions(number string) error {
	p, err := ps.find(number)
	if err != nil {
		return err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.signal.Forget()
	clear(p.keyHolders)
	return nil
}

// Reinstall simulates reinstalling the app from a backup. The phone keeps its number and messages, but gets a new
// identity key and prekeys and loses its sessions. As with WhatsApp, its devices are unlinked. See
// server.Server.Reinstalled for notify.
func (ps *Phones) Reinstall(number string, notify bool) error {
	p, err := ps.find(number)
	if err != nil {
		return err
	}
	p.mu.Lock()
	p.install()
	p.mu.Unlock()
	ps.server.Reinstalled(p.self, notify)
	return nil
}

// RegisterAgain gives a number to a new account with an empty phone, and returns its LID. See server.Server.ReleaseNumber for keepFormer.
func (ps *Phones) RegisterAgain(number string, keepFormer bool) (lid string, err error) {
	former, err := ps.find(number)
	if err != nil {
		return "", err
	}
	former.mail.waitProcessed()

	person := former.self
	person.LID.User = server.LIDOf(person.LID.User)
	p := ps.newPhone(person)

	ps.mu.Lock()
	defer ps.mu.Unlock()
	ps.all[person.Number] = p
	return person.LID.String(), ps.server.AddAccount(person, p, ps.server.ReleaseNumber(former.self, keepFormer)...)
}
