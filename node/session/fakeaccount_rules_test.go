package session

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"
	"strings"
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
)

// newChat is a chat that counts against new_chats_per_day.
type newChat struct {
	jids []string
	at   time.Time
}

// update changes the account's fields under its lock.
func (acct *fakeAccount) update(change func()) {
	acct.mu.Lock()
	defer acct.mu.Unlock()
	change()
}

func (acct *fakeAccount) CheckStorage(context.Context) error {
	acct.mu.Lock()
	defer acct.mu.Unlock()
	if acct.storageFull {
		return account.ErrStorageFull
	}
	return nil
}

func (acct *fakeAccount) HistoryRoom(context.Context) (int64, error) {
	acct.mu.Lock()
	defer acct.mu.Unlock()
	if acct.storageFull {
		return 0, nil
	}
	return cmp.Or(acct.historyRoom, math.MaxInt64), nil
}

func (acct *fakeAccount) setRules(rules account.SendingRules) {
	acct.update(func() { acct.settings.Rules = rules })
}

func (acct *fakeAccount) ruleQueryCount() (n int) {
	acct.update(func() { n = acct.ruleQueries })
	return n
}

// payloads returns the payloads of the events with a name.
func (acct *fakeAccount) payloads(name string) (list []string) {
	events, _ := acct.matching(func(e account.Event) bool { return e.Name == name })
	for _, e := range slices.Backward(events) {
		list = append(list, string(e.Payload))
	}
	return list
}

// entryOf matches the opt-outs with one of these addresses. Unlike the real store, it adds no addresses of its own.
func entryOf(jids []string) func(account.OptOut) bool {
	return func(o account.OptOut) bool {
		return slices.Contains(jids, o.Phone+"@s.whatsapp.net") || slices.Contains(jids, o.LID+"@lid")
	}
}

func (acct *fakeAccount) OptOut(_ context.Context, jids address.Chat) (account.OptOut, bool, error) {
	acct.mu.Lock()
	defer acct.mu.Unlock()
	acct.ruleQueries++
	if i := slices.IndexFunc(acct.optOuts, entryOf(jids)); i >= 0 && acct.settings.HasOptOuts {
		return acct.optOuts[i], true, nil
	}
	return account.OptOut{}, false, nil
}

func (acct *fakeAccount) PutOptOut(_ context.Context, jids address.Chat, source account.OptOutSource) (account.OptOut, error) {
	acct.mu.Lock()
	defer acct.mu.Unlock()
	if acct.failOptOuts > 0 {
		acct.failOptOuts--
		return account.OptOut{}, account.ErrStoreUnavailable
	}
	i := slices.IndexFunc(acct.optOuts, entryOf(jids))
	if i < 0 {
		i, acct.optOuts = len(acct.optOuts), append(acct.optOuts, account.OptOut{Source: source, CreatedAt: time.Now()})
	}
	entry := &acct.optOuts[i]
	for _, jid := range jids {
		if user, server, _ := strings.Cut(jid, "@"); server == "lid" {
			entry.LID = cmp.Or(entry.LID, user)
		} else {
			entry.Phone = cmp.Or(entry.Phone, user)
		}
	}
	acct.settings.HasOptOuts = true
	return *entry, nil
}

// ImportOptOuts and PutWith need transactions, so the end-to-end tests cover them.

func (*fakeAccount) ImportOptOuts(context.Context, []address.Chat) ([]account.ImportedOptOut, error) {
	return nil, errors.ErrUnsupported
}

func (acct *fakeAccount) PutWith(ctx context.Context, event string, change func(context.Context) ([][]byte, error)) error {
	payloads, err := change(ctx)
	for i := 0; err == nil && i < len(payloads); i++ {
		err = acct.Put(ctx, event, time.Now(), payloads[i])
	}
	return err
}

func (acct *fakeAccount) DeleteOptOut(_ context.Context, jids address.Chat) error {
	acct.update(func() { acct.optOuts = slices.DeleteFunc(acct.optOuts, entryOf(jids)) })
	return nil
}

func (acct *fakeAccount) HasWritten(_ context.Context, jids address.Chat) (bool, error) {
	acct.update(func() { acct.ruleQueries++ })
	return slices.ContainsFunc(acct.payloads(account.EventMessage), func(p string) bool {
		return slices.ContainsFunc(jids, func(jid string) bool { return strings.Contains(p, `"chat":"`+jid+`"`) })
	}), nil
}

func (acct *fakeAccount) NewChats(_ context.Context, now time.Time) (startedAt []time.Time, err error) {
	acct.mu.Lock()
	defer acct.mu.Unlock()
	acct.ruleQueries++
	for _, chat := range acct.newChats {
		if now.Sub(chat.at) < account.NewChatWindow {
			startedAt = append(startedAt, chat.at)
		}
	}
	return startedAt, nil
}

func chatWith(jids []string) func(newChat) bool {
	return func(chat newChat) bool {
		return slices.ContainsFunc(jids, func(jid string) bool { return slices.Contains(chat.jids, jid) })
	}
}

func (acct *fakeAccount) HasNewChat(_ context.Context, jids address.Chat, now time.Time) (bool, error) {
	acct.mu.Lock()
	defer acct.mu.Unlock()
	acct.ruleQueries++
	return slices.ContainsFunc(acct.newChats, func(c newChat) bool { return chatWith(jids)(c) && now.Sub(c.at) < account.NewChatWindow }), nil
}

// PutNewChat doesn't merge entries, so that a test notices a chat that is counted twice.
func (acct *fakeAccount) PutNewChat(_ context.Context, jids address.Chat, now time.Time) error {
	acct.update(func() {
		acct.newChats, acct.ruleQueries = append(acct.newChats, newChat{jids, now}), acct.ruleQueries+1
	})
	return nil
}

func (acct *fakeAccount) DeleteNewChat(_ context.Context, jids address.Chat) error {
	acct.update(func() { acct.newChats = slices.DeleteFunc(acct.newChats, chatWith(jids)) })
	return nil
}

func (*fakeAccount) AwaitsReply(context.Context, address.Chat) (bool, error) { return false, nil }
