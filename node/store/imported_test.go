package store_test

import (
	"fmt"
	"testing"

	"session-manager/node/account"
	"session-manager/node/store/storetest"
)

func TestImportedBatchSurvivesDuplicatesAndRejectedValues(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := storetest.Open(t, url, "n1")
		a, _, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		ctx := a.Guard.OnFailure(storetest.Context(t), func(err error) { t.Errorf("the store was reported as unavailable: %v", err) })
		message := func(id string) account.Incoming {
			return account.Incoming{MessageID: id, Sender: "7@lid", JSON: fmt.Appendf(nil, `{"id":%q,"chat":"7@lid"}`, id)}
		}

		want := int64(3)
		if s.DB.Kind() != "sqlite" { // which can't add a constraint
			_, err := s.DB.Exec(ctx, "ALTER TABLE events ADD CHECK (identity NOT LIKE '%BAD')")
			storetest.Must(t, err)
			want--
		}

		batch := []account.Incoming{message("A"), message("A"), message("BAD"), message("B")}
		for range 2 {
			storetest.Must(t, a.Inbox.PutImported(ctx, batch))
		}

		if first, last, err := s.Events.SequenceRange(ctx, 5); first != 1 || last != want || err != nil {
			t.Errorf("got the events %d to %d, want 1 to %d: %v", first, last, want, err)
		}
	})
}
