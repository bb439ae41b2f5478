package server

import (
	"context"
	"fmt"
	"time"

	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/socket"
	"session-manager/bench/emulator/stanza"
)

// Companion is a phone's handle on a client that is waiting to be linked.
type Companion struct {
	s *Server
	p *pairing
}

// Noise returns the client's static Noise key.
func (c *Companion) Noise() [32]byte { return c.p.noise }

// Identity returns the client's public identity key.
func (c *Companion) Identity() [32]byte { return c.p.keys.identity }

// PendingPairingCode returns the client that requested a pairing code for the phone, and the key that it wrapped with
// the code. It returns ErrConflict if there is no such client or the client's version is too old.
func (s *Server) PendingPairingCode(phone Person) (c *Companion, wrapped []byte, ref string, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	p := s.codes[phone.Number]
	if p == nil || p.scanned || s.options.Now().After(p.code.expires) {
		return nil, nil, "", fmt.Errorf("%w: no client waits for a code for %s: its socket has closed, it has expired, or none was asked for",
			ErrConflict, phone.Number)
	}
	if err := s.checkVersionLocked(p); err != nil {
		return nil, nil, "", err
	}
	return &Companion{s, p}, p.code.wrapped, p.code.ref, nil
}

// pairingCodeTTL is how long a pairing code is valid. The socket stays open that long, even after the QR codes have
// expired.
const pairingCodeTTL = 3 * time.Minute

// codeRequest is a client's request for a pairing code.
type codeRequest struct {
	number  string
	expires time.Time
	wrapped []byte
	ref     string
}

// requestCodeLocked handles a client's request for a pairing code.
func (s *Server) requestCodeLocked(p *pairing, registration *node) ([]node, *iqError) {
	a := s.accountLocked(stanza.JID(registration, "jid"))
	wrapped := stanza.ChildBytes(registration, "link_code_pairing_wrapped_companion_ephemeral_pub")
	if len(wrapped) != 80 {
		return nil, badRequest(fmt.Errorf("%d bytes of a wrapped key", len(wrapped)))
	}
	if a == nil {
		return nil, errNoItem
	}
	p.code = codeRequest{number: a.Number, expires: s.options.Now().Add(pairingCodeTTL), wrapped: wrapped, ref: s.nextIDLocked("code")}
	s.codes[a.Number] = p
	return []node{{Tag: "link_code_companion_reg", Attrs: attrs{"stage": "companion_hello"},
		Content: []node{{Tag: "link_code_pairing_ref", Content: []byte(p.code.ref)}}}}, nil
}

// handleUnpairedIQLocked handles a query from a client that is waiting to be linked. deferred reports that the phone
// will respond.
func (s *Server) handleUnpairedIQLocked(p *pairing, n *node) (content []node, iqErr *iqError, deferred bool) {
	registration, isCode := stanza.Child(n, "link_code_companion_reg")
	switch {
	case stanza.Text(n, "xmlns") != "md":
	case isCode && stanza.Text(registration, "stage") == "companion_hello":
		content, iqErr = s.requestCodeLocked(p, registration)
		return content, iqErr, false
	case stanza.Has(n, "ref"):
		return []node{{Tag: "ref", Content: []byte(s.nextIDLocked("ref"))}}, nil, false
	case !p.expected: // no phone has started linking this client
	case isCode, stanza.Has(n, "passkey_prologue"), stanza.Has(n, "companion_nonce"), stanza.Has(n, "encrypted_pairing_request"):
		select {
		case p.requests <- n:
			return nil, nil, true
		default:
			return nil, badRequest(fmt.Errorf("too many questions at once")), false
		}
	}
	return nil, errUnknownIQ, false
}

// Notify sends the client a notification.
func (c *Companion) Notify(kind string, content ...node) {
	c.s.mu.Lock()
	defer c.s.mu.Unlock()
	c.p.expected = true
	c.s.sendLocked(c.p.conn, node{Tag: "notification", Content: content, Attrs: attrs{
		"from": types.ServerJID, "type": kind, "id": c.s.nextIDLocked("pair"), "t": time.Now().Unix(),
	}})
}

// AwaitRequest waits for the client's next request, which must have a child with the given tag. It returns ErrPairing
// if the client sends something else, times out or disconnects. The caller must call Accept or Reject on the request.
func (c *Companion) AwaitRequest(ctx context.Context, tag string, timeout time.Duration) (req, child *node, err error) {
	timer := time.NewTimer(timeout)
	defer timer.Stop()
	select {
	case req = <-c.p.requests:
	case <-timer.C:
		return nil, nil, fmt.Errorf("%w: no %s in %v", ErrPairing, tag, timeout)
	case <-ctx.Done():
		return nil, nil, ctx.Err()
	case <-c.s.ctx.Done():
		return nil, nil, ErrClosed
	}
	if req == nil {
		return nil, nil, fmt.Errorf("%w: it closed the socket", ErrPairing)
	}
	child, ok := stanza.Child(req, tag)
	if !ok {
		c.Reject(req, 400)
		return nil, nil, fmt.Errorf("%w: it sent %s in place of %s", ErrPairing, describe(req), tag)
	}
	return req, child, nil
}

// Accept responds to a request with an empty result.
func (c *Companion) Accept(req *node) {
	c.s.reply(c.p.conn, node{Tag: "iq", Attrs: attrs{
		"from": from(req), "type": "result", "id": stanza.Text(req, "id"), "t": time.Now().Unix(),
	}})
}

// Reject responds to a request with an error code.
func (c *Companion) Reject(req *node, code int) {
	c.s.reply(c.p.conn, (&iqError{code: code, text: "not-authorized"}).response(req))
}

// Link links the client to the phone, which authenticates the signed device identity with their shared secret. It
// returns the new device's JID once the client has accepted.
func (c *Companion) Link(ctx context.Context, phone Person, secret []byte) (string, error) {
	s := c.s
	s.mu.Lock()
	c.p.scanned = true
	if s.faults.Find(fault.HangUp, phone.Number) != nil {
		c.p.conn.SkipLinger()
	}
	d, err := s.accounts[phone.Number].newDeviceLocked(s.referee, c.p.noise, c.p.keys)
	s.mu.Unlock()
	if err != nil {
		return "", err
	}
	identity, err := d.account.phone.Identity().DeviceWithHMAC(d.number, d.keys.identity, secret)
	if err == nil {
		err = s.offerPairing(ctx, c.p, d, identity)
	}
	if err != nil {
		c.Drop(phone, err)
		return "", err
	}
	s.log.Info("paired", "device", d.pn.String())
	streamError(c.p.conn, closeTime(), socket.Restart) // the client reconnects and logs in
	return d.pn.String(), nil
}

// Drop records a failed pairing and closes the client's connection.
func (c *Companion) Drop(phone Person, reason error) {
	c.s.referee.Record(referee.Event{Kind: referee.KindPairFailed, Number: phone.Number, Detail: reason.Error()})
	streamEnd(c.p.conn)
}
