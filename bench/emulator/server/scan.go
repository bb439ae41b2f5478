package server

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"go.mau.fi/whatsmeow/proto/waAdv"
	"go.mau.fi/whatsmeow/proto/waCompanionReg"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/stanza"
	"session-manager/bench/emulator/vouch"
)

// QR is the content of a pairing QR code.
type QR struct {
	Ref             string
	Noise, Identity [32]byte
	Secret          []byte // known only to the client and the phone
}

// ClaimQR marks a code as scanned and returns the client that displayed it. It returns ErrConflict if the code is
// expired, unknown or doesn't match the client's keys, or if the client's version is too old.
func (s *Server) ClaimQR(code QR) (*Companion, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	p := s.refs[code.Ref]
	if p == nil {
		return nil, fmt.Errorf("%w: the code is unknown: its socket has closed, or it is another server's", ErrConflict)
	}
	i := slices.Index(p.refs, code.Ref)
	switch {
	case p.scanned:
		return nil, fmt.Errorf("%w: the code was scanned before", ErrConflict)
	case s.options.Now().After(p.expires[i]):
		return nil, fmt.Errorf("%w: the code expired at %s", ErrConflict, p.expires[i].UTC().Format(time.RFC3339))
	case code.Noise != p.noise || code.Identity != p.keys.identity:
		return nil, fmt.Errorf("%w: the code's keys are not those of the socket that showed it", ErrConflict)
	case p.isRetired(code.Secret), s.options.RefreshCodes && !p.refreshed:
		s.refreshLocked(p, code.Secret, "pair-device-rotate-qr")
		return nil, fmt.Errorf("%w: the phone could not link the device, which shows another code now: scan that", ErrConflict)
	}
	if err := s.checkVersionLocked(p); err != nil {
		return nil, err
	}
	p.scanned = true
	return &Companion{s, p}, nil
}

// newDeviceLocked allocates the account's next device without linking it.
func (a *account) newDeviceLocked(ref *referee.Referee, noise [32]byte, keys deviceKeys) (*device, error) {
	if a.lastDevice == 255 {
		return nil, fmt.Errorf("%w: phone %s has given out all 255 device numbers", ErrConflict, a.Number)
	}
	a.lastDevice++
	d := &device{account: a, number: a.lastDevice, noise: noise, keys: keys}
	d.pn, d.lid = a.PN, a.LID
	d.pn.Device, d.lid.Device = d.number, d.number
	d.record = ref.Device(a.Number, d.pn.String())
	return d, nil
}

// addDeviceLocked links a device and announces it.
func (s *Server) addDeviceLocked(d *device) {
	d.account.devices[d.number] = d
	d.record.Record(referee.Event{Kind: referee.KindPaired})
	s.announceLocked(d, "add")
}

// offerPairing sends pair-success and waits for the client's signature.
func (s *Server) offerPairing(ctx context.Context, p *pairing, d *device, identity []byte) error {
	// This property makes the client address people by LID.
	props, err := proto.Marshal(&waCompanionReg.ClientPairingProps{IsChatDbLidMigrated: proto.Bool(true)})
	if err != nil {
		return err
	}
	s.mu.Lock()
	p.responseID = s.nextIDLocked("pair")
	s.sendLocked(p.conn, node{
		Tag:   "iq",
		Attrs: attrs{"from": types.ServerJID, "type": "set", "id": p.responseID, "xmlns": "md", "t": time.Now().Unix()},
		Content: []node{{Tag: "pair-success", Content: []node{
			{Tag: "device-identity", Content: identity},
			{Tag: "device", Attrs: attrs{"jid": d.pn, "lid": d.lid}},
			{Tag: "platform", Attrs: attrs{"name": "android"}},
			{Tag: "client-props", Content: props},
		}}},
	})
	s.mu.Unlock()

	var resp *node
	select {
	case resp = <-p.response:
	case <-time.After(s.options.PairTimeout):
		return fmt.Errorf("%w: no answer in %v", ErrPairing, s.options.PairTimeout)
	case <-ctx.Done():
		return ctx.Err()
	case <-s.ctx.Done():
		return ErrClosed
	}
	if resp == nil {
		return fmt.Errorf("%w: it closed the socket", ErrPairing)
	}
	if err := d.verifyPairResponse(resp); err != nil {
		return fmt.Errorf("%w: %w", ErrPairing, err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	d.fresh = !s.options.FewPrekeys && !s.options.SilentPhones
	s.addDeviceLocked(d)
	return nil
}

// verifyPairResponse verifies the device's signature in pair-device-sign.
func (d *device) verifyPairResponse(resp *node) error {
	if stanza.Text(resp, "type") == "error" {
		errNode, _ := stanza.Child(resp, "error")
		if errNode == nil {
			return errors.New("an error without a code")
		}
		return fmt.Errorf("error %s %s", stanza.Text(errNode, "code"), stanza.Text(errNode, "text"))
	}
	sign, ok := stanza.Child(resp, "pair-device-sign")
	if !ok {
		return errors.New("no pair-device-sign")
	}
	var identity waAdv.ADVSignedDeviceIdentity
	if err := proto.Unmarshal(stanza.ChildBytes(sign, "device-identity"), &identity); err != nil {
		return fmt.Errorf("device-identity: %w", err)
	}
	if err := vouch.Check(&identity, d.account.phone.Identity().Key(), d.keys.identity); err != nil {
		return err
	}
	d.identity = stanza.ChildBytes(sign, "device-identity")
	return nil
}
