package server

import (
	"crypto/rand"
	"encoding/base64"
	"time"

	"go.mau.fi/whatsmeow/proto/waWa6"
	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/referee"
)

// qrCodeCount is the number of QR codes offered before a pairing socket closes.
const qrCodeCount = 6

// pairing is the state of a client that is waiting to be linked. Server.mu guards it, except for response and the
// fields set at creation.
type pairing struct {
	offered    bool // the codes were sent to the client
	conn       *conn
	noise      [32]byte
	revision   uint32 // the client's version
	keys       deviceKeys
	refs       []string
	expires    []time.Time // one per ref
	timer      *time.Timer // closes the socket when all QR and pairing codes have expired
	scanned    bool
	responseID string     // ID of the pair-success query
	response   chan *node // buffered
	// requests carries the client's requests to the phone during pairing by code or passkey.
	requests chan *node // buffered
	expected bool       // a phone is waiting for requests
	code     codeRequest

	refreshed bool                // the client was asked for a new secret
	retired   map[string]struct{} // secrets that are no longer valid
}

// startPairing offers QR codes to an unpaired client.
func (s *Server) startPairing(c *conn, payload *waWa6.ClientPayload, static [32]byte) error {
	keys, err := keysOfRegistration(payload.DevicePairingData)
	if err != nil {
		s.rejectLogin(c, "", 400, nil, "registration: "+err.Error())
		return s.waitEnd(c)
	}
	p := &pairing{
		conn: c, noise: static, revision: revision(payload), keys: keys,
		response: make(chan *node, 1), requests: make(chan *node, 4),
	}
	now := s.options.Now()
	end := now.Add(s.options.QRFirst)
	for range qrCodeCount {
		secret := make([]byte, 48)
		_, _ = rand.Read(secret)                                   // never fails
		ref := "2@" + base64.RawStdEncoding.EncodeToString(secret) // no commas, which separate the QR code's fields
		p.refs = append(p.refs, ref)
		p.expires = append(p.expires, end)
		end = end.Add(s.options.QRNext)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return ErrClosed
	}
	c.pairing = p
	for _, ref := range p.refs {
		s.refs[ref] = p
	}
	p.timer = time.AfterFunc(p.expires[qrCodeCount-1].Sub(now), func() { s.expirePairing(p) })
	s.offerCodesLocked(p)
	return nil
}

// offerCodesLocked sends a client its codes, unless they were already sent or the deaf fault is active.
func (s *Server) offerCodesLocked(p *pairing) {
	if p.offered || s.faults.Find(fault.Deaf, "") != nil {
		return
	}
	p.offered = true
	refs := make([]node, 0, qrCodeCount)
	for _, ref := range p.refs {
		refs = append(refs, node{Tag: "ref", Content: []byte(ref)})
	}
	s.sendLocked(p.conn, node{
		Tag:     "iq",
		Attrs:   attrs{"from": types.ServerJID, "type": "set", "id": s.nextIDLocked("pair"), "xmlns": "md"},
		Content: []node{{Tag: "pair-device", Content: refs}},
	})
}

func (s *Server) expirePairing(p *pairing) {
	s.mu.Lock()
	left := p.code.expires.Sub(s.options.Now())
	if left > 0 {
		p.timer.Reset(left)
	}
	busy := p.scanned || left > 0
	s.mu.Unlock()
	if !busy {
		s.referee.Record(referee.Event{Kind: referee.KindRefused, Detail: "nobody scanned the codes in time"})
		streamEnd(p.conn)
	}
}

func (s *Server) endPairingLocked(p *pairing) {
	p.timer.Stop()
	for _, ref := range p.refs {
		delete(s.refs, ref)
	}
	if s.codes[p.code.number] == p {
		delete(s.codes, p.code.number)
	}
	close(p.response)
	close(p.requests)
	p.conn.pairing = nil
}
