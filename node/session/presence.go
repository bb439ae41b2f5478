package session

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"go.mau.fi/whatsmeow"
	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
)

// shown is what WhatsApp shows others of the account.
type shown struct {
	name   string
	online bool
}

// introduce sends WhatsApp the account's name with a presence. Recipients see "-" for an account that has sent none. The presence is
// "unavailable" unless the settings want it online: that silences its phone's notifications.
//
// It runs after each login, and when the name or the settings have changed, maybe on several goroutines. WhatsApp keeps what it got
// last, so introduce goes on until it has sent what holds now. A new device has no name before its phone has shared the settings.
func (s *Session) introduce(link context.Context, client *whatsmeow.Client) {
	for sent := (shown{}); ; {
		now := shown{online: s.stores.Settings.Settings().Online}
		s.mu.Lock()
		now.name = s.name
		s.mu.Unlock()
		if now.name == "" || now == sent {
			return
		}
		state := types.PresenceUnavailable
		if now.online {
			state = types.PresenceAvailable
		}
		client.SetForceActiveDeliveryReceipts(now.online) // as SendPresence does
		if err := sendPresence(link, client, waBinary.Attrs{"type": string(state), "name": now.name}); err != nil {
			return // the connection has ended, and the next one begins with this
		}
		if now.online {
			//lint:ignore SA1019 SendPresence sends this stanza with every "available"
			client.DangerousInternals().SendUnifiedSession()
		}
		sent = now
	}
}

// sendPresence sends a presence without SendPresence, which reads the name from the device while another goroutine may be writing it.
func sendPresence(link context.Context, client *whatsmeow.Client, attrs waBinary.Attrs) error {
	//lint:ignore SA1019 see above
	return client.DangerousInternals().SendNode(link, waBinary.Node{Tag: "presence", Attrs: attrs})
}

// watchPause is between two subscriptions, so that 500 of them do not look like an attack.
const watchPause = 20 * time.Millisecond

// watch subscribes to the presence of the people whom the settings name, while the account is online, and ends other subscriptions.
// WhatsApp forgets them with the connection. It does not wait.
func (s *Session) watch(link context.Context, client *whatsmeow.Client) {
	person, begins := s.nextWatched(link)
	if person == "" {
		return
	}
	s.engine.work.Go(func() {
		for ; person != ""; person, begins = s.nextWatched(link) {
			jid, err := types.ParseJID(person)
			if err == nil {
				jid = s.knownAs(link, client, jid)
			}
			switch {
			case err != nil: // a later release may know more addresses
			case begins:
				err = s.onBehalf(func() error { return client.SubscribePresence(link, jid) })
			default:
				err = sendPresence(link, client, waBinary.Attrs{"type": "unsubscribe", "to": jid})
			}
			if err != nil {
				s.log.Warn("the presence of a person is not followed", "err", err)
			}
			select {
			case <-link.Done():
				return
			case <-time.After(watchPause):
			}
		}
	})
}

// knownAs returns the address of a person by which WhatsApp has presence: the national form of the number counts.
func (s *Session) knownAs(ctx context.Context, client *whatsmeow.Client, person types.JID) types.JID {
	if person.Server != types.DefaultUserServer {
		return person
	}
	if lid, err := client.Store.LIDs.GetLIDForPN(ctx, person); err != nil || !lid.IsEmpty() {
		return person
	}
	phone, err := s.storedForm(ctx, person.User)
	if err == nil && phone == "" {
		found, err := s.desk.Check(ctx, []string{person.User})
		if err == nil && found[0].Exists() {
			phone = found[0].Phone
		}
	}
	if phone == "" {
		return person
	}
	return types.NewJID(phone, types.DefaultUserServer)
}

// nextWatched returns a person whose subscription is to begin or to end on this connection, and notes that it does; "": there is none.
func (s *Session) nextWatched(link context.Context) (person string, begins bool) {
	var wanted []string
	if set := s.stores.Settings.Settings(); set.Online {
		wanted = strings.Fields(set.Watched)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.link != link || s.name == "" { // without a name it is not online either
		return "", false
	}
	for _, person := range wanted {
		if !s.watched[person] {
			if s.watched == nil {
				s.watched = make(map[string]bool)
			}
			s.watched[person] = true
			return person, true
		}
	}
	for person := range maps.Keys(s.watched) {
		if !slices.Contains(wanted, person) {
			delete(s.watched, person)
			return person, false
		}
	}
	return "", false
}

// heedPresence applies settings that were changed to the present connection.
func (s *Session) heedPresence() {
	s.mu.Lock()
	client, link := s.sender, s.link
	s.mu.Unlock()
	if client != nil && client.IsLoggedIn() { // else the login does it
		s.introduce(link, client)
		s.watch(link, client)
	}
}

// ParsePerson returns the JID of a person whose presence can be followed. It reads what ParseRecipient does, but no groups.
func ParsePerson(text string) (string, error) {
	jid, err := ParseRecipient(text)
	if err == nil && jid.Server == types.GroupServer {
		err = fmt.Errorf("%w: a group has no presence", account.ErrInvalidRecipient)
	}
	return jid.String(), err
}
