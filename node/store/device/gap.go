package device

import (
	"context"
	"database/sql"
	"errors"
	"time"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
	"session-manager/node/store/fence"
	"session-manager/node/store/settings"
)

// ReadGap returns the last gap of any account.
func ReadGap(ctx context.Context, db *database.Client, c ownership.Cliente) (account.Gap, error) {
	g, err := readGap(ctx, db, c)
	return g, db.WrapError(err)
}

func readGap(ctx context.Context, db *database.Client, c ownership.Cliente) (g account.Gap, err error) {
	var from, to, optOutsSince, since, until, resumes, firstTo int64
	err = db.QueryRow(ctx, `SELECT state, messages, has_loss, unlinked_at, linked_at, opt_outs_since, messages_since, messages_until,
			messages_resume, first_linked_at, EXISTS (SELECT 1 FROM expired WHERE cliente = $1 AND sequence > 0)
		FROM gaps WHERE cliente = $1 AND device = (SELECT last_device FROM clientes WHERE cliente = $1)`,
		int64(c)).Scan(&g.State, &g.Messages, &g.HasLoss, &from, &to, &optOutsSince, &since, &until, &resumes, &firstTo, &g.HasExpiredEvents)
	if errors.Is(err, sql.ErrNoRows) {
		return g, nil
	}

	g.From = database.FromMicros(from)
	g.To = database.FromMicros(to)
	g.OptOutsSince = database.FromMicros(optOutsSince)
	g.Since = database.FromMicros(since)
	g.Until = database.FromMicros(until)
	g.FirstTo = database.FromMicros(firstTo)
	if until != 0 && resumes > until {
		g.Resumes = database.FromMicros(resumes)
	}
	return g, err
}

// Gap is like ReadGap, for the account's owner.
func (h *History) Gap(ctx context.Context) (account.Gap, error) {
	guard := h.container.guard
	return fence.Read(ctx, guard, func(ctx context.Context) (account.Gap, error) { return readGap(ctx, guard.DB, guard.Hold.Cliente()) })
}

// PutGap stores the gap that the account's current device has ended.
func (h *History) PutGap(ctx context.Context, g account.Gap) error {
	guard := h.container.guard
	return guard.Transact(ctx, func(ctx context.Context) error {
		if err := settings.Lock(ctx, guard.DB, guard.Hold.Cliente()); err != nil {
			return err
		}

		_, err := guard.DB.Exec(ctx, `INSERT INTO gaps
			(cliente, device, state, messages, has_loss, unlinked_at, linked_at, opt_outs_since, messages_since, messages_until,
				messages_resume, first_linked_at)
			VALUES ($1, COALESCE((SELECT jid FROM clientes WHERE cliente = $1), ''), $2, $3, $4, $5, $6, $7, $8, $9, $10, $11)
			ON CONFLICT (cliente) DO UPDATE SET device = excluded.device, state = excluded.state, messages = excluded.messages,
				has_loss = excluded.has_loss, unlinked_at = excluded.unlinked_at, linked_at = excluded.linked_at,
				opt_outs_since = excluded.opt_outs_since, messages_since = excluded.messages_since, messages_until = excluded.messages_until,
				messages_resume = excluded.messages_resume, first_linked_at = excluded.first_linked_at`,
			int64(guard.Hold.Cliente()), string(g.State), g.Messages, g.HasLoss, database.Micros(g.From), database.Micros(g.To),
			database.Micros(g.OptOutsSince), database.Micros(g.Since), database.Micros(g.Until),
			database.Micros(g.Resumes), database.Micros(g.FirstTo))
		return err
	})
}

// SetUnlinking says how the last link ended, so that the next one can store its gap in the same commit as its device.
func (h *History) SetUnlinking(u account.Unlinking) { h.unlinking.Store(&u) }

// nextGap returns the gap that a new device ends, which is zero for a number that the account has never had. Call it before FinishLink,
// which deletes the previous number's gap.
func (h *History) nextGap(ctx context.Context, device types.JID) (account.Gap, error) {
	u := h.unlinking.Load()
	if u == nil || u.At.IsZero() {
		return account.Gap{}, nil
	}

	db := h.container.guard.DB
	c := h.container.guard.Hold.Cliente()
	kept, err := keptSince(ctx, db, c)
	if err != nil {
		return account.Gap{}, err
	}
	last, err := lastLink(ctx, db, c, *u)
	if err != nil {
		return account.Gap{}, err
	}

	own, err := h.swapLink(ctx, last, device, kept)
	if err != nil || own.Unlinking.At.IsZero() {
		return account.Gap{}, err
	}
	return own.Gap.Next(own.Unlinking, kept, time.Now(), h.container.parts.Settings.Settings()), nil
}

// keptSince returns the time from which no event has expired, rounded up to WhatsApp's whole seconds. It is zero if none ever has.
func keptSince(ctx context.Context, db *database.Client, c ownership.Cliente) (time.Time, error) {
	var first int64
	err := db.QueryRow(ctx, `SELECT COALESCE((
			SELECT created_at FROM events e WHERE e.cliente = $1 AND e.sequence > x.sequence ORDER BY e.sequence LIMIT 1
		), $2) FROM expired x WHERE cliente = $1 AND sequence > 0`, int64(c), database.Micros(time.Now())).Scan(&first)
	if errors.Is(err, sql.ErrNoRows) {
		return time.Time{}, nil
	}
	return database.FromMicros(first).Truncate(time.Second).Add(time.Second), err
}

// maxReordering is how much older a message may be than one that WhatsApp has delivered before it.
const maxReordering = time.Minute

// receivedUntil returns the time from which a message that the event log lacks counts as missed, or zero if the log doesn't tell. That is
// shortly before the last incoming message. It follows the log's first sign of a link, because an earlier message may have expired, and
// also linkedAt, because an earlier one belongs to the previous gap.
func receivedUntil(ctx context.Context, db *database.Client, c ownership.Cliente, linkedAt time.Time) (time.Time, error) {
	var firstEvent, lastMessage int64
	err := db.QueryRow(ctx, `SELECT COALESCE(MIN(created_at), 0), COALESCE(MAX(CASE WHEN event = 'message' THEN happened_at END), 0) FROM (
			SELECT event, created_at, happened_at FROM events
			WHERE cliente = $1 AND (event <> 'session.status' OR payload LIKE '%"state":"READY"%') ORDER BY sequence DESC LIMIT 1000
		) AS latest`, int64(c)).Scan(&firstEvent, &lastMessage)
	if err != nil || firstEvent == 0 {
		return time.Time{}, err
	}

	// WhatsApp's times are whole seconds, so a message from the same second may be earlier too.
	earliest := max(firstEvent, database.Micros(linkedAt)) + time.Second.Microseconds()
	return database.FromMicros(max(earliest, lastMessage-maxReordering.Microseconds())), nil
}
