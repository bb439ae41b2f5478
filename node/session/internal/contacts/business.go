package contacts

import (
	"context"
	"slices"
	"strconv"
	"time"

	waBinary "go.mau.fi/whatsmeow/binary"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/session/internal/conn"
)

// ReadBusinessProfile reads a person's business profile. It sends the query itself, because whatsmeow's GetBusinessProfile drops the
// description and the websites. It returns ErrNoBusinessProfile or the errors of ReadAbout.
func (s *Service) ReadBusinessProfile(ctx context.Context, c *account.ReadBusinessProfile) error {
	p, err := s.resolvePerson(ctx, c.Of)
	if err != nil {
		return err
	}
	resp, err := s.conn.Query(ctx, conn.IQ{Namespace: "w:biz", Type: "get", Content: []waBinary.Node{{
		Tag: "business_profile", Attrs: waBinary.Attrs{"v": "244"}, // the version that whatsmeow and Baileys request
		Content: []waBinary.Node{{Tag: "profile", Attrs: waBinary.Attrs{"jid": p.jid()}}},
	}}})
	if conn.QueryErrorCode(err) == 404 {
		return account.ErrNoBusinessProfile
	} else if err != nil {
		return s.conn.QueryError(err)
	}
	profile, ok := resp.GetOptionalChildByTag("business_profile", "profile")
	if !ok || len(profile.GetChildren()) == 0 {
		return account.ErrNoBusinessProfile
	}
	c.Profile, c.Person = parseBusinessProfile(&profile), address.Person{Phone: p.pn.User}
	if !p.lid.IsEmpty() {
		c.Person.LID = p.lid.ToNonAD().String()
	}
	return nil
}

func parseBusinessProfile(profile *waBinary.Node) (b account.BusinessProfile) {
	for _, field := range profile.GetChildren() {
		switch field.Tag {
		case "description":
			b.Description = textOf(field)
		case "address":
			b.Address = textOf(field)
		case "email":
			b.Email = textOf(field)
		case "website":
			b.Websites = append(b.Websites, textOf(field))
		case "categories":
			for _, category := range field.GetChildrenByTag("category") {
				id := category.AttrGetter().OptionalString("id")
				b.Categories = append(b.Categories, account.BusinessCategory{ID: id, Name: textOf(category)})
			}
		case "business_hours":
			b.Timezone = field.AttrGetter().OptionalString("timezone")
			for _, period := range field.GetChildrenByTag("business_hours_config") {
				attr := period.AttrGetter().OptionalString
				b.Hours = append(b.Hours, account.BusinessHours{
					Day: attr("day_of_week"), Mode: attr("mode"), Opens: parseMinutes(attr("open_time")), Closes: parseMinutes(attr("close_time")),
				})
			}
		}
	}
	b.Websites = slices.DeleteFunc(b.Websites, func(url string) bool { return url == "" })
	return b
}

func textOf(n waBinary.Node) string {
	text, _ := n.Content.([]byte)
	return string(text)
}

// parseMinutes parses a number of minutes after midnight. It returns nil if there is none, or if it isn't within a day.
func parseMinutes(text string) *time.Duration {
	minutes, err := strconv.Atoi(text)
	if err != nil || minutes < 0 || minutes > 24*60 {
		return nil
	}
	return new(time.Duration(minutes) * time.Minute)
}
