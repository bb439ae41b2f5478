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

// freshVersionWait limits how long a pairing waits for a version lookup, because a caller is waiting for the QR code.
const freshVersionWait = 3 * time.Second

// loginPayload returns whatsmeow's login payload with the current WhatsApp Web version. It doesn't set whatsmeow's
// global version, because no lock guards that.
func (e *Engine) loginPayload(device *wastore.Device, settings account.Settings) *waWa6.ClientPayload {
	v := e.version.Current()
	p := device.GetClientPayload()
	p.UserAgent.AppVersion = v.ProtoAppVersion()
	if pairing := p.DevicePairingData; pairing != nil {
		hash := v.Hash()
		pairing.BuildHash = hash[:]
	}
	if props := deviceProps(settings); props != nil && p.DevicePairingData != nil {
		p.DevicePairingData.DeviceProps = props
	}
	return p
}

// lookUpVersion reads the version from the WhatsApp Web page. The first lookup also checks whether WhatsApp is
// reachable. After that, the sessions' connections are a better indicator.
func (e *Engine) lookUpVersion(ctx context.Context) (webversion.Version, error) {
	isFirst := !e.lookupDone
	e.lookupDone = true
	v, err := whatsmeow.GetLatestVersion(ctx, e.node.HTTP)
	var network *url.Error
	isUnreachable := errors.As(err, &network)
	switch {
	case isFirst && isUnreachable:
		e.recordReachability(err)
	case isFirst && e.Reachable() == nil: // the page may load although WhatsApp rejects this node's sockets
		e.recordReachability(nil)
	}
	failedBefore := e.lookupFailed
	if e.lookupFailed = err != nil; err == nil {
		return *v, nil
	}
	if e.ctx.Err() != nil || failedBefore { // log only the first of consecutive failures
		return webversion.Version{}, err
	}
	text := err.Error() // it may contain a whole page
	text = text[:min(len(text), 200)]
	if isFirst && isUnreachable {
		e.log.Error("WhatsApp cannot be reached: sessions will not connect until it can; "+
			"check that this machine can reach https://web.whatsapp.com", "err", text)
	} else {
		e.log.Warn("looking up the WhatsApp Web version failed; keeping the current one", "version", e.version.Current().String(), "err", text)
	}
	return webversion.Version{}, err
}

// Outdated returns an error that tells the operator what to do if WhatsApp rejects this node's WhatsApp Web version. It
// returns nil if no account is waiting for a newer version.
func (e *Engine) Outdated() error { return e.version.Err() }

// CheckVersion starts a lookup of the WhatsApp Web version.
func (e *Engine) CheckVersion() { e.version.Check() }

// refreshVersion waits for the lookup that follows WhatsApp's rejection of the session's version, and returns the
// result.
func (s *Session) refreshVersion() lifecycle.Event {
	used := s.usedVersion()
	if cause := s.await(s.engine.version.Rejected(used), webversion.Timeout); cause != nil {
		return stopped(cause)
	}
	delay, err := s.engine.version.Retry(used)
	return lifecycle.Refreshed{In: delay, Err: err}
}

// await waits until c is closed or the timeout expires. It returns a non-nil cause if the session must end.
func (s *Session) await(c <-chan struct{}, timeout time.Duration) error {
	timer := time.NewTimer(timeout)
	defer timer.Stop()
	select {
	case <-c:
	case <-timer.C:
	case <-s.quit:
	case <-s.conn.Context().Done():
	}
	return s.stopCause()
}

// clientPayload returns the login payload, and records the version that it contains.
func (s *Session) clientPayload(device *wastore.Device) *waWa6.ClientPayload {
	p := s.engine.loginPayload(device, s.conn.Settings())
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
