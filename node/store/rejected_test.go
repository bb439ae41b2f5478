package store_test

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/storetest"
)

func rejectSend(s *store.Store, c ownership.Cliente, to, requestID string) {
	sum := sha256.Sum256([]byte(requestID))
	s.Rejected.Reject(c, account.SendIdentity{Request: sum, Key: sum}, account.RejectedSend{Recipient: to, RequestID: requestID})
}

func waitRejectedSend(t *testing.T, s *store.Store) {
	t.Helper()
	testwait.Eventually(t, "the entry", func() bool { list, _ := s.Rejected.List(t.Context(), 5, nil); return len(list) == 1 })
}

func openWithHashKeys(t *testing.T, url string, keys ...[]byte) *store.Store {
	s := storetest.Open(t, url, "n1")
	s.Rejected.DeriveKeys = func(string) [][]byte { return keys }
	return s
}

func TestRejectedSendsAreBounded(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := openWithHashKeys(t, url, []byte("key"))
		storetest.Acquire(t, s, 5, 10)
		s.Rejected.Reject(5, account.SendIdentity{}, account.RejectedSend{Code: "RARE"})
		waitRejectedSend(t, s)
		rejectSend(s, 6, storetest.Ana, "for no account")
		for i := range 100_000 {
			rejectSend(s, 5, storetest.Ana, fmt.Sprint(i))
		}

		testwait.Eventually(t, "the last entry", func() bool {
			rejectSend(s, 5, storetest.Bea, "last")
			list, _ := s.Rejected.List(t.Context(), 5, address.Of(storetest.Bea))
			return len(list) == 1
		})
		got := storetest.Column(t, s, "SELECT cliente || code || ': ' || COUNT(*) FROM rejected_sends GROUP BY cliente, code ORDER BY code")
		if !slices.Equal(got, []string{"5: 999", "5RARE: 1"}) {
			t.Errorf("got the rows %q, want 1000 of account 5 with the rare one", got)
		}

		storetest.Exec(t, s, "DELETE FROM clientes WHERE cliente = 5")
		if left := storetest.Column(t, s, "SELECT code FROM rejected_sends"); len(left) > 0 {
			t.Errorf("%d rows have outlasted their account", len(left))
		}
	})
}

func TestRejectedSendsAreFoundOnlyWithTheirKey(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := openWithHashKeys(t, url, []byte("old"))
		storetest.Acquire(t, s, 5, 10)
		rejectSend(s, 5, storetest.Ana, "first")
		waitRejectedSend(t, s)

		for want, keys := range [][][]byte{{[]byte("new")}, {[]byte("new"), []byte("old")}} {
			list, err := openWithHashKeys(t, url, keys...).Rejected.List(t.Context(), 5, address.Of(storetest.Ana))
			if err != nil || len(list) != want {
				t.Errorf("with the keys %q: got %v, %v, want %d entries", keys, list, err, want)
			}
		}
	})
}

func TestOverviewCountsRejectionsUntilTheyAreResolved(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := openWithHashKeys(t, url, []byte("key"))
		storetest.Acquire(t, s, 5, 10)
		waitFor := func(want ...account.Failures) {
			t.Helper()
			testwait.Eventually(t, fmt.Sprint("the failures ", want), func() bool {
				s.Rejected.Flush(t.Context())
				got, err := s.Counters.Failures(t.Context(), nil)
				return err == nil && slices.Equal(got, want)
			})
		}

		paused := account.SendIdentity{Request: [32]byte{1}, Key: [32]byte{1}}
		s.Rejected.Reject(5, paused, account.RejectedSend{Code: "BOT_PAUSED"})
		waitRejectedSend(t, s)
		s.Rejected.Reject(5, account.SendIdentity{}, account.RejectedSend{Code: "RATE_LIMITED"})
		waitFor(account.Failures{Cliente: 5, Count: 1, LastError: "RATE_LIMITED"})

		s.Rejected.Accept(5, account.SendIdentity{})
		waitFor()
	})
}

func TestOnlyALaterSuccessResolvesARejection(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := openWithHashKeys(t, url, []byte("key"))
		storetest.Acquire(t, s, 5, 10)
		want := func(count int64, isResolved bool) {
			t.Helper()
			testwait.Eventually(t, fmt.Sprint(count, " rejections, resolved: ", isResolved), func() bool {
				list, _ := s.Rejected.List(t.Context(), 5, nil)
				return len(list) == 1 && int64(list[0].Count) == count && list[0].ResolvedAt.IsZero() != isResolved
			})
		}

		for count := range int64(2) {
			time.Sleep(time.Millisecond) // times are stored in microseconds
			s.Rejected.Reject(5, account.SendIdentity{}, account.RejectedSend{})
			want(count+1, false)
			s.Rejected.Accept(5, account.SendIdentity{})
			want(count+1, true)
		}
	})
}

func TestRecipientsOutcomesMarkAnAccountOnlyIfMostSendsFail(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := openWithHashKeys(t, url, []byte("key"))
		storetest.Acquire(t, s, 5, 10)
		want := func(rejections, listed int) {
			t.Helper()
			testwait.Eventually(t, fmt.Sprint(listed, " accounts after ", rejections, " rejections"), func() bool {
				list, _ := s.Rejected.List(t.Context(), 5, nil)
				got, err := s.Counters.Failures(t.Context(), nil)
				return err == nil && len(list) == rejections && len(got) == listed
			})
		}

		for n := 1; n <= 5; n++ {
			sum := [32]byte{byte(n)}
			s.Rejected.Reject(5, account.SendIdentity{Request: sum, Key: sum}, account.RejectedSend{Code: "RECIPIENT_OPTED_OUT"})
			want(n, n/5)
		}

		storetest.Exec(t, s, fmt.Sprintf("INSERT INTO message_counts (cliente, slot, hour, sent, failed, received) VALUES (5, 0, %d, 5, 0, 0)",
			time.Now().Unix()/3600))
		want(5, 0)
	})
}
