package server

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/stanza"
)

// The categories of privacy settings that the server enforces. Clients enforce readreceipts themselves, and the others are only stored.
const (
	privacyAbout    = "status"
	privacyPicture  = "profile"
	privacyLastSeen = "last"
	privacyOnline   = "online"
	privacyGroupAdd = "groupadd"
)

// Values of privacy settings.
const (
	privacyAll      = "all"
	privacyContacts = "contacts"
	privacyExcept   = "contact_blacklist" // contacts, with exceptions
	privacyNone     = "none"
)

var audiences = []string{privacyAll, privacyContacts, privacyExcept, privacyNone}

// privacyValues holds the valid values of each category. Every category defaults to privacyAll.
var privacyValues = map[string][]string{
	privacyAbout: audiences, privacyPicture: audiences, privacyLastSeen: audiences, privacyGroupAdd: audiences,
	privacyOnline:  {privacyAll, "match_last_seen"},
	"readreceipts": {privacyAll, privacyNone},
	"calladd":      {privacyAll, "known"},
	"messages":     {privacyAll, privacyContacts},
}

// privacy holds an account's privacy settings. Server.mu guards it.
type privacy struct {
	values   map[string]string // by category; nil until a setting changes
	contacts []string          // the numbers that count as contacts
	except   []string          // the contacts that privacyExcept excludes
}

// all returns the value of every category.
func (p *privacy) all() map[string]string {
	values := make(map[string]string)
	for category := range privacyValues {
		values[category] = cmp.Or(p.values[category], privacyAll)
	}
	return values
}

// checkPrivacy returns ErrBadInput for an unknown category or value.
func checkPrivacy(values map[string]string) error {
	for category, value := range values {
		if !slices.Contains(privacyValues[category], value) {
			return fmt.Errorf("%w: privacy category %q has no value %q", ErrBadInput, category, value)
		}
	}
	return nil
}

func privacyNode(values map[string]string) node {
	var categories []node
	for _, name := range slices.Sorted(maps.Keys(values)) {
		categories = append(categories, node{Tag: "category", Attrs: attrs{"name": name, "value": values[name]}})
	}
	return node{Tag: "privacy", Content: categories}
}

// allows reports whether the account's setting in a category includes another account.
func (a *account) allows(category string, other *account) bool {
	p := &a.profile.privacy
	switch value := p.values[category]; {
	case a == other, value == "", value == privacyAll:
		return true
	case value == privacyNone, value == privacyExcept && slices.Contains(p.except, other.Number):
		return false
	}
	return slices.Contains(p.contacts, other.Number)
}

// showsOnline reports whether another account may see that the account is online.
func (a *account) showsOnline(to *account) bool {
	return cmp.Or(a.profile.privacy.values[privacyOnline], privacyAll) == privacyAll || a.allows(privacyLastSeen, to)
}

// handlePrivacy reads or changes an account's privacy settings.
func (s *Server) handlePrivacy(d *device, n *node, set bool) ([]node, *iqError) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !set {
		return []node{privacyNode(d.account.profile.privacy.all())}, nil
	}
	request, _ := stanza.Child(n, "privacy")
	values := make(map[string]string)
	for _, category := range request.GetChildrenByTag("category") {
		values[stanza.Text(&category, "name")] = stanza.Text(&category, "value")
	}
	if len(values) == 0 {
		return nil, badRequest(fmt.Errorf("no category"))
	}
	if err := checkPrivacy(values); err != nil {
		return nil, badRequest(err)
	}
	if s.faults.Find(fault.Privacy, d.account.Number) != nil {
		return []node{privacyRefusal(values)}, nil
	}
	s.setPrivacyLocked(d.account, d, values)
	return []node{privacyNode(values)}, nil
}

// privacyRefusal returns the response that refuses a change of each of the given settings.
func privacyRefusal(values map[string]string) node {
	var categories []node
	for name := range values {
		refusal := node{Tag: "error", Attrs: attrs{"code": 406, "text": "not-acceptable"}}
		categories = append(categories, node{Tag: "category", Attrs: attrs{"name": name, "value": "error"}, Content: []node{refusal}})
	}
	return node{Tag: "privacy", Content: categories}
}

// setPrivacyLocked stores valid settings. by is nil for the phone.
func (s *Server) setPrivacyLocked(a *account, by *device, values map[string]string) {
	if a.profile.privacy.values == nil {
		a.profile.privacy.values = make(map[string]string)
	}
	maps.Copy(a.profile.privacy.values, values)
	s.syncProfileLocked(a, by, privacyNode(values))
}
