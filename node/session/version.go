package session

import (
	"context"
	"errors"
	"net/url"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waWa6"
	wastore "go.mau.fi/whatsmeow/store"

	"session-manager/node/account"
	"session-manager/node/session/internal/lifecycle"
	"session-manager/node/session/webversion"
)

// freshVersionWait limits how long a pairing waits for a look-up of the version, because a caller is waiting for the QR
// code.
const freshVersionWait = 3 * time.Second

// payload returns whatsmeow's login payload with the present version of WhatsApp Web. It doesn't set whatsmeow's global
// version, because no lock guards that.
func (e *Engine) payload(device *wastore.Device, set account.Settings) *waWa6.ClientPayload {
	v := e.version.Now()
	p := device.GetClientPayload()
	p.UserAgent.AppVersion = v.ProtoAppVersion()
	if pairing := p.DevicePairingData; pairing != nil {
		hash := v.Hash()
		pairing.BuildHash = hash[:]
	}
	if own := props(set); own != nil && p.DevicePairingData != nil {
		p.DevicePairingData.DeviceProps = own
	}
	return p
}

// lookUpVersion reads the version of WhatsApp Web from its page. The first look-up also checks whether WhatsApp is
// reachable. Later, the sessions know that better.
func (e *Engine) lookUpVersion(ctx context.Context) (webversion.Version, error) {
	isFirst := !e.looked
	e.looked = true
	v, err := whatsmeow.GetLatestVersion(ctx, e.node.HTTP)
	var network *url.Error
	isAway := errors.As(err, &network)
	switch {
	case !isAway: // any answer will do
		e.reached(nil)
	case isFirst:
		e.reached(err)
	}
	wasMissed := e.missed
	if e.missed = err != nil; err == nil {
		return *v, nil
	}
	if e.ctx.Err() != nil || wasMissed { // log a series of failures once
		return webversion.Version{}, err
	}
	text := err.Error() // it may contain a whole page
	text = text[:min(len(text), 200)]
	if isFirst && isAway {
		e.log.Error("WhatsApp cannot be reached: sessions will not connect until it can; "+
			"check this machine's way to https://web.whatsapp.com", "err", text)
	} else {
		e.log.Warn("WhatsApp Web's version could not be looked up; the present one stays", "version", e.version.Now().String(), "err", text)
	}
	return webversion.Version{}, err
}

// Outdated returns what an operator can do if WhatsApp refuses this node's version of WhatsApp Web, or nil if no
// account waits for another one.
func (e *Engine) Outdated() error { return e.version.Trouble() }

// CheckVersion starts a look-up of WhatsApp Web's version.
func (e *Engine) CheckVersion() { e.version.Check() }

// refusedVersion waits for the look-up after WhatsApp has refused the session's version, and returns the result.
func (s *Session) refusedVersion() lifecycle.Event {
	used := s.usedVersion()
	if cause := s.await(s.engine.version.Refused(used), webversion.Timeout); cause != nil {
		return stopped(cause)
	}
	in, err := s.engine.version.Retry(used)
	return lifecycle.Refreshed{In: in, Err: err}
}

// await waits for c to close, for at most limit. It returns why the session must end, or nil.
func (s *Session) await(c <-chan struct{}, limit time.Duration) error {
	timer := time.NewTimer(limit)
	defer timer.Stop()
	select {
	case <-c:
	case <-timer.C:
	case <-s.quit:
	case <-s.conn.Context().Done():
	}
	return s.mustEnd()
}

// clientPayload returns the login payload, and records the version in it.
func (s *Session) clientPayload(device *wastore.Device) *waWa6.ClientPayload {
	p := s.engine.payload(device, s.conn.Settings())
	v := p.GetUserAgent().GetAppVersion()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.version = webversion.Version{v.GetPrimary(), v.GetSecondary(), v.GetTertiary()}
	return p
}

func (s *Session) usedVersion() webversion.Version {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.version
}
