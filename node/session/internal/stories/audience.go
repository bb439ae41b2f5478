package stories

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/sendrules"
	"session-manager/node/session/internal/addr"
)

// recipient is one entry of a request's list of people.
type recipient struct {
	addresses []types.JID // all known addresses, the likeliest first
	number    types.JID   // the address to which the status is sent
	leftOut   account.LeftOutReason
}

// address returns the recipient's first address on a server, or the zero JID.
func (r *recipient) address(server string) types.JID {
	if i := slices.IndexFunc(r.addresses, func(jid types.JID) bool { return jid.Server == server }); i >= 0 {
		return r.addresses[i]
	}
	return types.EmptyJID
}

func (r *recipient) lid() types.JID   { return r.address(types.HiddenUserServer) }
func (r *recipient) phone() types.JID { return r.address(types.DefaultUserServer) }

// audience has one recipient for each entry of a request's list, in the same order.
type audience []recipient

// lids returns the different people who get the status.
func (a audience) lids() (lids []types.JID) {
	for _, r := range a {
		if r.leftOut == "" && !slices.Contains(lids, r.lid()) {
			lids = append(lids, r.lid())
		}
	}
	return lids
}

// numbers returns the addresses of the people who get the status. A person may occur more than once.
func (a audience) numbers() (numbers []types.JID) {
	for _, r := range a {
		if r.leftOut == "" {
			numbers = append(numbers, r.number)
		}
	}
	return numbers
}

// leaveOut gives a reason to each remaining recipient who matches.
func (a audience) leaveOut(reason account.LeftOutReason, matches func(*recipient) (bool, error)) error {
	for i := range a {
		if a[i].leftOut != "" {
			continue
		}
		if match, err := matches(&a[i]); err != nil {
			return err
		} else if match {
			a[i].leftOut = reason
		}
	}
	return nil
}

// summary counts the people who are left out, such as "2 not_saved, 1 hidden".
func (a audience) summary() string {
	counts := make(map[account.LeftOutReason]int)
	for _, r := range a {
		counts[r.leftOut]++
	}
	var parts []string
	for _, reason := range reasons {
		if counts[reason] > 0 {
			parts = append(parts, fmt.Sprint(counts[reason], " ", reason))
		}
	}
	return strings.Join(parts, ", ")
}

// identify returns the addresses of the named people, as far as the account knows them without asking WhatsApp.
func (s *Service) identify(ctx context.Context, to []string) (audience, error) {
	jids := make([]types.JID, len(to))
	for i, text := range to {
		jid, err := addr.ParseRecipient(text)
		if err != nil {
			return nil, err
		}
		if jid.Server == types.GroupServer {
			return nil, fmt.Errorf("%w: a status can't be posted to a group", account.ErrInvalidRecipient)
		}
		jids[i] = jid
	}
	addresses, err := s.cfg.Recipients.ManyAddresses(ctx, jids)
	if err != nil {
		return nil, err
	}

	people := make(audience, len(to))
	for i, text := range to {
		people[i].addresses = addresses[i]
		if slices.ContainsFunc(people[i].addresses, s.conn.IsOwn) {
			return nil, fmt.Errorf("%w: %q is the account's own number, which always gets its statuses", account.ErrInvalidRecipient, text)
		}
	}
	return people, nil
}

// chooseAudience decides which of the named people get a status. It fails if nobody does, or if they exceed the account's limit.
func (s *Service) chooseAudience(ctx context.Context, client *whatsmeow.Client, to []string) (audience, error) {
	people, err := s.identify(ctx, to)
	if err != nil {
		return nil, err
	}
	denied, err := s.denyList(ctx)
	if err != nil {
		return nil, err
	}
	if err := s.leaveOutUnsaved(ctx, client, people); err != nil {
		return nil, err
	}
	if err := s.lookUp(ctx, people); err != nil {
		return nil, err
	}
	err = people.leaveOut(account.LeftOutUnreachable, func(r *recipient) (_ bool, err error) {
		r.number, err = numberOf(ctx, client, r.lid())
		return r.number.IsEmpty(), err
	})
	if err != nil {
		return nil, err
	}
	if err := s.applyRules(ctx, people, denied); err != nil {
		return nil, err
	}
	lids := people.lids()
	if len(lids) == 0 {
		return nil, fmt.Errorf("%w: %s", account.ErrStoryNoRecipients, people.summary())
	}
	return people, s.checkLimit(ctx, lids)
}

// errOverridden explains ErrStoryPrivacy for an allow list.
var errOverridden = fmt.Errorf(`%w; change it from "Only share with" to "My contacts" or "My contacts except"`, account.ErrStoryPrivacy)

