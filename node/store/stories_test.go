package store_test

import (
	"errors"
	"slices"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/store"
	"session-manager/node/store/storetest"
)

func wantReached(t *testing.T, a *store.Account, since time.Time, except []string, want ...time.Time) {
	t.Helper()
	if got, err := a.Stories.ReachedContacts(storetest.Context(t), since, except); err != nil ||
		!slices.EqualFunc(got, want, time.Time.Equal) {
		t.Errorf("since %v, except %v: got %v, %v; want %v", since, except, got, err, want)
	}
}

func TestStoryRecipientsCountOnceFromTheirLatestStatus(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx, first := storetest.Open(t, url, "n1"), storetest.Context(t), time.Unix(1800000000, 0)
		second, before := first.Add(time.Hour), first.Add(-time.Hour)
		previous, _ := storetest.Acquire(t, s, 5, 10)
		neighbor, _ := storetest.Acquire(t, s, 6, 10)
		if err := errors.Join(previous.Stories.PutStory(ctx, "A", []string{"1@lid", "2@lid"}, first),
			previous.Stories.PutStory(ctx, "B", []string{"1@lid"}, first), previous.Stories.PutStory(ctx, "B", []string{"1@lid"}, second),
			neighbor.Stories.PutStory(ctx, "A", []string{"3@lid"}, first)); err != nil {
			t.Fatal(err)
		}
		a, _ := storetest.Acquire(t, s, 5, 11)
		wantReached(t, a, before, nil, first, second)
		wantReached(t, a, first, nil, second)
		wantReached(t, a, before, []string{"1@lid"}, first)
		if err := errors.Join(a.Stories.DiscardStory(ctx, "B"), a.Stories.MarkStoryDeleted(ctx, "A")); err != nil {
			t.Fatal(err)
		}
		wantReached(t, a, before, nil, first, first)
		if got, err := a.Stories.Story(ctx, "A"); err != nil || !got.Deleted || len(got.LIDs) != 2 {
			t.Errorf("the deleted status: got %+v, %v", got, err)
		}
		if got, err := a.Stories.Story(ctx, "B"); err != nil || got.Found {
			t.Errorf("the discarded status: got %+v, %v", got, err)
		}
		storetest.Exec(t, s, "DELETE FROM settings WHERE cliente = 5")
		wantReached(t, a, before, nil)
		wantReached(t, neighbor, before, nil, first)
	})
}

func TestErasedPersonLeavesStoriesButStillCounts(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx, at := storetest.Open(t, url, "n1"), storetest.Context(t), time.Unix(1800000000, 0)
		a, device, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		learnPair(t, device, storetest.Eva)
		view := `{"id":"A","phone":"` + storetest.Eva.PN.User + `","lid":"` + storetest.Eva.LID.String() + `"}`
		if err := errors.Join(a.Stories.PutStory(ctx, "A", []string{storetest.Eva.LID.String(), storetest.Leo.LID.String()}, at),
			a.Log.Put(ctx, account.EventStoryViewed, at, []byte(view)), a.Purge.ErasePerson(ctx, evaByPhone, func([]byte) {})); err != nil {
			t.Fatal(err)
		}
		if got, err := a.Stories.Story(ctx, "A"); err != nil || !slices.Equal(got.LIDs, []string{storetest.Leo.LID.String()}) {
			t.Errorf("got %+v, %v; want only Leo", got, err)
		}
		if left := storetest.Column(t, s, "SELECT payload FROM events WHERE event = 'story.viewed'"); len(left) > 0 {
			t.Errorf("the events %v are left", left)
		}
		wantReached(t, a, at.Add(-time.Hour), nil, at, at)
	})
}
