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
	onlineOn     context.Context // the connection on which GoOnline is in effect, if any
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
// presence is "unavailable" unless the settings or GoOnline ask for online, because being online silences the phone's
// notifications.
//
// Announce runs after each login and when the name or the settings change, possibly concurrently. WhatsApp keeps the
// last value that it receives, so Announce repeats until it has sent the current state. A new device has no name until
// its phone has shared the settings.
func (p *Presence) Announce(connCtx context.Context, client *whatsmeow.Client) (isOnline bool) {
	for sent := (presenceState{}); ; {
		current := presenceState{online: p.wantsOnline(connCtx), name: p.conn.Current().Name}
		if current.name == "" || current == sent {
			return sent.online
		}
		state := types.PresenceUnavailable
		if current.online {
			state = types.PresenceAvailable
		}
		client.SetForceActiveDeliveryReceipts(p.conn.Settings().Online) // as SendPresence does; GoOnline doesn't change receipts
		if err := conn.SendPresence(connCtx, client, waBinary.Attrs{"type": string(state), "name": current.name}); err != nil {
			return false // the connection has ended; the next login announces again
		}
		if current.online {
			conn.SendUnifiedSession(client)
		}
		sent = current
	}
}

func (p *Presence) wantsOnline(connCtx context.Context) bool {
	settings := p.conn.Settings()
	p.mu.Lock()
	defer p.mu.Unlock()
	return settings.Online || p.onlineOn == connCtx && !settings.NoKeepActive
}

// GoOnline shows the account as online until Restore, a change of the settings or the end of the connection. It returns false if the
// settings forbid that, or if nothing could be sent.
func (p *Presence) GoOnline(connCtx context.Context, client *whatsmeow.Client) bool {
	if settings := p.conn.Settings(); settings.NoKeepActive {
		return settings.Online
	}

	p.mu.Lock()
	p.onlineOn = connCtx
	p.mu.Unlock()

	if p.Announce(connCtx, client) {
		return true
	}
	p.endOnline(connCtx)
	return false
}

// Restore returns to the configured presence after GoOnline.
func (p *Presence) Restore(connCtx context.Context, client *whatsmeow.Client) {
	if p.endOnline(connCtx) && connCtx.Err() == nil {
		p.Announce(connCtx, client)
	}
}

// endOnline ends the effect of GoOnline on a connection, and reports whether there was one.
func (p *Presence) endOnline(connCtx context.Context) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.onlineOn != connCtx {
		return false
	}
	p.onlineOn = nil
	return true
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
	p.endOnline(connCtx)                      // the caller may have asked to be offline
	if client != nil && client.IsLoggedIn() { // otherwise the next login applies them
		p.Announce(connCtx, client)
		p.Subscribe(connCtx, client)
	}
}
