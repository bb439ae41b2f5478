package store_test

import (
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/store/storetest"
)

func TestOnlyAnotherNumberEndsBotPauses(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := storetest.Open(t, url, "n1")
		ctx := storetest.Context(t)
		a, _, _ := storetest.PairedAccount(t, s, 5, 10, firstNumber)
		ana := []string{storetest.AnaLID}
		storetest.Must(t, a.BotPauses.SetBotPause(ctx, ana, account.BotPause{End: time.Now().Add(time.Hour)}))

		for _, number := range []string{firstNumber, secondNumber} {
			a = relink(t, s, a, number)
			if pause, err := a.BotPauses.BotPause(ctx, ana); err != nil || pause.End.IsZero() != (number == secondNumber) {
				t.Errorf("after linking %s: the pause ends at %v, %v", number, pause.End, err)
			}
		}
	})
}

func TestLinkedDeviceIsLoadedWithItsActivity(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		ctx := storetest.Context(t)
		a, _, _ := storetest.PairedAccount(t, storetest.Open(t, url, "n1"), 5, 10, firstNumber)
		at := time.Unix(1700000000, 0).UTC()
		want := account.Snapshot{OfflineSince: at, Activity: account.Activity{Since: at, AnnouncedAt: at, PhoneOffline: true}}
		a.Reporter.SaveSnapshot(want)
		a.Reporter.FlushSnapshots(ctx)

		storetest.Must(t, storetest.ErrorOf(a.Container.Device(ctx)))
		if got := a.Container.LastSnapshot(); got != want {
			t.Errorf("got %+v, want %+v", got, want)
		}
	})
}
