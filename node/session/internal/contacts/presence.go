package contacts

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"go.mau.fi/whatsmeow"
	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/resolve"
)

// Presence announces an account's presence, and manages its subscriptions to the presence of others. It is safe for concurrent use.
type Presence struct {
	conn       *conn.Conn
	recipients *resolve.Recipients

	mu        sync.Mutex      // guards the fields below; acquired before conn's lock
	watchedOn context.Context // the connection on which the subscriptions were made
	watched   map[string]bool // the people subscribed to
}

// NewPresence returns the Presence of an account.
func NewPresence(c *conn.Conn, recipients *resolve.Recipients) *Presence {
	return &Presence{conn: c, recipients: recipients}
}

// shown is what WhatsApp shows others of the account.
type shown struct {
	name   string
	online bool
}

// Announce sends WhatsApp the account's name with a presence. Recipients see "-" for an account that has sent none. The presence is
// "unavailable" unless the settings want it online: that silences its phone's notifications.
//
// It runs after each login, and when the name or the settings have changed, maybe on several goroutines. WhatsApp keeps what it got
// last, so introduce goes on until it has sent what holds now. A new device has no name before its phone has shared the settings.
func (p *Presence) Announce(link context.Context, client *whatsmeow.Client) {
	for sent := (shown{}); ; {
		now := shown{online: p.conn.Settings().Online, name: p.conn.Current().Name}
		if now.name == "" || now == sent {
			return
		}
		state := types.PresenceUnavailable
		if now.online {
			state = types.PresenceAvailable
		}
		client.SetForceActiveDeliveryReceipts(now.online) // as SendPresence does
		if err := conn.SendPresence(link, client, waBinary.Attrs{"type": string(state), "name": now.name}); err != nil {
			return // the connection has ended, and the next one begins with this
		}
		if now.online {
			conn.SendUnifiedSession(client)
		}
		sent = now
	}
}

// watchPause is between two subscriptions, so that 500 of them do not look like an attack.
const watchPause = 20 * time.Millisecond

// Subscribe subscribes to the presence of the people whom the settings name, while the account is online, and ends other subscriptions.
// WhatsApp forgets them with the connection. It does not wait.
func (p *Presence) Subscribe(link context.Context, client *whatsmeow.Client) {
	person, begins := p.nextWatched(link)
	if person == "" {
		return
	}
	p.conn.Node.Work.Go(func() {
		for ; person != ""; person, begins = p.nextWatched(link) {
			jid, err := types.ParseJID(person)
			if err == nil {
				jid = p.recipients.PresenceAddress(link, client, jid)
			}
			switch {
			case err != nil: // a later release may know more addresses
			case begins:
				err = p.conn.SafeCall(func() error { return client.SubscribePresence(link, jid) })
			default:
				err = conn.SendPresence(link, client, waBinary.Attrs{"type": "unsubscribe", "to": jid})
			}
			if err != nil {
				p.conn.Log.Warn("the presence of a person is not followed", "err", err)
			}
			select {
			case <-link.Done():
				return
			case <-time.After(watchPause):
			}
		}
	})
}

// nextWatched returns a person whose subscription is to begin or to end on this connection, and notes that it does; "": there is none.
func (p *Presence) nextWatched(link context.Context) (person string, begins bool) {
	var wanted []string
	if set := p.conn.Settings(); set.Online {
		wanted = strings.Fields(set.Watched)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if now := p.conn.Current(); now.ConnCtx != link || now.Name == "" { // without a name it is not online either
		return "", false
	}
	if p.watchedOn != link {
		p.watchedOn, p.watched = link, nil
	}
	for _, person := range wanted {
		if !p.watched[person] {
			if p.watched == nil {
				p.watched = make(map[string]bool)
			}
			p.watched[person] = true
			return person, true
		}
	}
	for person := range maps.Keys(p.watched) {
		if !slices.Contains(wanted, person) {
			delete(p.watched, person)
			return person, false
		}
	}
	return "", false
}

// ApplySettings applies settings that were changed to the present connection.
func (p *Presence) ApplySettings() {
	now := p.conn.Current()
	client, link := now.Client, now.ConnCtx
	if client != nil && client.IsLoggedIn() { // else the login does it
		p.Announce(link, client)
		p.Subscribe(link, client)
	}
}
