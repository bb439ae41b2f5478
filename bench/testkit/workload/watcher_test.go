package workload

import (
	"testing"
	"time"

	"session-manager/bench/emulator/referee"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/lib/bubble"
)

func TestAwaitReceiptsReturnsUnacknowledgedMessages(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		phones := &fakePhones{}
		w := Watch(phones)
		defer w.Close()
		time.AfterFunc(10*time.Second, func() {
			phones.log(
				referee.Event{N: 1, Kind: referee.KindReceipt, Number: cluster.NumberOf(1), ID: "id-acknowledged"},
				referee.Event{N: 2, Kind: referee.KindReceipt, Number: cluster.NumberOf(1), ID: "id-retried", Detail: "retry"},
				referee.Event{N: 3, Kind: referee.KindReceipt, Number: cluster.NumberOf(2), ID: "id-elsewhere"},
			)
		})
		incoming := []Message{accepted("acknowledged", 1, 2), accepted("retried", 1, 2), accepted("elsewhere", 1, 2), accepted("ignored", 1, 2)}
		if got, want := texts(w.AwaitReceipts(t.Context(), incoming, time.Minute)), "retried elsewhere ignored"; got != want {
			t.Errorf("missing receipts: got %q, want %q", got, want)
		}
		if errs := w.Errors(); len(errs) != 0 {
			t.Errorf("got errors %v, want none", errs)
		}
	})
}

func TestWatcherReportsViolationsAndGapsInTheLog(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		phones := &fakePhones{}
		phones.log(referee.Event{N: 1, Kind: referee.KindLogin}, referee.Event{N: 5, Kind: referee.KindFork})
		w := Watch(phones)
		defer w.Close()
		time.Sleep(time.Second)
		if violations, errs := w.Violations(), w.Errors(); len(violations) != 1 || len(errs) != 1 {
			t.Errorf("got violations %v and errors %v, want one of each", violations, errs)
		}
	})
}
