package contacts

import (
	"context"
	"slices"

	"go.mau.fi/util/dbutil"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/ownership"
	"session-manager/node/store/database"
)

// BothAddresses returns the given JIDs without their device part, followed by the LID and phone number of each person
// whose pair the account knows.
func (d *Directory) BothAddresses(ctx context.Context, c ownership.Cliente, jids []string) ([]string, error) {
	var all, lids, pns []string
	for _, jid := range jids {
		lid, pn, _ := SplitAddresses(jid, "")
		if lid != nil {
			lids = append(lids, lid.(string))
		}
		if pn != nil {
			pns = append(pns, pn.(string))
		}
		all = append(all, PlainJID(jid))
	}
	if len(lids)+len(pns) == 0 {
		return all, nil
	}
	device, err := d.DeviceJID(ctx, c)
	if err != nil {
		return nil, err
	}
	rows, err := d.db.Query(database.Typed(ctx), knownPairsSQL, int64(c), device, pns, lids)
	more, err := dbutil.ConvertRowFn[[]string](func(row dbutil.Scannable) ([]string, error) {
		var lid, pn string
		err := row.Scan(&lid, &pn)
		return []string{lid + "@" + types.HiddenUserServer, pn + "@" + types.DefaultUserServer}, err
	}).NewRowIter(rows, err).AsList()
	return slices.Concat(all, slices.Concat(more...)), err
}

// PlainJID returns a JID without its device part, the form used in the table files.
func PlainJID(text string) string {
	lid, pn, other := SplitAddresses(text, "")
	switch {
	case lid != nil:
		return lid.(string) + "@" + types.HiddenUserServer
	case pn != nil:
		return pn.(string) + "@" + types.DefaultUserServer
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
