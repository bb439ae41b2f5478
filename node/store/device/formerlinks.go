package device

import (
	"context"
	"crypto/sha256"
	"database/sql"
	"encoding/json"
	"errors"
	"time"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/contacts"
	"session-manager/node/store/database"
	"session-manager/node/store/settings"
)

// endedLink has what a number's next gap is computed from. Unlinking.At is zero if the number has never received messages here.
type endedLink struct {
	Gap       account.Gap       `json:"gap"` // the one before the link
	Unlinking account.Unlinking `json:"unlinking"`

	device string
}

// lastLink returns the link of an account's last device, given what the session knows about its end.
func lastLink(ctx context.Context, db *database.Client, c ownership.Cliente, u account.Unlinking) (last endedLink, err error) {
	if last.Gap, err = readGap(ctx, db, c); err != nil {
		return last, err
	}

	var isOfFormerNumber bool
	var loggedOut int64
	err = db.QueryRow(ctx, `SELECT last_device, EXISTS (SELECT 1 FROM former_links WHERE cliente = $1 AND unlinked_at = $2),
			(SELECT COALESCE(MIN(happened_at), 0) FROM events
				WHERE cliente = $1 AND event = 'session.status' AND happened_at >= $2 AND payload LIKE '%"state":"DISCONNECTED_LOGOUT"%')
		FROM clientes WHERE cliente = $1`, int64(c), database.Micros(u.At)).Scan(&last.device, &isOfFormerNumber, &loggedOut)
	if err != nil {
		return last, err
	}
	if isOfFormerNumber { // the last device never logged in
		last.Unlinking.At = last.Gap.To
		return last, nil
	}

	last.Unlinking = u
	last.Unlinking.LoggedOutAt = database.FromMicros(loggedOut)
	last.Unlinking.ReceivedUntil, err = receivedUntil(ctx, db, c, u.LinkedAt)
	return last, err
}

// swapLink stores the account's last link under its number, and then removes and returns the link of a new device's number. Usually
// they are the same.
func (h *History) swapLink(ctx context.Context, last endedLink, device types.JID, keptSince time.Time) (own endedLink, err error) {
	guard := h.container.guard
	c := guard.Hold.Cliente()
	hash := func(address string) []byte { // release 1.1 couldn't erase an address from this table
		sum := sha256.Sum256([]byte(c.String() + " " + address))
		return sum[:]
	}
	link, err := json.Marshal(last)
	if err != nil {
		return own, err
	}

	err = guard.Transact(ctx, func(ctx context.Context) error {
		if err := settings.Lock(ctx, guard.DB, c); err != nil {
			return err
		}
		_, err := guard.DB.Exec(ctx, `INSERT INTO former_links (cliente, number_hash, device_hash, unlinked_at, link)
			VALUES ($1, $2, $3, $4, $5) ON CONFLICT (cliente, number_hash)
			DO UPDATE SET device_hash = excluded.device_hash, unlinked_at = excluded.unlinked_at, link = excluded.link`,
			int64(c), hash(contacts.PhoneOf(last.device)), hash(last.device), database.Micros(last.Unlinking.At), string(link))
		if err != nil {
			return err
		}
		_, err = guard.DB.Exec(ctx, "UPDATE former_links SET device_hash = $3 WHERE cliente = $1 AND device_hash = $2",
			int64(c), hash(last.device), hash(device.String()))
		if err != nil {
			return err
		}

		var stored []byte
		var knowsAllLinks bool
		err = guard.DB.QueryRow(ctx, "DELETE FROM former_links WHERE cliente = $1 AND number_hash = $2 RETURNING link, device_hash = $3",
			int64(c), hash(contacts.PhoneOf(device.String())), hash(device.String())).Scan(&stored, &knowsAllLinks)
		if errors.Is(err, sql.ErrNoRows) {
			return nil
		} else if err != nil {
			return err
		}

		err = json.Unmarshal(stored, &own)
		if !knowsAllLinks && keptSince.After(own.Unlinking.At) { // the number may have been back, and its messages may have expired
			own = endedLink{}
		}
		return err
	})
	return own, err
}
