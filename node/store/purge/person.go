package purge

import (
	"context"
	"slices"
	"strings"
	"time"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/lib/numberform"
	"session-manager/node/store/contacts"
	"session-manager/node/store/database"
	"session-manager/node/store/fence"
	"session-manager/node/store/redact"
	"session-manager/node/store/rejected"
	"session-manager/node/store/schema"
)

// ErasePerson deletes the messages, files, names and other data of a person, and removes the person from events about
// others. jids are the addresses that the caller may mean: the first one with a known pair is used, or else the first.
// onFile is called with the protobuf of each deleted message, or part of one, that may have a file.
//
// The person's outbox items are erased under both national forms of their number. An opt-out stays, with both addresses.
//
// Each transaction deletes one batch, so a long log doesn't block other writers. After an interruption, another call
// deletes the rest. Eraser.Run then wipes a SQLite file in the background.
func (a *Account) ErasePerson(ctx context.Context, jids address.Chat, onFile func(message []byte)) error {
	p, device, err := a.mark(ctx, jids)
	if err != nil {
		return err
	}

	if err := a.parts.OptOuts.KeepAddresses(ctx, p.Chat()); err != nil {
		return err
	}
	all := address.Of(slices.Concat(jids, p.Chat())...).WithForms()
	otherForm := numberform.Other(p.Phone)
	if err := a.parts.Outbox.EraseChats(ctx, all); err != nil { // before the events, because an item that fails adds one
		return err
	}

	redacted := redact.New(p.Phone, address.User(p.LID))
	if err := a.eraseEventsOf(ctx, redacted, allEvents, onFile); err != nil {
		return err
	}
	if otherForm != "" {
		if err := a.eraseEventsOf(ctx, redact.New(otherForm, ""), eventsOfEitherForm, onFile); err != nil {
			return err
		}
	}

	a.parts.Marks.AwaitWrites() // those that still found the person's chat
	if err := a.eraseFilesOf(ctx, p, onFile); err != nil {
		return err
	}
	if err := a.keepTimer(ctx, p); err != nil {
		return err
	}
	if err := a.eraseRowsOf(ctx, device, p.LID, address.Phone(p.Phone)); err != nil {
		return err
	}
	if err := a.eraseCopiesWith(ctx, device, redacted.Digits()); err != nil {
		return err
	}
	if err := a.eraseOtherForm(ctx, device, address.Phone(otherForm)); err != nil {
		return err
	}
	if err := a.redactSubjects(ctx, redacted); err != nil {
		return err
	}
	if err := a.eraseRejectedSends(ctx, all); err != nil {
		return err
	}
	if err := a.unwatch(ctx, all); err != nil {
		return err
	}
	if err := a.clearPlaintexts(ctx); err != nil {
		return err
	}

	defer a.eraser.wake()
	return a.erasePairOf(ctx, p)
}

// identify returns the person whom jids most likely mean, and the JID of the account's device.
func (a *Account) identify(ctx context.Context, jids address.Chat) (p address.Person, device string, err error) {
	device, err = fence.Read(ctx, a.guard, func(ctx context.Context) (string, error) {
		known, err := a.eraser.contacts.Identify(ctx, a.guard.Hold.Cliente(), jids)
		if err != nil {
			return "", err
		}
		p = address.PersonAt(known.Likeliest()...)
		return a.eraser.contacts.DeviceJID(ctx, a.guard.Hold.Cliente())
	})
	return p, device, err
}

// mark is like identify, and also keeps what the person has written so far from being stored again. WhatsApp's times are whole seconds, so
// the marks have the next one, and mark waits for it. A message that follows the erasure is then never taken for an earlier one.
func (a *Account) mark(ctx context.Context, jids address.Chat) (p address.Person, device string, err error) {
	at := time.Now().Truncate(time.Second).Add(time.Second)

	for range 2 { // an import that missed the first marks may have stored the person's other address
		if p, device, err = a.identify(ctx, jids); err != nil {
			return p, "", err
		}
		marked := p.Chat()
		if p.LID == "" { // WhatsApp may know either national form
			marked = jids
		}
		if err := a.parts.Marks.Put(ctx, at, marked...); err != nil {
			return p, "", err
		}
		a.parts.Marks.AwaitWrites()
	}
	return p, device, a.guard.Fail(ctx, sleep(ctx, time.Until(at)))
}

// EraseTraces deletes what was stored on the arrival of a message that an erasure covers, such as the sender's name and pair, unless the
// person has a new chat. whatsmeow stores those without telling the store the message's time.
func (a *Account) EraseTraces(ctx context.Context, jid, messageID string) error {
	absent, err := a.parts.Marks.Absent(ctx, jid)
	if err != nil || len(absent) == 0 {
		return err
	}
	p, device, err := a.identify(ctx, address.Of(jid))
	if err != nil {
		return err
	}

	a.parts.Container.Withhold(p) // whatsmeow stores names in the background
	a.parts.Marks.AwaitWrites()

	err = a.guard.Transact(ctx, func(ctx context.Context) error { // the erasure may have known only the person's other address
		_, err := a.guard.DB.Exec(ctx, "DELETE FROM files WHERE cliente = $1 AND id = $4 AND (sender IN ($2, $3) OR chat IN ($2, $3))",
			int64(a.guard.Hold.Cliente()), p.LID, address.Phone(p.Phone), database.SafeKey(messageID))
		return err
	})
	if err != nil {
		return err
	}
	if err := a.eraseRowsOf(ctx, device, p.LID, address.Phone(p.Phone)); err != nil {
		return err
	}
	return a.erasePairOf(ctx, p)
}

