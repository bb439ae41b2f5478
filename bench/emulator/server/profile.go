package server

import (
	"bytes"
	"fmt"
	"image/jpeg"
	"time"

	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/stanza"
)

// Profile is the public profile of a phone's owner.
type Profile struct {
	About   string `json:"about"`
	Picture []byte `json:"picture"` // JPEG, base64 in JSON; empty for none
	// For determines who sees the profile: "" for everyone, "nobody", or "trusted" for accounts that present a privacy
	// token from the owner. With "trusted", picture queries from other accounts get no response.
	For string `json:"for"`
}

// Values of Profile.For.
const (
	forNobody  = "nobody"
	forTrusted = "trusted"
)

// profile is the stored form of a Profile. Server.mu guards it.
type profile struct {
	about        string
	since        time.Time // when about was set
	textStatus   TextStatus
	picture      picture
	visibility   string
	privacy      privacy
	defaultTimer int              // seconds
	timerSince   time.Time        // when defaultTimer was set
	business     *BusinessProfile // nil for a personal account; replaced, never modified
}

// picture is the profile picture of a person or group.
type picture struct {
	id   string // empty if there is no picture
	path string // direct path on the media hosts
}

// Limits for the side of a picture, in pixels.
const minSide, maxSide = 190, 720

// SetProfile replaces a phone's about text, picture and visibility, and clears its text status. See also ChangeProfile.
func (s *Server) SetProfile(number string, p Profile) error {
	if p.For != "" && p.For != forNobody && p.For != forTrusted {
		return fmt.Errorf("%w: for %q: want nobody or trusted, or none for everybody", ErrBadInput, p.For)
	}
	stored, err := s.storePicture(p.Picture)
	if err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	a, err := s.accountByNumberLocked(number)
	if err != nil {
		return err
	}
	a.profile.about, a.profile.since, a.profile.textStatus, a.profile.visibility = p.About, time.Now(), TextStatus{}, p.For
	s.setPictureLocked(a, nil, stored)
	return nil
}

// setPictureLocked replaces an account's picture, and notifies its contacts and its own devices. by is nil for the phone.
func (s *Server) setPictureLocked(a *account, by *device, stored picture) {
	if stored != a.profile.picture {
		s.syncProfileLocked(a, by, node{Tag: "picture"})
	}
	a.profile.picture = stored
	a.forEachContactDeviceLocked(func(to *device) {
		if to.account != a && a.allows(privacyPicture, to.account) {
			s.deliverLocked(to, notification("picture", s.nextIDLocked("picture"), attrs{"from": a.LID}, stored.change(a.LID, a.LID)))
		}
	})
}

// syncProfileLocked reports a change to an account's linked devices, except the one that made it.
func (s *Server) syncProfileLocked(a *account, by *device, change node) {
	for _, to := range a.sortedDevices() {
		if to != by {
			s.deliverLocked(to, notification("account_sync", s.nextIDLocked("profile"), attrs{"from": a.PN}, change))
		}
	}
}

// storePicture uploads a picture. The caller must not hold s.mu.
func (s *Server) storePicture(data []byte) (picture, error) {
	if len(data) == 0 {
		return picture{}, nil
	}
	path, err := s.media.Upload("picture", data)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.sequence++
	return picture{id: fmt.Sprintf("%d%d", time.Now().Unix(), s.sequence), path: path}, err
}

// change returns the content of a picture notification.
func (p picture) change(owner, by types.JID) node {
	if p.id == "" {
		return node{Tag: "delete", Attrs: attrs{"jid": owner, "author": by}}
	}
	return node{Tag: "set", Attrs: attrs{"jid": owner, "author": by, "id": p.id}}
}

// profileVisible reports whether an account that presents token can see the profile.
func (a *account) profileVisible(to *account, token []byte) bool {
	switch a.profile.visibility {
	case forNobody:
		return a == to
	case forTrusted:
		provided := to.tokens[a].token
		return a == to || provided != nil && bytes.Equal(provided, token)
	}
	return true
}

// shows reports whether both Profile.For and the privacy setting of a category let an account see that part of the profile.
func (a *account) shows(category string, to *account, token []byte) bool {
	return a.profileVisible(to, token) && a.allows(category, to)
}

// handlePicture returns the location of a person's or group's picture. A query for one's own picture that includes a
// token gets no response.
func (s *Server) handlePicture(d *device, n *node) ([]node, *iqError) {
	req, _ := stanza.Child(n, "picture")
	target := stanza.JID(n, "target")
	if req == nil || target.IsEmpty() {
		return nil, badRequest(fmt.Errorf("a picture of nobody"))
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	var found picture
	if target.Server == types.GroupServer {
		g := s.groups[target.User]
		if g == nil || !g.has(d.account) {
			return nil, errNotAuthorized
		}
		found = g.picture
	} else {
		a, token := s.accountLocked(target), stanza.ChildBytes(req, "tctoken")
		switch {
		case a == nil:
			return nil, errNoItem
		case a == d.account && token != nil, a.profile.visibility == forTrusted && !a.profileVisible(d.account, token):
			return nil, errNoResponse
		case !a.shows(privacyPicture, d.account, token):
			return nil, errNotAuthorized
		}
		found = a.profile.picture
	}
	switch found.id {
	case "":
		return nil, errNoItem
	case stanza.Text(req, "id"):
		return []node{{Tag: "picture", Attrs: attrs{"status": 304}}}, nil
	}
	return []node{{Tag: "picture", Attrs: attrs{
		"id": found.id, "type": stanza.Text(req, "type"), "url": s.media.URL(found.path), "direct_path": found.path,
	}}}, nil
}

// setPicture sets or removes the picture of a group or, if the query has no target, of the account itself.
func (s *Server) setPicture(d *device, n *node) ([]node, *iqError) {
	var stored picture
	if provided, ok := stanza.Child(n, "picture"); ok {
		data := stanza.Bytes(provided)
		size, err := jpeg.DecodeConfig(bytes.NewReader(data))
		if err != nil || size.Width != size.Height || size.Width < minSide || size.Width > maxSide {
			return nil, errNotAcceptable
		}
		if stored, err = s.storePicture(data); err != nil {
			return nil, &iqError{code: 500, text: "internal-server-error"}
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if target := stanza.JID(n, "target"); target.IsEmpty() {
		s.setPictureLocked(d.account, d, stored)
	} else if err := s.setGroupPictureLocked(d, target, stored); err != nil {
		return nil, err
	}
	if stored.id == "" {
		return nil, nil
	}
	return []node{{Tag: "picture", Attrs: attrs{"id": stored.id}}}, nil
}

// setGroupPictureLocked replaces a group's picture and notifies the members.
func (s *Server) setGroupPictureLocked(d *device, group types.JID, stored picture) *iqError {
	g := s.groups[group.User]
	switch {
	case g == nil:
		return errNoItem
	case !g.has(d.account), g.locked && !g.admin(d.account):
		return errNotAuthorized
	}
	g.picture = stored
	for _, a := range g.accounts(false) {
		for _, to := range a.sortedDevices() {
			s.deliverLocked(to, notification("picture", s.nextIDLocked("picture"), attrs{"from": g.jid}, stored.change(g.jid, d.account.LID)))
		}
	}
	return nil
}
