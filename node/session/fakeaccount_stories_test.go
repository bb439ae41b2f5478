package session

import (
	"context"
	"maps"
	"slices"
	"time"

	"go.mau.fi/whatsmeow/store/sqlstore"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
)

// fakeStories holds the statuses of a fakeAccount, whose mutex guards it.
type fakeStories struct {
	recipients map[string]map[string]time.Time // by status and LID
	deleted    []string
	onPut      func() // runs in PutStory, which is the last step before whatsmeow gets the status
}

func (acct *fakeAccount) Story(_ context.Context, story string) (stored account.StoredStory, err error) {
	acct.update(func() {
		lids, found := acct.stories.recipients[story]
		stored = account.StoredStory{Found: found, Deleted: slices.Contains(acct.stories.deleted, story), LIDs: slices.Collect(maps.Keys(lids))}
	})
	return stored, nil
}

func (acct *fakeAccount) SavedContacts(ctx context.Context, device string, jids []string) (saved []string, err error) {
	own, err := types.ParseJID(device)
	if err != nil {
		return nil, err
	}

	contacts, err := sqlstore.NewSQLStore(acct.container, own).GetAllContacts(ctx)
	for jid, contact := range contacts {
		if contact.FullName+contact.FirstName != "" && slices.Contains(jids, jid.String()) {
			saved = append(saved, jid.String())
		}
	}
	return saved, err
}

func (acct *fakeAccount) ReachedContacts(_ context.Context, since time.Time, except []string) ([]time.Time, error) {
	latest := make(map[string]time.Time)
	acct.update(func() {
		for _, lids := range acct.stories.recipients {
			for lid, at := range lids {
				if at.After(since) && at.After(latest[lid]) && !slices.Contains(except, lid) {
					latest[lid] = at
				}
			}
		}
	})
	return slices.SortedFunc(maps.Values(latest), time.Time.Compare), nil
}

func (acct *fakeAccount) PutStory(_ context.Context, story string, lids []string, at time.Time) error {
	var onPut func()
	acct.update(func() {
		if acct.stories.recipients == nil {
			acct.stories.recipients = make(map[string]map[string]time.Time)
		}
		if acct.stories.recipients[story] == nil {
			acct.stories.recipients[story] = make(map[string]time.Time)
		}
		for _, lid := range lids {
			acct.stories.recipients[story][lid] = at
		}
		onPut = acct.stories.onPut
	})
	if onPut != nil {
		onPut()
	}
	return nil
}

func (acct *fakeAccount) DiscardStory(_ context.Context, story string) error {
	acct.update(func() { delete(acct.stories.recipients, story) })
	return nil
}

func (acct *fakeAccount) MarkStoryDeleted(_ context.Context, story string) error {
	acct.update(func() { acct.stories.deleted = append(acct.stories.deleted, story) })
	return nil
}
