package purge

import (
	"context"
	"slices"
	"strings"

	"go.mau.fi/util/dbutil"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/contacts"
	"session-manager/node/store/database"
	"session-manager/node/store/fence"
	"session-manager/node/store/redact"
)

// ForgetPerson deletes what is stored of one person for one account. Each transaction deletes a batch, so that a long log blocks nobody.
// An interrupted call leaves the rest to the next one.

// These delete rows of device $1 or cliente $1 that name the person with the JIDs $3 and $4. Ratchets, identity keys and privacy tokens
// stay: without them, the person's next message could not be read, nor answered.
var (
	erasePersonOfDevice = []string{
		database.BatchDelete("whatsmeow_contacts", "our_jid = $1 AND their_jid IN ($3, $4)", "our_jid, their_jid"),
		database.BatchDelete("whatsmeow_chat_settings", "our_jid = $1 AND chat_jid IN ($3, $4)", "our_jid, chat_jid"),
		database.BatchDelete("whatsmeow_retry_buffer", "our_jid = $1 AND chat_jid IN ($3, $4)", "our_jid, chat_jid, message_id"),
		database.BatchDelete("whatsmeow_message_secrets", "our_jid = $1 AND (chat_jid IN ($3, $4) OR sender_jid IN ($3, $4))",
			"our_jid, chat_jid, sender_jid, message_id"),
	}
	erasePersonOfCliente = []string{
		database.BatchDelete("timers", "cliente = $1 AND chat IN ($3, $4)", "cliente, chat"),
		database.BatchDelete("questions", "cliente = $1 AND chat IN ($3, $4)", "cliente, chat"),
		database.BatchDelete("known_numbers", "cliente = $1 AND (lid || '@lid' = $3 OR pn || '@s.whatsapp.net' = $4)", "cliente, lid"),
		database.BatchDelete("number_forms", contacts.OwnFormCondition+" AND known || '@s.whatsapp.net' IN ($3, $4)", "asked"),
	}
)

// someone is a person by both addresses. One may be unknown, and is the zero JID.
type someone struct{ lid, pn types.JID }

// ForgetPerson deletes the messages, files, names and other data of a person, and removes the person from events about others. names are
// the JIDs that a caller may mean: the first one counts whose other address is known, else the first. file is called with each
// deleted message or part of one that may have a file, as protobuf.
func (a *Account) ForgetPerson(ctx context.Context, names []string, file func(message []byte)) error {
	who, err := fence.Read(ctx, a.guard, func(ctx context.Context) (someone, error) {
		return a.eraser.identify(ctx, a.guard.Hold.Cliente(), names)
	})
	if err != nil {
		return err
	}
	device, err := fence.Read(ctx, a.guard, func(ctx context.Context) (string, error) {
		return a.eraser.contacts.DeviceJID(ctx, a.guard.Hold.Cliente())
	})
	if err != nil {
		return err
	}
	if err := a.forgetEventsOf(ctx, redact.Of(who.pn.User, who.lid.User), file); err != nil {
		return err
	}
	if err := a.forgetFilesOf(ctx, who, file); err != nil {
		return err
	}
	if err := a.eraseAll(ctx, erasePersonOfDevice, device, database.DeleteBatchSize, who.lid.String(), who.pn.String()); err != nil {
		return err
	}
	if err := a.eraseAll(ctx, erasePersonOfCliente, int64(a.guard.Hold.Cliente()), database.DeleteBatchSize,
		who.lid.String(), who.pn.String()); err != nil {
		return err
	}
	a.container.EvictPerson(who.lid.String(), who.pn.String())
	return a.unwatch(ctx, append(slices.Clone(names), who.lid.String(), who.pn.String()))
}

// identify returns both addresses of the first person whose pair the account knows, else the first name alone.
func (e *Eraser) identify(ctx context.Context, c ownership.Cliente, names []string) (someone, error) {
	for _, name := range names {
		both, err := e.contacts.BothAddresses(ctx, c, []string{name})
		if err != nil {
			return someone{}, err
		}
		if len(both) > 1 {
			return someoneOf(both), nil
		}
	}
	return someoneOf(names[:1]), nil
}

func someoneOf(jids []string) (who someone) {
	for _, text := range jids {
		if jid, err := types.ParseJID(text); err == nil && jid.Server == types.HiddenUserServer {
			who.lid = jid
		} else if err == nil {
			who.pn = jid
		}
	}
	return who
}

// eraseAll repeats each statement until it deletes no more.
func (a *Account) eraseAll(ctx context.Context, statements []string, args ...any) error {
	for _, statement := range statements {
		for gone := int64(database.DeleteBatchSize); gone == database.DeleteBatchSize; {
			err := a.guard.Transact(ctx, func(ctx context.Context) (err error) {
				gone, err = database.RowsAffected(a.guard.DB.Exec(ctx, statement, args...))
				return err
			})
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// forgetFilesOf deletes where the files of a person's messages are, and of those to the person.
func (a *Account) forgetFilesOf(ctx context.Context, who someone, file func(message []byte)) error {
	for {
		var parts [][]byte
		err := a.guard.Transact(ctx, func(ctx context.Context) error {
			rows, err := a.guard.DB.Query(ctx, `DELETE FROM files WHERE (cliente, id, sender) IN (SELECT cliente, id, sender FROM files
				WHERE cliente = $1 AND (sender IN ($2, $3) OR chat IN ($2, $3)) ORDER BY cliente, id, sender LIMIT $4) RETURNING message`,
				int64(a.guard.Hold.Cliente()), who.lid.String(), who.pn.String(), PersonBatchSize)
			parts, err = dbutil.ConvertRowFn[[]byte](dbutil.ScanSingleColumn[[]byte]).NewRowIter(rows, err).AsList()
			return err
		})
		if err != nil {
			return err
		}
		for _, part := range parts {
			file(part)
		}
		if len(parts) < PersonBatchSize {
			return nil
		}
	}
}

// unwatch ends the subscriptions to a person's presence.
func (a *Account) unwatch(ctx context.Context, names []string) error {
	isWatched := func(jid string) bool { return slices.Contains(names, jid) }
	if !slices.ContainsFunc(strings.Fields(a.settings.Settings().Watched), isWatched) {
		return nil
	}
	_, err := a.eraser.settings.ChangeSettings(ctx, a.guard.Hold.Cliente(), func(set *account.Settings) error {
		set.Watched = strings.Join(slices.DeleteFunc(strings.Fields(set.Watched), isWatched), " ")
		return nil
	})
	return err
}
