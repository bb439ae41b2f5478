package conn

import (
	"context"

	"go.mau.fi/whatsmeow"
	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/media/transfer"
)

// IQ is a query to WhatsApp.
type IQ = whatsmeow.DangerousInfoQuery

// SendIQ sends a query as it is, and returns the response. Most callers want Conn.Query or Conn.Mutate instead.
func SendIQ(ctx context.Context, client *whatsmeow.Client, query IQ) (*waBinary.Node, error) {
	//lint:ignore SA1019 whatsmeow's own calls may repeat a change after the connection broke, and misread some responses
	return client.DangerousInternals().SendIQ(ctx, query)
}

// NewRequestID returns an ID for use inside a query.
func NewRequestID(client *whatsmeow.Client) string {
	//lint:ignore SA1019 the ID must have the form of whatsmeow's own
	return client.DangerousInternals().GenerateRequestID()
}

// ExpectDisconnect keeps whatsmeow from emitting Disconnected when the socket closes. That event could arrive during the next
// connection, and sends would wait for the one after it.
func ExpectDisconnect(client *whatsmeow.Client) {
	//lint:ignore SA1019 there is no other way to suppress the event
	client.DangerousInternals().ExpectDisconnect()
}

// SendUnifiedSession sends the stanza that whatsmeow's SendPresence sends with every "available".
func SendUnifiedSession(client *whatsmeow.Client) {
	//lint:ignore SA1019 see SendPresence
	client.DangerousInternals().SendUnifiedSession()
}

// sendAck acknowledges a stanza. A code other than 0 rejects it.
func sendAck(connCtx context.Context, client *whatsmeow.Client, stanza *waBinary.Node, code int) {
	//lint:ignore SA1019 whatsmeow acknowledges a stanza only when its handler returns
	client.DangerousInternals().SendAck(connCtx, stanza, code)
}

// MediaHosts returns the media hosts that the account may use, and the token for uploads. If renew is set, it bypasses whatsmeow's cache.
func MediaHosts(ctx context.Context, client *whatsmeow.Client, renew bool) (transfer.Connection, error) {
	//lint:ignore SA1019 whatsmeow names the hosts in no other way, and its own uploads try one host, once
	media, err := client.DangerousInternals().RefreshMediaConn(ctx, renew)
	if err != nil {
		return transfer.Connection{}, err
	}
	result := transfer.Connection{Auth: media.Auth}
	for _, host := range media.Hosts {
		result.Hosts = append(result.Hosts, host.Hostname)
	}
	return result, nil
}

// CachedMembers returns the members of a group if whatsmeow has cached them. The caller must not change the result. Like whatsmeow's
// own sends, it reads the list without whatsmeow's lock, so it can overlap with a change of members.
func CachedMembers(client *whatsmeow.Client, chat types.JID) []types.JID {
	if chat.Server != types.GroupServer {
		return nil
	}
	//lint:ignore SA1019 with a canceled context it returns only what is cached
	group, err := client.DangerousInternals().GetCachedGroupData(canceledContext(), chat)
	if err != nil {
		return nil
	}
	return group.Members
}

// GroupUsesPhoneNumbers reports whether whatsmeow has cached the group as one that addresses its members by phone number.
func GroupUsesPhoneNumbers(client *whatsmeow.Client, chat types.JID) bool {
	if chat.Server != types.GroupServer {
		return false
	}
	//lint:ignore SA1019 with a canceled context it returns only what is cached
	group, err := client.DangerousInternals().GetCachedGroupData(canceledContext(), chat)
	return err == nil && group.AddressingMode != types.AddressingModeLID
}

func canceledContext() context.Context {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	return ctx
}

// HasRoster reports whether whatsmeow has cached the members of a group. whatsmeow drops them when a send shows that
// they are outdated.
func HasRoster(client *whatsmeow.Client, group types.JID) bool {
	//lint:ignore SA1019 with a canceled context it returns only what is cached
	_, err := client.DangerousInternals().GetCachedGroupData(canceledContext(), group)
	return err == nil
}

// SendPresence sends a presence stanza. It replaces whatsmeow's SendPresence, which reads the name from the device
// while another goroutine may be writing it.
func SendPresence(connCtx context.Context, client *whatsmeow.Client, attrs waBinary.Attrs) error {
	//lint:ignore SA1019 see above
	return client.DangerousInternals().SendNode(connCtx, waBinary.Node{Tag: "presence", Attrs: attrs})
}

// PrivacyToken returns the privacy token that a person has given the account, or nil. Without the token, WhatsApp may
// ignore a query about that person. It always ignores a query about the account itself that includes one.
func (c *Conn) PrivacyToken(ctx context.Context, jid types.JID) ([]byte, error) {
	client, err := c.CurrentClient()
	if err != nil || c.IsOwn(jid) || jid.Server == types.GroupServer {
		return nil, err
	}
	//lint:ignore SA1019 there is no other way to the token
	return client.DangerousInternals().EnsureTCToken(ctx, jid)
}
