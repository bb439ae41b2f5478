package batches

import (
	"maps"
	"testing"
	"time"

	"session-manager/node/account"
)

func TestAnItemReplacesOneThatWasCanceledShortlyBefore(t *testing.T) {
	item := func(id string, createdHour, canceledHour int64) account.OutboxItem {
		i := account.OutboxItem{ID: id, Chat: id[:1], State: account.OutboxQueued, CreatedAt: time.Unix(createdHour*3600, 0)}
		if canceledHour > 0 {
			i.State = account.OutboxCanceled
			i.FinishedAt = time.Unix(canceledHour*3600, 0)
		}
		return i
	}

	got := pairReplacements([]account.OutboxItem{
		item("a1", 0, 1), item("a2", 2, 3), item("a3", 4, 0), // changed twice
		item("b1", 0, 1), item("b2", 0, 0), // one of two appointments was removed
		item("c1", 0, 1), item("c2", 0, 1), item("c3", 2, 0), // one was removed, and one changed
		item("d1", 0, 1), item("d2", 24, 0), // the tag is used again
	})
	if want := map[string]string{"a1": "a2", "a2": "a3", "c2": "c3"}; !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
