package optout

import (
	"context"
	"fmt"
	"hash/crc32"
	"strings"
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/payload"
)

// Keyword is an incoming message that is one of the account's keywords.
type Keyword struct {
	OptOut     bool // false for an opt-in keyword
	Text       string
	MessageID  string
	At         time.Time // when the message was written
	Person     payload.Person
	JIDs       address.Chat // the sender's addresses
	LastOptOut time.Time    // for an opt-in keyword: when the sender last wrote an opt-out keyword; zero if unknown
}

// Apply adds or removes the sender of a keyword, and stores the event if that changes the list. After a failure or a failover, applying the
// same keyword again completes the change without a second event.
func (l *List) Apply(ctx context.Context, k *Keyword) error {
	return l.change(ctx, k.JIDs, func(entry account.OptOut, listed bool) error {
		if listed && !k.OptOut && k.precedes(entry) {
			return nil
		}

		// The event comes first: the store ignores its repetition, while a list that has changed doesn't show that its event is missing.
		if listed != k.OptOut {
			name := account.EventOptedIn
			if k.OptOut {
				name = account.EventOptedOut
			}
			if err := l.events.Put(ctx, name, k.eventTime(), payload.OptOutByKeyword(k.Person, k.Text)); err != nil {
				return err
			}
		}
		switch {
		case k.OptOut: // a listed person's entry may lack one of the addresses
			_, err := l.store.PutOptOut(ctx, k.JIDs, account.OptOutByKeyword)
			return err
		case listed:
			return l.store.DeleteOptOut(ctx, k.JIDs)
		}
		return nil
	})
}

// precedes reports whether an opt-in keyword was written before its sender opted out.
func (k *Keyword) precedes(entry account.OptOut) bool {
	// If both keywords waited while the account was offline, the entry is younger than either.
	if entry.Source == account.OptOutByKeyword && !k.LastOptOut.IsZero() {
		return k.At.Before(k.LastOptOut)
	}
	return k.At.Before(entry.CreatedAt.Truncate(time.Second))
}

// eventTime returns the time of the keyword's event. WhatsApp's times are whole seconds, so a fraction of a millisecond that derives from
// the message ID keeps the store from taking the events of two messages for one.
func (k *Keyword) eventTime() time.Time {
	return k.At.Add(time.Duration(crc32.ChecksumIEEE([]byte(k.MessageID))) % time.Millisecond)
}

const (
	// replyKeyPrefix has a space, which callers' keys can't contain.
	replyKeyPrefix = "opt-out "
	// replyWindow is how long after an opt-out its reply may be sent. Idempotency keys last longer, so the reply is never repeated.
	replyWindow = time.Hour
)

// ReplyKey returns the idempotency key of the reply to the sender of an opt-out keyword, or "" if no reply is due. All keywords that a
// person writes during one opt-out have the same key.
func (l *List) ReplyKey(ctx context.Context, k *Keyword) (string, error) {
	entry, listed, err := l.store.OptOut(ctx, k.JIDs)
	if err != nil || !listed || entry.Source != account.OptOutByKeyword || time.Since(entry.CreatedAt) > replyWindow {
		return "", err
	}
	// An entry's addresses may change, but its time doesn't. Entries are written one at a time, so no two have the same.
	return fmt.Sprint(replyKeyPrefix, entry.CreatedAt.UnixMicro()), nil
}

// IsReplyKey reports whether an idempotency key comes from ReplyKey.
func IsReplyKey(key string) bool { return strings.HasPrefix(key, replyKeyPrefix) }
