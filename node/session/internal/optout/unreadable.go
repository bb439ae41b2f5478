package optout

import (
	"context"
	"slices"
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/message"
	"session-manager/node/sendrules"
)

// ReasonNotDecrypted is the reason in a message.undecryptable whose sender was asked for a copy. The other reason is routine for the first
// message after a tap on an ad, so it stops no item.
const ReasonNotDecrypted = "the message cannot be decrypted"

const (
	// copyWait is how long after the arrival of an unreadable message the outbox waits for its copy.
	copyWait = time.Hour
	// copyTime is how long a phone that is online may take to send its copies.
	copyTime = time.Minute
	// afterRestore is how long unreadable messages count, so that a lost one doesn't stop a person's reminders forever.
	afterRestore = 7 * 24 * time.Hour
)

// CheckUnreadable returns sendrules.ErrAwaitingCopy or sendrules.ErrNoCopy if the person with these addresses may have written a keyword
// that a recent restore has made unreadable, as it does everything that was written during the outage. Call it before Check, because
// a copy's keyword is applied before the copy is stored.
func (l *List) CheckUnreadable(ctx context.Context, jids address.Chat) error {
	now := time.Now()
	if now.Sub(l.restoredAt) > afterRestore {
		return nil
	}

	recent, err := l.store.RecentIncoming(ctx, jids, now.Add(-afterRestore))
	if err != nil {
		return err
	}
	return checkUnreadable(recent, now)
}

// checkUnreadable judges a person's messages, in any order. An unreadable one stops counting once the person has continued the
// conversation, and their phone still hasn't repeated it.
func checkUnreadable(recent []account.LiveMessage, now time.Time) error {
	var unreadable, continued time.Time
	for _, m := range recent {
		switch reason := message.Parse(account.Event{Payload: m.Payload}).Reason; {
		case reason == ReasonNotDecrypted && m.StoredAt.After(unreadable):
			unreadable = m.StoredAt
		case reason == "" && m.WrittenAt.After(continued) && now.Sub(m.StoredAt) > copyTime:
			continued = m.WrittenAt
		}
	}

	hasJustWritten := slices.ContainsFunc(recent, func(m account.LiveMessage) bool { return now.Sub(m.StoredAt) <= copyTime })
	switch {
	case !unreadable.After(continued):
		return nil
	case now.Sub(unreadable) < copyWait, hasJustWritten:
		return sendrules.ErrAwaitingCopy
	}
	return sendrules.ErrNoCopy
}
