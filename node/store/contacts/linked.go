package contacts

import (
	"context"

	"session-manager/node/ownership"
)

// OfLinkedNumber is a condition on a row e of events: it doesn't belong to a number that account $1 had before its current one. It holds
// for all events while the account is unlinked, and for those that are too old to name a number.
//
// The number is the device's JID without its server and its device. A text can't imitate the field, because its quotes are escaped.
const OfLinkedNumber = `(e.payload NOT LIKE '%"account_phone":"%' OR e.payload LIKE COALESCE((
	SELECT '%"account_phone":"' || rtrim(rtrim(replace(jid, '@s.whatsapp.net', ''), '0123456789'), ':') || '"%'
	FROM clientes WHERE cliente = $1::bigint), '%'))`

// LinkedNumber returns the digits of an account's number, or "" if it isn't linked.
func (d *Directory) LinkedNumber(ctx context.Context, c ownership.Cliente) (string, error) {
	device, err := d.DeviceJID(ctx, c)
	return userOf(device), d.db.WrapError(err)
}
