package session

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/appstate"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"
	"session-manager/node/account"
)

// rotateKey replaces the phone's app state key, and waits until the account has the new one.
func (a *syncedAccount) rotateKey() {
	a.t.Helper()
	latest := func() string {
		id, err := a.session.conn.Current().Client.Store.AppStateKeys.GetLatestAppStateSyncKeyID(a.t.Context())
		a.must(err)
		return string(id)
	}

	before := latest()
	a.onPhone(phone.AppStateChange{NewKey: true})
	a.eventually("the new key", func() bool { return latest() != before })
}

func TestAppStateWriteAfterAKeyRotationRemovesTheOldRecord(t *testing.T) {
	t.Parallel()
	a := newSyncedAccount(t)
	a.must(errors.Join(a.writeLabel("1", "A"), a.writeLabel("2", "B")))
	a.rotateKey()
	a.must(a.writeLabel("1", "C"))

	a.rotateKey()
	a.stored(func(c *fakeCollection) { clear(c.values) }) // deleting a person's data removes values, and keeps their MACs
	a.must(errors.Join(a.writeLabel("1", "D"), a.writeLabel("2", "E")))
	a.labelOnPhone("1", "F")

	a.waitReported("A B C D E F")
	a.wantLabels("F E")
}

func TestContactThatIsSavedAfterAKeyRotationKeepsItsName(t *testing.T) {
	t.Parallel()
	a := newSyncedAccount(t)
	const contacts = appstate.WAPatchCriticalUnblockLow
	a.onPhone(phone.AppStateChange{Contacts: []phone.AddressBookEntry{{Number: friend, Name: "Ana"}}})
	a.rotateKey()

	a.must(a.session.appSync.Write(testContext(t), contacts, func(ctx context.Context) (appstate.PatchInfo, error) {
		entries, err := a.session.appSync.Read(ctx, contacts, appstate.IndexContact)
		patch := appstate.PatchInfo{Type: contacts}
		for _, e := range entries {
			e.Value.ContactAction.FullName = new("Ana Ruiz")
			patch.Mutations = append(patch.Mutations, appstate.MutationInfo{Index: e.Index, Version: 2, Value: e.Value})
		}
		return patch, err
	}))

	if got := a.view().Contacts[friend]; got != "Ana Ruiz" {
		t.Errorf("the phone shows %q", got)
	}
	a.eventually("the name in the address book", func() bool { return a.acct.savedName(t, friend) == "Ana Ruiz" })
}

func TestDamagedCopyOfAppStateIsReplacedAndOnlyDifferencesAreReported(t *testing.T) {
	t.Parallel()
	a := newSyncedAccount(t)
	a.must(errors.Join(a.writeLabel("1", "A"), a.writeLabel("2", "B")))
	a.stored(func(c *fakeCollection) { clear(c.macs) })
	a.labelOnPhone("2", "C")
	a.waitReported("A B C")
	a.must(a.writeLabel("1", "D"))
	if view := a.view(); view.RecoveryRequests != 0 {
		t.Errorf("got %d recovery requests, although a full fetch was enough", view.RecoveryRequests)
	}
}

func TestRepeatedRecordInASnapshotCountsOnce(t *testing.T) {
	t.Parallel()
	a := newSyncedAccount(t)
	a.labelOnPhone("1", "A")
	a.labelOnPhone("2", "B")
	a.setFaults(server.AppStateFaults{BrokenSnapshot: true, IgnoreRecovery: true})

	a.wantLabels("A B")
	a.must(a.writeLabel("2", "C"))
	a.wantLabels("A C")
	a.eventually("the request for whatsmeow's copy", func() bool { return a.view().RecoveryRequests == 1 })
}

