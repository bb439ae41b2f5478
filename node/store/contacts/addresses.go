package contacts

import (
	"context"
	"slices"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/address"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
)

// KnownPairs returns the pairs of phone number and LID that the account knows for these JIDs. It makes no query if none names a person.
func (d *Directory) KnownPairs(ctx context.Context, c ownership.Cliente, jids []string) (address.Pairs, error) {
	if !slices.ContainsFunc(jids, address.IsPhone) && !slices.ContainsFunc(jids, address.IsLID) {
		return nil, nil
	}

	device, err := d.DeviceJID(ctx, c)
	if err != nil {
		return nil, d.db.WrapError(err)
	}
	return d.pairsOf(ctx, c, device, jids)
}

func (d *Directory) pairsOf(ctx context.Context, c ownership.Cliente, device string, jids address.Chat) (address.Pairs, error) {
	rows, err := d.queryPairs(ctx, knownPairsSQL, int64(c), device, jids.Phones(), jids.LIDs())

	pairs := make(address.Pairs, 2*len(rows))
	for _, row := range rows {
		lid := address.LID(row[0])
		phone := address.Phone(row[1])
		pairs[lid] = phone
		pairs[phone] = lid
	}
	return pairs, err
}

// Addresses returns a chat's JIDs without their device part, followed by the counterparts that the account knows.
func (d *Directory) Addresses(ctx context.Context, c ownership.Cliente, chat address.Chat) (address.Chat, error) {
	p, err := d.Identify(ctx, c, chat)
	return p.Chat, err
}

// PlainJID returns a JID without its device part, the form used in the table files.
func PlainJID(text string) string {
	lid, pn, other := SplitAddresses(text, "")
	switch {
	case lid != nil:
		return lid.(string) + address.LIDSuffix
	case pn != nil:
		return pn.(string) + address.PhoneSuffix
	}
	return other.(string)
}

// SplitAddresses returns the LID, phone number or other address of a sender, each nil if unknown. All devices of a user
// count as one sender.
func SplitAddresses(sender, alt string) (lid, pn, other any) {
	for _, text := range []string{sender, alt} {
		jid, err := types.ParseJID(text)
		switch {
		case err != nil || text == "":
		case jid.Server == types.HiddenUserServer || jid.Server == types.HostedLIDServer:
			lid = database.SafeKey(jid.User)
		case jid.Server == types.DefaultUserServer || jid.Server == types.HostedServer || jid.Server == types.LegacyUserServer:
			pn = database.SafeKey(jid.User)
		}
	}
	if lid == nil && pn == nil {
		other = database.SafeKey(sender)
		if jid, err := types.ParseJID(sender); err == nil {
			other = database.SafeKey(jid.User + "@" + jid.Server)
		}
	}
	return lid, pn, other
}

// PhoneOf returns the phone number of a device in the API's format, or "" if there is none.
func PhoneOf(jid string) string {
	if device, err := types.ParseJID(jid); err == nil && device.User != "" {
		return "+" + device.User
	}
	return ""
}
