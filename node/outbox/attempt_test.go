package outbox

import (
	"errors"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/sendrules"
)

func TestPermanentErrorFailsOnlyItsItem(t *testing.T) {
	withAccount(t, func(t *testing.T, a *fakeAccount) {
		a.set(func() {
			a.before = func(m *account.Message) error {
				return map[string]error{"a1": account.ErrNotOnWhatsApp, "a2": account.ErrOptedOut, "a0": sendrules.ErrNoCopy}[m.Text]
			}
			a.after = failText("a3", &account.RejectedError{Code: account.RejectedReachout})
		})
		want := map[string]string{
			a.add("a0", 0): "SEND_FAILED",
			a.add("a1", 0): "NOT_ON_WHATSAPP",
			a.add("a2", 0): "RECIPIENT_OPTED_OUT",
			a.add("a3", 0): "RECIPIENT_REFUSED",
			a.add("a4", 0, func(i *fakeItem) { i.APIKey = revokedKey }):      "OUTBOX_KEY_REVOKED",
			a.add("a5", 0, func(i *fakeItem) { i.Phone = "+5491100000052" }): "OUTBOX_NUMBER_CHANGED",
		}
		a.add("a6", 0, func(i *fakeItem) { i.Phone, i.APIKey = "", "valid" })
		time.Sleep(2 * pollInterval)
		a.wantDelivered("a6")
		for id, code := range want {
			a.wantFailed(id, account.OutboxFailed, code)
		}
	})
}

func TestTemporaryErrorBlocksOnlyItsChatAndBacksOff(t *testing.T) {
	withAccount(t, func(t *testing.T, a *fakeAccount) {
		a.set(func() { a.before = failText("a1", account.ErrUploadFailed) })
		id := a.add("a1", 0)
		a.add("a2", 0)
		a.add("b1", 0)
		time.Sleep(20 * time.Minute)
		a.wantDelivered("b1")
		if item := a.item(id); item.WaitingFor != account.WaitRetry || item.Error.Code != "UPLOAD_FAILED" {
			t.Errorf("the item waits for %q with %+v", item.WaitingFor, item.Error)
		}
		tried := slices.DeleteFunc(a.attempts(), func(d delivery) bool { return d.Text != "a1" })
		var gaps []int
		for n := 1; n < len(tried); n++ {
			gaps = append(gaps, int(tried[n].at.Sub(tried[n-1].at).Seconds()))
		}
		if want := []int{1, 2, 4, 8, 16, 32, 64, 128, 256, 300, 300}; !slices.Equal(gaps, want) {
			t.Errorf("the attempts were %v seconds apart, want %v", gaps, want)
		}
		a.set(func() { a.before = nil })
		time.Sleep(maxBackoff)
		a.wantDelivered("b1 a1 a2")
	})
}

func TestItemWaitsOutAnOverloadWithoutABackoff(t *testing.T) {
	withAccount(t, func(t *testing.T, a *fakeAccount) {
		a.set(func() { a.before = failText("a1", account.ErrOverloaded) })
		id := a.add("a1", 0)
		time.Sleep(5 * time.Minute)
		if item := a.item(id); item.Error.Code != "" {
			t.Errorf("the item has the error %+v", item.Error)
		}

		a.set(func() { a.before = nil })
		time.Sleep(minBackoff + pollInterval)
		a.wantDelivered("a1")
	})
}

func TestExpiredItemNamesItsLastErrorAndUnblocksItsChat(t *testing.T) {
	withAccount(t, func(t *testing.T, a *fakeAccount) {
		a.set(func() { a.before = failText("a1", account.ErrUploadFailed) })
		id := a.add("a1", 0, expiresAfter(10*time.Minute))
		a.add("a2", 0)
		time.Sleep(10*time.Minute + time.Millisecond)
		a.wantFailed(id, account.OutboxExpired, "OUTBOX_EXPIRED")
		a.wantDelivered("a2")
		if message := a.item(id).Error.Message; !strings.Contains(message, account.ErrUploadFailed.Error()) {
			t.Errorf("the message %q lacks the last error", message)
		}
	})
}

func TestManyExpiredItemsAreEachReportedOnce(t *testing.T) {
	withAccount(t, func(t *testing.T, a *fakeAccount) {
		a.set(func() { a.phone = "" })
		var ids []string
		for range 3*batchSize + 1 {
			ids = append(ids, a.add("a", 0, expiresAfter(time.Minute)))
		}
		time.Sleep(time.Minute + pollInterval)
		for _, id := range ids {
			a.wantFailed(id, account.OutboxExpired, "OUTBOX_EXPIRED")
		}
	})
}

func TestReservedItemOutlivesItsExpiryUntilItIsGivenUp(t *testing.T) {
	withAccount(t, func(t *testing.T, a *fakeAccount) {
		lost := func(*account.Message) error { return ownership.ErrUnknownOutcome }
		a.set(func() { a.after = lost })
		recovers, fails := a.add("a1", 0, expiresAfter(time.Minute)), a.add("b1", 0, expiresAfter(time.Minute))
		time.Sleep(10 * time.Minute)
		a.set(func() { a.after = failText("b1", ownership.ErrUnknownOutcome) })
		time.Sleep(time.Hour)
		a.wantDelivered("a1 b1")
		a.wantFailed(fails, account.OutboxFailed, "OUTCOME_UNKNOWN")
		if state := a.item(recovers).State; state != account.OutboxSent {
			t.Errorf("the item is %s, want sent", state)
		}
	})
}