// eraseOtherForm deletes the rows that a caller or an agent has stored under the other national form of a person's number. jid may be
// empty. A form with a LID of its own is another person's.
func (a *Account) eraseOtherForm(ctx context.Context, device, jid string) error {
	c := a.guard.Hold.Cliente()
	other, err := fence.Read(ctx, a.guard, func(ctx context.Context) (contacts.Match, error) {
		return a.eraser.contacts.Identify(ctx, c, address.Of(jid))
	})
	if err != nil || other.IsEmpty() || other.LID != "" {
		return err
	}

	defer a.parts.Container.EvictPerson(jid, jid)
	return a.eraseRowsOf(ctx, device, jid, jid)
}

// erasePairOf deletes the person's pair of addresses. It comes last, because a repeated call needs the pair to find the other data.
func (a *Account) erasePairOf(ctx context.Context, p address.Person) error {
	defer a.parts.Container.EvictPerson(p.LID, address.Phone(p.Phone)) // a transaction that fails may still have committed
	return a.guard.Transact(ctx, func(ctx context.Context) error {
		c := a.guard.Hold.Cliente()
		_, err := contacts.ForgetKnown(ctx, a.guard.DB, "DELETE FROM known_numbers WHERE "+pairOfPerson,
			int64(c), address.User(p.LID), p.Phone)
		if err != nil {
			return err
		}
		return recordErasure(ctx, a.guard.DB, c)
	})
}

// keepTimer stores the timer of a person's chat under their LID, so that it outlasts their number.
func (a *Account) keepTimer(ctx context.Context, p address.Person) error {
	timer := a.parts.Timers.Timer(p.Chat()...)
	if timer.SetAt.IsZero() || p.LID == "" {
		return nil
	}
	return a.parts.Timers.PutTimer(ctx, p.LID, timer)
}

// eraseRowsOf erases the rows that schema.Tables selects for the person with these JIDs.
func (a *Account) eraseRowsOf(ctx context.Context, device, lid, pn string) error {
	for _, table := range slices.Backward(schema.Tables) {
		statement := table.ErasePersonSQL()
		if statement == "" {
			continue
		}
		var owner any = int64(a.guard.Hold.Cliente())
		if table.Device != "" {
			owner = device
		}

		for deleted := int64(database.DeleteBatchSize); deleted == database.DeleteBatchSize; {
			err := a.guard.Transact(ctx, func(ctx context.Context) (err error) {
				deleted, err = database.RowsAffected(a.guard.DB.Exec(ctx, statement, owner, lid, pn, database.DeleteBatchSize))
				return err
			})
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// eraseFilesOf deletes the file records of messages from and to a person.
func (a *Account) eraseFilesOf(ctx context.Context, p address.Person, onFile func(message []byte)) error {
	for {
		var parts [][]byte
		err := a.guard.Transact(ctx, func(ctx context.Context) error {
			rows, err := a.guard.DB.Query(ctx, `DELETE FROM files WHERE (cliente, id, sender) IN (SELECT cliente, id, sender FROM files
				WHERE `+filesOfPerson+` ORDER BY cliente, id, sender LIMIT $4) RETURNING message`,
				int64(a.guard.Hold.Cliente()), p.LID, address.Phone(p.Phone), PersonBatchSize)
			parts, err = dbutil.ConvertRowFn[[]byte](dbutil.ScanSingleColumn[[]byte]).NewRowIter(rows, err).AsList()
			return err
		})
		if err != nil {
			return err
		}
		for _, part := range parts {
			onFile(part)
		}
		if len(parts) < PersonBatchSize {
			return nil
		}
	}
}

// redactSubjects removes a person's numbers from the subjects of groups, as from the events that have those subjects.
func (a *Account) redactSubjects(ctx context.Context, p redact.Redactor) error {
	return a.guard.Transact(ctx, func(ctx context.Context) error {
		for _, digits := range p.Digits() {
			if _, err := a.guard.DB.Exec(ctx, "UPDATE chats SET name = replace(name, $2, '…') WHERE cliente = $1 AND name LIKE $3",
				int64(a.guard.Hold.Cliente()), digits, "%"+digits+"%"); err != nil {
				return err
			}
		}
		return nil
	})
}

func (a *Account) eraseRejectedSends(ctx context.Context, jids address.Chat) error {
	return a.guard.Transact(ctx, func(ctx context.Context) error {
		_, err := a.guard.DB.Exec(ctx, "DELETE FROM rejected_sends WHERE "+rejected.OfRecipient,
			int64(a.guard.Hold.Cliente()), a.eraser.rejected.Hashes(jids))
		return err
	})
}

// unwatch ends the subscriptions to a person's presence.
func (a *Account) unwatch(ctx context.Context, jids []string) error {
	isWatched := func(jid string) bool { return slices.Contains(jids, jid) }
	if !slices.ContainsFunc(strings.Fields(a.parts.Settings.Settings().Watched), isWatched) {
		return nil
	}
	_, err := a.eraser.settings.ChangeSettings(ctx, a.guard.Hold.Cliente(), func(set *account.Settings) error {
		set.Watched = strings.Join(slices.DeleteFunc(strings.Fields(set.Watched), isWatched), " ")
		return nil
	})
	return err
}