// denyList returns the people from whom the phone hides statuses. It returns ErrStoryPrivacy for an allow list, and for any kind of list
// that WhatsApp may add, because its effect is unknown.
func (s *Service) denyList(ctx context.Context) ([]types.JID, error) {
	var lists []types.StatusPrivacy
	err := s.conn.RunQuery(ctx, func(ctx context.Context, client *whatsmeow.Client) (err error) {
		lists, err = client.GetStatusPrivacy(ctx)
		return err
	})
	if err != nil {
		return nil, s.conn.QueryError(err)
	}
	switch lists[0].Type { // whatsmeow returns at least one list, the default first
	case types.StatusPrivacyTypeContacts:
		return nil, nil
	case types.StatusPrivacyTypeBlacklist:
		return lists[0].List, nil
	}
	return nil, errOverridden
}

// leaveOutUnsaved leaves out the people for whom the address book has no name under any of their addresses.
func (s *Service) leaveOutUnsaved(ctx context.Context, client *whatsmeow.Client, people audience) error {
	var jids []string
	for _, r := range people {
		jids = append(jids, addr.Strings(r.addresses)...)
	}
	saved, err := s.cfg.Store.SavedContacts(ctx, client.Store.GetJID().String(), jids)
	if err != nil {
		return err
	}

	return people.leaveOut(account.LeftOutNotSaved, func(r *recipient) (bool, error) {
		return !slices.ContainsFunc(r.addresses, func(jid types.JID) bool { return slices.Contains(saved, jid.String()) }), nil
	})
}

// lookUp asks WhatsApp for the missing LIDs of the remaining recipients, and leaves out those who have none.
func (s *Service) lookUp(ctx context.Context, people audience) error {
	var unknown []*recipient
	var numbers []string
	for i := range people {
		if r := &people[i]; r.leftOut == "" && r.lid().IsEmpty() {
			unknown, numbers = append(unknown, r), append(numbers, r.phone().String())
		}
	}
	if len(unknown) == 0 {
		return nil
	}
	found, err := s.cfg.Recipients.Check(ctx, numbers, "")
	if err != nil {
		return err
	}
	for i, contact := range found {
		switch {
		case contact.Err != nil:
			return contact.Err
		case contact.LID == "":
			unknown[i].leftOut = account.LeftOutNotOnWhatsApp
			continue
		}
		lid, err := types.ParseJID(contact.LID)
		if err != nil {
			return err
		}
		unknown[i].addresses = append([]types.JID{types.NewJID(contact.Phone, types.DefaultUserServer), lid}, unknown[i].addresses...)
	}
	return nil
}

// numberOf returns the phone number of a LID, or the zero JID if it is unknown. A status must name all devices in one way, or WhatsApp
// rejects it, and whatsmeow names the account's own by number.
func numberOf(ctx context.Context, client *whatsmeow.Client, lid types.JID) (types.JID, error) {
	return client.Store.LIDs.GetPNForLID(ctx, lid)
}

// applyRules leaves out the people who are on the deny list, have opted out, or are strangers while WhatsApp limits new chats.
func (s *Service) applyRules(ctx context.Context, people audience, denied []types.JID) error {
	pausedUntil, err := s.cfg.Limits.PausedUntil(ctx)
	if err != nil {
		return err
	}
	hidden := func(r *recipient) (bool, error) { return isDenied(r, denied), nil }
	if err := people.leaveOut(account.LeftOutHidden, hidden); err != nil {
		return err
	}
	err = people.leaveOut(account.LeftOutOptedOut, func(r *recipient) (bool, error) {
		err := s.cfg.Sender.Recipient(sendrules.Status, r.lid()).Check(ctx)
		if errors.Is(err, account.ErrOptedOut) {
			return true, nil
		}
		return false, err
	})
	if err != nil || pausedUntil.IsZero() {
		return err
	}
	return people.leaveOut(account.LeftOutRestricted, func(r *recipient) (bool, error) {
		const likeOutbox = true // WhatsApp's limits apply, not only the account's setting
		err := s.cfg.NewChats.Check(ctx, r.lid(), likeOutbox)
		if errors.As(err, new(*account.NewChatError)) {
			return true, nil
		}
		return false, err
	})
}

// isDenied reports whether a deny list names a person.
func isDenied(r *recipient, denied []types.JID) bool {
	return slices.ContainsFunc(denied, func(jid types.JID) bool {
		return jid.ToNonAD() == r.number || slices.Contains(r.addresses, jid.ToNonAD())
	})
}

// checkLimit returns an *account.StoryLimitError if these people, together with the others that statuses have recently reached, are too
// many.
func (s *Service) checkLimit(ctx context.Context, lids []types.JID) error {
	if len(lids) > account.MaxStoryAudience {
		return fmt.Errorf("%w: a status can have at most %d recipients", account.ErrInvalidMessage, account.MaxStoryAudience)
	}
	others, err := s.cfg.Store.ReachedContacts(ctx, time.Now().Add(-account.StoryWindow), addr.Strings(lids))
	if err != nil {
		return err
	}
	if excess := len(others) + len(lids) - account.MaxStoryAudience; excess > 0 {
		return &account.StoryLimitError{Until: others[excess-1].Add(account.StoryWindow)}
	}
	return nil
}