func TestAppStateWithAnotherHashIsReadButNotWritten(t *testing.T) {
	t.Parallel()
	a := newSyncedAccount(t)
	a.must(a.writeLabel("1", "A"))
	a.setFaults(server.AppStateFaults{WrongHash: true, IgnoreRecovery: true})
	a.labelOnPhone("1", "B")
	a.waitReported("A B")
	a.failOver(func() {})

	a.wantLabels("B")
	a.wantError(a.writeLabel("1", "lost"), account.ErrAppStateNotReady)
	if got := a.stats().Version; got != 2 {
		t.Fatalf("the collection has version %d, want 2", got)
	}

	a.setFaults(server.AppStateFaults{IgnoreRecovery: true})
	a.labelOnPhone("1", "C") // this patch confirms the hash
	a.must(a.writeLabel("1", "D"))
	a.waitReported("A B C D")
}

func TestForgedAppStatePatchIsNotApplied(t *testing.T) {
	t.Parallel()
	a := newSyncedAccount(t)
	a.must(a.writeLabel("1", "A"))
	awaitFetches(t, a.session)
	stopNow(t, a.session)
	a.setFaults(server.AppStateFaults{ForgedPatches: true, WrongHash: true})
	a.labelOnPhone("1", "forged")
	a.setFaults(server.AppStateFaults{IgnoreRecovery: true}) // the snapshot now ends before the patch
	a.session = a.start(a.acct)
	a.waitState(a.session, account.Ready)

	_, err := a.labels(testContext(t))
	a.wantError(err, account.ErrAppStateNotReady)
	if got := a.reported(account.EventLabelUpdate); got != "A" {
		t.Errorf("got events for %q", got)
	}
}

func TestAppStateWithAnotherHashIsRecoveredFromThePhone(t *testing.T) {
	t.Parallel()
	a := newSyncedAccount(t)
	a.labelOnPhone("1", "A")
	a.labelOnPhone("2", "B")
	a.setFaults(server.AppStateFaults{WrongHash: true})
	a.wantError(a.writeLabel("1", "lost"), account.ErrAppStateNotReady)
	a.waitSynced()
	a.must(a.writeLabel("1", "C"))
	a.failOver(func() {}) // the snapshot is still wrong
	a.must(a.writeLabel("2", "D"))
	a.wantLabels("C D")
	a.waitReported("C D")
}

func TestRecoveryIsRequestedOnceIn48Hours(t *testing.T) {
	t.Parallel()
	a := newSyncedAccount(t)
	a.labelOnPhone("1", "A")
	a.setFaults(server.AppStateFaults{WrongHash: true, IgnoreRecovery: true})
	requestedAgo := func(age time.Duration) (at time.Time) {
		at = time.Now().Add(-age)
		a.stored(func(c *fakeCollection) { c.RecoveryRequested = at })
		return at
	}
	a.wantError(a.writeLabel("1", "lost"), account.ErrAppStateNotReady)
	a.eventually("the request", func() bool { return a.view().RecoveryRequests == 1 })

	a.failOver(func() {})
	at := requestedAgo(47 * time.Hour)
	a.wantError(a.writeLabel("1", "lost"), account.ErrAppStateNotReady)
	a.stored(func(c *fakeCollection) {
		if !c.RecoveryRequested.Equal(at) {
			t.Error("the request was repeated after 47 hours")
		}
	})
	requestedAgo(49 * time.Hour)
	a.wantError(a.writeLabel("1", "lost"), account.ErrAppStateNotReady)
	a.eventually("the second request", func() bool { return a.view().RecoveryRequests == 2 })
}

func TestRetriesDoNotDownloadABrokenCollectionEachTime(t *testing.T) {
	t.Parallel()
	for _, faults := range []server.AppStateFaults{{WrongHash: true}, {ForgedPatches: true}} {
		a := newSyncedAccount(t)
		faults.IgnoreRecovery = true
		a.setFaults(faults)
		a.labelOnPhone("1", "A")

		before := a.stats().FullFetches
		const retries = 20
		for i := range retries {
			a.wantError(a.writeLabel("1", fmt.Sprint(i)), account.ErrAppStateNotReady)
		}
		if got := a.stats().FullFetches - before; got > retries/2 {
			t.Errorf("%+v: %d retries made %d full fetches", faults, retries, got)
		}
	}
}
