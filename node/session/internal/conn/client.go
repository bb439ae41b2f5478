package conn

import (
	"context"
	"errors"

	"go.mau.fi/whatsmeow"
	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/proto/waWa6"
	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"
	waLog "go.mau.fi/whatsmeow/util/log"
)

// Hooks are the functions through which a client reports to its session. They run on whatsmeow's goroutines.
type Hooks struct {
	// Event handles one of whatsmeow's events. If it returns false, whatsmeow doesn't acknowledge the stanza.
	Event func(client *whatsmeow.Client, event any) bool
	// Stanza sees each incoming stanza before whatsmeow handles it. It must not block.
	Stanza func(*waBinary.Node)
	// WaitForReceipts returns nil once the receipts that Event has handled are stored.
	WaitForReceipts func(ctx context.Context) error
	// GroupsOutdated is called when WhatsApp reports that the device has missed notifications about its groups. It must not block.
	GroupsOutdated func()
	// DeviceSaved is called with the account's name whenever whatsmeow saves the device.
	DeviceSaved func(client *whatsmeow.Client, name string)
	// AllowLink reports whether the phone with this number may link the device. Nothing of the phone has been stored yet.
	AllowLink func(number string) bool
	// AllowResend reports whether whatsmeow may send a message again in response to a retry receipt.
	AllowResend func(client *whatsmeow.Client, receipt *events.Receipt, id types.MessageID, m *waE2E.Message) bool
	// LoginPayload returns what the client sends in its handshake.
	LoginPayload func() *waWa6.ClientPayload
}

// NewClient returns a client for a device, and the CloseReason of its connections. The client never connects by itself, and doesn't
// become the current one before SetClient.
func (c *Conn) NewClient(device *wastore.Device, hooks Hooks) (*whatsmeow.Client, CloseReason) {
	var log waLog.Logger = keyQueryLog{clientLog{c.Log, &c.LogLimiter, "client", c.Node}, c}
	if device.ID == nil {
		log = newRefreshLog(log, device, c.Post)
	}
	closing := make(CloseReason, 1)
	acks := &receiptAcks{conn: c, waitForStored: hooks.WaitForReceipts}
	var client *whatsmeow.Client
	client = whatsmeow.NewClient(device, stanzaLog{log, c.inspectSent, func(n *waBinary.Node) {
		c.logShape("received a stanza", n)
		closing.Record(n)
		c.reportRestart(n)
		c.Offline.Received(n)
		c.rejectUnknown(client, n)
		c.inspectQueryResult(n)
		adaptStanza(n)
		c.skipStatusContent(n)
		acks.remember(n)
		hooks.Stanza(n)
		if isDirtyGroups(n) {
			hooks.GroupsOutdated()
		}
	}})
	ShrinkRecentMessages(client)
	wrapDevice(device, c, func(saved *wastore.Device) { hooks.DeviceSaved(client, saved.PushName) })
	client.SetWebsocketHTTPClient(c.HTTP)
	client.SetPreLoginHTTPClient(c.HTTP) // used until the device is paired
	client.SetMediaHTTPClient(c.blobClient())
	client.BackgroundEventCtx = c.ctx
	client.GetClientPayload = hooks.LoginPayload
	client.ManualHistorySyncDownload = true // history comes in chunks of any size: see package history
	client.EnableAutoReconnect = false
	client.DisableLoginAutoReconnect = true
	client.SynchronousAck = true
	client.EnableDecryptedEventBuffer = true
	client.UseRetryMessageStore = true
	client.SendReportingTokens = true
	client.PrePairCallback = func(jid types.JID, _, _ string) bool { return hooks.AllowLink(jid.User) }
	client.PreRetryCallback = func(receipt *events.Receipt, id types.MessageID, count int, m *waE2E.Message) bool {
		return hooks.AllowResend(client, receipt, id, m) && keepSecretInRetry(receipt, id, count, m)
	}
	client.SetMaxParallelRetryReceiptHandling(1)                          // concurrent ones would modify the same message
	client.RefreshCAT = func(context.Context) error { return errNoToken } // without this, codes 413 and 414 crash the process
	client.AddEventHandlerWithSuccessStatus(func(event any) bool {
		receipt, ok := event.(*events.Receipt)
		if !ok || len(receipt.MessageIDs) == 0 {
			return hooks.Event(client, event)
		}

		stanza := acks.take(receipt)
		for _, part := range c.splitReceipt(receipt, stanza) {
			c.correctReceipt(part)
			if !hooks.Event(client, part) {
				return false
			}
		}
		if stanza == nil || receipt.IsFromMe { // the handler stores the account's own receipts before it returns
			return true
		}
		acks.acknowledgeLater(client, stanza, len(receipt.MessageIDs))
		return false
	})
	return client, closing
}

// SetClient makes client the current one. name is the account's name as its device has it.
func (c *Conn) SetClient(client *whatsmeow.Client, name string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.current.Client, c.current.Name = client, name
}

// DropClient discards the current client.
func (c *Conn) DropClient() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.current.Client = nil
}

// CurrentClient returns the current client, or whatsmeow.ErrNotConnected if there is none.
func (c *Conn) CurrentClient() (*whatsmeow.Client, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.current.Client == nil {
		return nil, whatsmeow.ErrNotConnected
	}
	return c.current.Client, nil
}

// ContextOf returns the context of the latest connection. ok is false if another client has replaced this one.
func (c *Conn) ContextOf(client *whatsmeow.Client) (connCtx context.Context, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.current.ConnCtx, c.current.Client == nil || c.current.Client == client
}

// SetName records the account's name, unless another client has replaced this one. It returns the context of the latest connection, and
// whether the name has changed.
func (c *Conn) SetName(client *whatsmeow.Client, name string) (connCtx context.Context, changed bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	changed = c.current.Client == client && c.current.Name != name
	if changed {
		c.current.Name = name
	}
	return c.current.ConnCtx, changed
}

// SetOwn records the addresses of the device that has logged in.
func (c *Conn) SetOwn(phone, lid types.JID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.current.Own = []types.JID{phone, lid}
}

// errNoToken is returned when whatsmeow asks for a new token, which only other kinds of clients have.
var errNoToken = errors.New("this client has no token")

// HasSocket reports whether a client has a socket, open or closed. whatsmeow reveals that only in the error of a send,
// so HasSocket attempts one with a canceled context, which transmits nothing.
func HasSocket(client *whatsmeow.Client) bool {
	canceled, cancel := context.WithCancel(context.Background())
	cancel()
	return !errors.Is(client.SetPassive(canceled, false), whatsmeow.ErrNotConnected)
}

// IsOwn reports whether an address is one of the account's.
func (c *Conn) IsOwn(jid types.JID) bool {
	client, err := c.CurrentClient()
	return err == nil && jid.User != "" && (jid.User == client.Store.GetJID().User || jid.User == client.Store.GetLID().User)
}
