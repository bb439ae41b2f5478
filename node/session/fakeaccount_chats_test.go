package session

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/cloudapi"
)

func (acct *fakeAccount) Timer(chat ...string) (latest account.ChatTimer) {
	acct.mu.Lock()
	defer acct.mu.Unlock()
	for _, address := range chat {
		if t := acct.timers[address]; t.SetAt.After(latest.SetAt) {
			latest = t
		}
	}
	return latest
}

func (acct *fakeAccount) PutTimer(_ context.Context, chat string, t account.ChatTimer) error {
	acct.mu.Lock()
	defer acct.mu.Unlock()
	if acct.timers == nil {
		acct.timers = make(map[string]account.ChatTimer)
	}
	acct.timers[chat] = t
	return nil
}

func (acct *fakeAccount) PutFile(_ context.Context, f account.FileRecord) error {
	acct.mu.Lock()
	defer acct.mu.Unlock()
	acct.files = append(acct.files, f)
	return nil
}

func (acct *fakeAccount) DeleteSentFile(_ context.Context, id string) error {
	acct.update(func() {
		acct.files = slices.DeleteFunc(acct.files, func(f account.FileRecord) bool { return f.Mine && f.MessageID == id })
	})
	return nil
}

func (acct *fakeAccount) File(_ context.Context, id string, people ...string) (account.FileRecord, bool, error) {
	acct.mu.Lock()
	defer acct.mu.Unlock()
	for _, f := range slices.Backward(acct.files) {
		if f.MessageID == id && (len(people) == 0 || people[0] == "" || slices.Contains(people, f.Sender)) {
			return f, true, nil
		}
	}
	return account.FileRecord{}, false, nil
}

func (acct *fakeAccount) SharedUntil() time.Time { return acct.sharedUntil }

func (acct *fakeAccount) ResolveMediaID(_ context.Context, id cloudapi.MediaID) (account.FileRef, error) {
	acct.mu.Lock()
	defer acct.mu.Unlock()
	if id.IsUpload {
		return account.FileRef{MessageID: id.String()}, nil
	}
	var p struct{ ID string }
	if id.Number > int64(len(acct.log)) || json.Unmarshal(acct.log[id.Number-1].Payload, &p) != nil {
		return account.FileRef{}, account.ErrNoFile
	}
	return account.FileRef{MessageID: p.ID}, nil
}

func (acct *fakeAccount) KnownForm(_ context.Context, number string) (string, error) {
	acct.mu.Lock()
	defer acct.mu.Unlock()
	return acct.forms[number], nil
}

func (acct *fakeAccount) PutForm(_ context.Context, number, known string) error {
	acct.mu.Lock()
	defer acct.mu.Unlock()
	if acct.forms == nil {
		acct.forms = make(map[string]string)
	}
	acct.forms[number] = known
	return nil
}

// The tests of package store and the end-to-end tests cover unread counts, which need the real index.

func (*fakeAccount) MarkRead(context.Context, account.ReadMark) error { return nil }
func (*fakeAccount) SetRejected(context.Context, string, bool) error  { return nil }
func (*fakeAccount) MarkAllRead(context.Context) error                { return nil }
func (*fakeAccount) MarkImportedUnread(context.Context, address.Chat, time.Time, int) error {
	return nil
}

func (*fakeAccount) SentChats(context.Context, string) ([]string, error) { return nil, nil }

func (*fakeAccount) LastLiveMessage(context.Context, address.Chat) (account.LiveMessage, error) {
	return account.LiveMessage{}, nil
}

func (*fakeAccount) RecentIncoming(context.Context, address.Chat, time.Time) ([]account.LiveMessage, error) {
	return nil, nil
}

func (*fakeAccount) UnreadMessages(context.Context, address.Chat) ([]account.UnreadMessage, error) {
	return nil, nil
}

func (acct *fakeAccount) Subject(_ context.Context, group string) (subject string, listed bool, err error) {
	acct.update(func() {
		acct.subjectReads++
		subject, listed = acct.subjects[group]
	})
	return subject, listed, nil
}

func (acct *fakeAccount) PutSubjects(_ context.Context, subjects map[string]string) error {
	acct.update(func() {
		for group, subject := range subjects {
			if _, listed := acct.subjects[group]; listed {
				acct.subjects[group] = subject
			}
		}
	})
	return nil
}