func TestPermanentErrorAfterAnUnknownOutcomeStaysUnknown(t *testing.T) {
	withAccount(t, func(t *testing.T, a *fakeAccount) {
		a.set(func() { a.after = failText("a1", ownership.ErrUnknownOutcome) })
		id := a.add("a1", time.Second)
		time.Sleep(time.Second + time.Millisecond)
		a.set(func() { a.before = failText("a1", account.ErrOptedOut) })
		time.Sleep(time.Minute)
		a.wantFailed(id, account.OutboxFailed, "OUTCOME_UNKNOWN")
	})
}

func TestNextOwnerCompletesATurnWhoseResultsWereLost(t *testing.T) {
	withAccount(t, func(t *testing.T, a *fakeAccount) {
		a.queue.with(func() { a.queue.endErr = errors.New("connection lost") })
		ids := []string{a.add("a1", 0), a.add("a2", 0)}
		time.Sleep(2*pollInterval + time.Millisecond)
		a.own()
		a.queue.with(func() { a.queue.endErr, a.queue.find(ids[0]).APIKey = nil, revokedKey }) // a reserved item is completed anyway
		time.Sleep(2 * pollInterval)
		a.wantDelivered("a1 a2")
		for _, id := range ids {
			if state := a.item(id).State; state != account.OutboxSent {
				t.Errorf("%s is %s, want sent", id, state)
			}
		}
	})
}

func TestErrorOfTheAccountLeavesItemsUnchanged(t *testing.T) {
	for _, err := range []error{account.ErrNotReady, account.ErrStoreUnavailable, ownership.ErrHandedOver} {
		withAccount(t, func(t *testing.T, a *fakeAccount) {
			a.set(func() { a.before = func(*account.Message) error { return err } })
			id := a.add("a1", time.Second)
			a.add("b1", time.Second)
			time.Sleep(10*time.Second + time.Millisecond)
			if item, n := a.item(id), len(a.attempts()); item.WaitingFor != "" || item.Error.Code != "" || n != 10 {
				t.Errorf("%v: after %d attempts, the item is %+v; want one attempt per second, and no change", err, n, item)
			}
			a.set(func() { a.before = nil })
			time.Sleep(minBackoff)
			a.wantDelivered("a1 b1")
		})
	}
}

func TestItemCanceledDuringATurnDoesNotDelayItsChat(t *testing.T) {
	withAccount(t, func(t *testing.T, a *fakeAccount) {
		a.add("a1", time.Second)
		canceled := a.add("a2", time.Second)
		a.add("a3", time.Second)
		a.set(func() {
			a.after = func(*account.Message) error {
				a.queue.change(func() { a.queue.find(canceled).State = account.OutboxCanceled })
				return nil
			}
		})
		time.Sleep(time.Second + time.Millisecond)
		a.wantDelivered("a1 a3")
	})
}

func TestUploadsAreSentFromTheStore(t *testing.T) {
	withAccount(t, func(t *testing.T, a *fakeAccount) {
		a.queue.with(func() { a.queue.files = map[[32]byte][]byte{{1}: []byte("picture")} })
		for range 10 { // more than maxFileMemory together
			a.add("a", 0, func(i *fakeItem) { i.Message.File = &account.File{Size: account.MaxOutboxFile, SHA256: [32]byte{1}} })
		}
		time.Sleep(2 * pollInterval)
		a.wantDelivered("a a a a a a a a a a")
		content, err := io.ReadAll(io.NewSectionReader(a.deliveries()[0].File.Content, 0, 100))
		if string(content) != "picture" {
			t.Errorf("the file has %q: %v", content, err)
		}
	})
}

func TestAcknowledgedItemOfAStoppedAccountIsNotGivenUp(t *testing.T) {
	withAccount(t, func(t *testing.T, a *fakeAccount) {
		a.set(func() { a.phone = "" })
		id := a.add("a1", 0, expiresAfter(time.Minute), func(i *fakeItem) { i.State, i.acked = account.OutboxSending, true })
		time.Sleep(2 * time.Minute)
		if item := a.item(id); item.State != account.OutboxSent {
			t.Errorf("the item is %s with %+v, want sent", item.State, item.Error)
		}
	})
}

func TestFailureNamesTheChatAsTheCallerDid(t *testing.T) {
	withAccount(t, func(t *testing.T, a *fakeAccount) {
		id := a.add("a1", 0, func(i *fakeItem) { i.To, i.APIKey = "other form", revokedKey })
		time.Sleep(2 * pollInterval)
		a.wantFailed(id, account.OutboxFailed, "OUTBOX_KEY_REVOKED")
		a.set(func() {
			if chat := a.failures[0].Chat; chat != "other form" {
				t.Errorf("the event has the chat %q", chat)
			}
		})
	})
}
