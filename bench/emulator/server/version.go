package server

import (
	"fmt"

	"go.mau.fi/whatsmeow/proto/waWa6"
)

// ClientRevision is the initial N in WhatsApp Web's version 2.3000.N. It is newer than any real client.
const ClientRevision = 2_000_000_000

// linksFrom is the initial oldest N that phones will link. WhatsApp has stopped linking clients with 1035194821,
// although linked ones could still log in.
const linksFrom = 1_036_000_000

// Versions holds WhatsApp Web versions as the N in 2.3000.N.
type Versions struct {
	// Current is the version that web.whatsapp.com serves. While the outdated fault is active, older clients get 405.
	Current uint32 `json:"current"`
	// LinksFrom is the oldest version that phones will link. An older client still gets QR codes, but isn't notified of
	// a scan.
	LinksFrom uint32 `json:"links_from"`
}

// Versions returns the current versions.
func (s *Server) Versions() Versions {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.versions
}

// SetVersions updates the versions. Zero fields are left unchanged.
func (s *Server) SetVersions(v Versions) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if v.Current != 0 {
		s.versions.Current = v.Current
	}
	if v.LinksFrom != 0 {
		s.versions.LinksFrom = v.LinksFrom
	}
}

// revision returns the N of a client's version.
func revision(p *waWa6.ClientPayload) uint32 { return p.GetUserAgent().GetAppVersion().GetTertiary() }

// checkVersionLocked returns an error if the client is too old to link. The client isn't notified.
func (s *Server) checkVersionLocked(p *pairing) error {
	if p.revision < s.versions.LinksFrom {
		return fmt.Errorf("%w: the phone could not link the device: its version 2.3000.%d is older than 2.3000.%d",
			ErrConflict, p.revision, s.versions.LinksFrom)
	}
	return nil
}
