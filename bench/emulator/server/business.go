package server

import (
	"errors"
	"strconv"

	"session-manager/bench/emulator/stanza"
)

// BusinessProfile is the public profile of a WhatsApp Business account.
type BusinessProfile struct {
	Description string             `json:"description,omitempty"`
	Address     string             `json:"address,omitempty"`
	Email       string             `json:"email,omitempty"`
	Websites    []string           `json:"websites,omitempty"`
	Categories  []BusinessCategory `json:"categories,omitempty"`
	Timezone    string             `json:"timezone,omitempty"`
	Hours       []BusinessHours    `json:"hours,omitempty"`
}

// BusinessCategory is a line of business.
type BusinessCategory struct {
	ID   string `json:"id"`
	Name string `json:"name"`
}

// BusinessHours is a period in which a business is open.
type BusinessHours struct {
	Day   string `json:"day"`             // mon, tue, ...
	Mode  string `json:"mode"`            // specific_hours, open_24h or appointment_only
	Open  int    `json:"open,omitempty"`  // minutes after midnight, for specific_hours
	Close int    `json:"close,omitempty"` // likewise
}

// nodes returns the content of a profile node. Empty fields are omitted.
func (b *BusinessProfile) nodes() []node {
	content := []node{{Tag: "profile_options", Content: []node{{Tag: "cart_enabled", Content: []byte("false")}}}}
	addText := func(tag, text string) {
		if text != "" {
			content = append(content, node{Tag: tag, Content: []byte(text)})
		}
	}
	addText("address", b.Address)
	addText("description", b.Description)
	addText("email", b.Email)
	for _, website := range b.Websites {
		addText("website", website)
	}
	var categories, hours []node
	for _, c := range b.Categories {
		categories = append(categories, node{Tag: "category", Attrs: attrs{"id": c.ID}, Content: []byte(c.Name)})
	}
	if categories != nil {
		content = append(content, node{Tag: "categories", Content: categories})
	}
	for _, h := range b.Hours {
		period := attrs{"day_of_week": h.Day, "mode": h.Mode}
		if h.Mode == "specific_hours" {
			period["open_time"], period["close_time"] = h.Open, h.Close
		}
		hours = append(hours, node{Tag: "business_hours_config", Attrs: period})
	}
	if hours != nil {
		content = append(content, node{Tag: "business_hours", Attrs: attrs{"timezone": b.Timezone}, Content: hours})
	}
	return content
}

// withChange returns a copy of the profile with the fields that a change names replaced.
func (b BusinessProfile) withChange(change *node) *BusinessProfile {
	for tag, field := range map[string]*string{"address": &b.Address, "description": &b.Description, "email": &b.Email} {
		if stanza.Has(change, tag) {
			*field = string(stanza.ChildBytes(change, tag))
		}
	}
	if websites := change.GetChildrenByTag("website"); len(websites) > 0 {
		b.Websites = nil
		for _, website := range websites {
			b.Websites = append(b.Websites, string(stanza.Bytes(&website)))
		}
	}
	if hours, ok := stanza.Child(change, "business_hours"); ok {
		b.Timezone, b.Hours = stanza.Text(hours, "timezone"), nil
		for _, period := range hours.GetChildren() {
			h := BusinessHours{Day: stanza.Text(&period, "day_of_week"), Mode: stanza.Text(&period, "mode")}
			h.Open, _ = strconv.Atoi(stanza.Text(&period, "open_time"))
			h.Close, _ = strconv.Atoi(stanza.Text(&period, "close_time"))
			b.Hours = append(b.Hours, h)
		}
	}
	return &b
}

// handleBusiness reads anyone's business profile, or changes the account's own. A personal account has an empty profile node.
func (s *Server) handleBusiness(d *device, n *node, set bool) ([]node, *iqError) {
	request, _ := stanza.Child(n, "business_profile")
	s.mu.Lock()
	defer s.mu.Unlock()
	if own := &d.account.profile; set && own.business == nil {
		return nil, errForbidden
	} else if set {
		own.business = own.business.withChange(request)
		return nil, nil
	}
	subject, ok := stanza.Child(request, "profile")
	if !ok || stanza.Text(request, "v") == "" {
		return nil, badRequest(errors.New("business_profile needs v and a profile"))
	}
	a := s.accountLocked(stanza.JID(subject, "jid"))
	if a == nil {
		return nil, errNoItem
	}
	found := node{Tag: "profile", Attrs: attrs{"jid": stanza.JID(subject, "jid")}}
	if a.profile.business != nil {
		found.Content = a.profile.business.nodes()
	}
	return []node{{Tag: "business_profile", Content: []node{found}}}, nil
}
