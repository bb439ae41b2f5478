package server

import (
	"cmp"
	"fmt"
	"time"
)

// ProfileChange is a change that a user makes on the phone. Nil fields stay as they are.
type ProfileChange struct {
	Status       *string           `json:"status,omitempty"` // the about text that older clients read
	TextStatus   *TextStatus       `json:"text_status,omitempty"`
	Picture      *[]byte           `json:"picture,omitempty"` // JPEG, base64 in JSON; empty removes it
	DefaultTimer *int              `json:"default_timer,omitempty"`
	Business     *BusinessProfile  `json:"business,omitempty"`
	Privacy      map[string]string `json:"privacy,omitempty"` // by WhatsApp's category, such as last or profile
	Contacts     []string          `json:"contacts,omitzero"` // the numbers that privacy settings count as contacts
	Except       []string          `json:"except,omitzero"`   // the contacts that contact_blacklist excludes
}

// ProfileView is a profile as one person sees it. Hidden parts are empty.
type ProfileView struct {
	Status       string            `json:"status"`
	TextStatus   TextStatus        `json:"text_status"`
	PictureID    string            `json:"picture_id"`
	DefaultTimer int               `json:"default_timer"`
	Business     *BusinessProfile  `json:"business"`
	Privacy      map[string]string `json:"privacy,omitempty"` // only for the owner
}

// ChangeProfile changes a profile on its phone, and notifies the linked devices. It returns ErrNotFound or ErrBadInput.
func (s *Server) ChangeProfile(number string, c ProfileChange) error {
	err := checkPrivacy(c.Privacy)
	if err != nil {
		return err
	}
	if c.DefaultTimer != nil && !ValidTimer(*c.DefaultTimer) {
		return fmt.Errorf("%w: default_timer must be 86400, 604800, 7776000 or 0", ErrBadInput)
	}
	var stored picture
	if c.Picture != nil {
		if stored, err = s.storePicture(*c.Picture); err != nil {
			return err
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	a, err := s.accountByNumberLocked(number)
	if err != nil {
		return err
	}
	p := &a.profile
	if c.Status != nil {
		p.about, p.since = *c.Status, time.Now()
	}
	if c.TextStatus != nil {
		if p.textStatus = *c.TextStatus; p.textStatus.At.IsZero() {
			p.textStatus.At = time.Now()
		}
	}
	p.business = cmp.Or(c.Business, p.business)
	if c.Contacts != nil {
		p.privacy.contacts = c.Contacts
	}
	if c.Except != nil {
		p.privacy.except = c.Except
	}
	if len(c.Privacy) > 0 {
		s.setPrivacyLocked(a, nil, c.Privacy)
	}
	if c.Picture != nil {
		s.setPictureLocked(a, nil, stored)
	}
	if c.DefaultTimer != nil {
		s.setDefaultTimerLocked(a, nil, *c.DefaultTimer)
	}
	return nil
}

// ViewProfile returns a phone's profile as the phone of viewer shows it. An empty viewer means the owner. It returns ErrNotFound if either
// number isn't registered.
func (s *Server) ViewProfile(number, viewer string) (ProfileView, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	accounts, err := s.accountsLocked([]string{number, cmp.Or(viewer, number)})
	if err != nil {
		return ProfileView{}, err
	}
	a, to := accounts[0], accounts[len(accounts)-1]
	view, token := ProfileView{DefaultTimer: a.profile.defaultTimer, Business: a.profile.business}, to.tokens[a].token
	if a.shows(privacyAbout, to, token) {
		view.Status, view.TextStatus = a.profile.about, a.profile.textStatus
	}
	if a.shows(privacyPicture, to, token) {
		view.PictureID = a.profile.picture.id
	}
	if a == to {
		view.Privacy = a.profile.privacy.all()
	}
	return view, nil
}
