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

	mu           sync.Mutex      // guards the fields below; acquired before conn's lock
	subscribedOn context.Context // the connection on which the subscriptions were made
	subscribed   map[string]bool // the JIDs with a subscription
}

// NewPresence returns the Presence of an account.
func NewPresence(c *conn.Conn, recipients *resolve.Recipients) *Presence {
	return &Presence{conn: c, recipients: recipients}
}

// presenceState is what WhatsApp shows others about the account.
type presenceState struct {
	name   string
	online bool
}

// Announce sends the account's name and presence. Recipients see "-" for an account that has never sent them. The
// presence is "unavailable" unless the settings ask for online, because being online silences the phone's
// notifications.
//
// Announce runs after each login and when the name or the settings change, possibly concurrently. WhatsApp keeps the
// last value that it receives, so Announce repeats until it has sent the current state. A new device has no name until
// its phone has shared the settings.
func (p *Presence) Announce(connCtx context.Context, client *whatsmeow.Client) {
	for sent := (presenceState{}); ; {
		current := presenceState{online: p.conn.Settings().Online, name: p.conn.Current().Name}
		if current.name == "" || current == sent {
			return
		}
		state := types.PresenceUnavailable
		if current.online {
			state = types.PresenceAvailable
		}
		client.SetForceActiveDeliveryReceipts(current.online) // as SendPresence does
		if err := conn.SendPresence(connCtx, client, waBinary.Attrs{"type": string(state), "name": current.name}); err != nil {
			return // the connection has ended; the next login announces again
		}
		if current.online {
			conn.SendUnifiedSession(client)
		}
		sent = current
	}
}

// subscribeInterval spaces out subscriptions, so that 500 of them don't look like abuse.
const subscribeInterval = 20 * time.Millisecond

// Subscribe subscribes to the presence of the people listed in the settings while the account is online, and cancels
// all other subscriptions. Subscriptions end with the connection. Subscribe doesn't block.
func (p *Presence) Subscribe(connCtx context.Context, client *whatsmeow.Client) {
	person, subscribe := p.nextChange(connCtx)
	if person == "" {
		return
	}
	p.conn.Node.Work.Go(func() {
		for ; person != ""; person, subscribe = p.nextChange(connCtx) {
			jid, err := types.ParseJID(person)
			if err == nil {
				jid = p.recipients.PresenceAddress(connCtx, client, jid)
			}
			switch {
			case err != nil: // a later release may have stored another kind of address
			case subscribe:
				err = p.conn.SafeCall(func() error { return client.SubscribePresence(connCtx, jid) })
			default:
				err = conn.SendPresence(connCtx, client, waBinary.Attrs{"type": "unsubscribe", "to": jid})
			}
			if err != nil {
				p.conn.Log.Warn("updating a presence subscription failed", "err", err)
			}
			select {
			case <-connCtx.Done():
				return
			case <-time.After(subscribeInterval):
			}
		}
	})
}

// nextChange returns the next person to subscribe to or unsubscribe from on this connection, and records the change as
// made. person is empty if nothing is left to do.
func (p *Presence) nextChange(connCtx context.Context) (person string, subscribe bool) {
	var wanted []string
	if settings := p.conn.Settings(); settings.Online {
		wanted = strings.Fields(settings.Watched)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if current := p.conn.Current(); current.ConnCtx != connCtx || current.Name == "" { // an account without a name isn't online
		return "", false
	}
	if p.subscribedOn != connCtx {
		p.subscribedOn, p.subscribed = connCtx, nil
	}
	for _, person := range wanted {
		if !p.subscribed[person] {
			if p.subscribed == nil {
				p.subscribed = make(map[string]bool)
			}
			p.subscribed[person] = true
			return person, true
		}
	}
	for person := range maps.Keys(p.subscribed) {
		if !slices.Contains(wanted, person) {
			delete(p.subscribed, person)
			return person, false
		}
	}
	return "", false
}

// ApplySettings applies changed settings to the current connection.
func (p *Presence) ApplySettings() {
	current := p.conn.Current()
	client, connCtx := current.Client, current.ConnCtx
	if client != nil && client.IsLoggedIn() { // otherwise the next login applies them
		p.Announce(connCtx, client)
		p.Subscribe(connCtx, client)
	}
}
