package session

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/appstate"
	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"
	"session-manager/node/account"
	"session-manager/node/ownership"
)

// labelCollection is the collection that these tests use. Its entries are independent of each other.
const labelCollection = appstate.WAPatchRegular

// syncedAccount is a linked account that has its phone's app state key. The test fails if the phone rejects a patch.
type syncedAccount struct {
	*fixture
	acct    *fakeAccount
	session *Session
}

func newSyncedAccount(t *testing.T) *syncedAccount {
	t.Helper()
	return syncedAccountOn(newFixture(t))
}

func syncedAccountOn(fx *fixture) *syncedAccount {
	t := fx.t
	t.Helper()
	a := &syncedAccount{fixture: fx, acct: newFakeAccount(t)}
	a.session = a.pair(a.acct)
	a.onPhone(phone.AppStateChange{ShareKeys: true})
	a.eventually("whatsmeow's first fetch of every collection", func() bool {
		return a.view().Collections[string(appstate.WAPatchRegularLow)].Fetches > 0
	})
	t.Cleanup(func() {
		if view := a.view(); len(view.Problems) > 0 || view.Rejected > 0 {
			t.Errorf("the phone rejected %d patches, and reports %q", view.Rejected, view.Problems)
		}
		awaitFetches(t, a.session)
	})
	return a
}

func (a *syncedAccount) onPhone(change phone.AppStateChange) {
	a.t.Helper()
	a.must(a.emu.ChangeAppState(mine, change))
}

func (a *syncedAccount) labelOnPhone(id, name string) {
	a.t.Helper()
	a.onPhone(phone.AppStateChange{Label: &phone.LabelChange{ID: id, Name: name}})
}

func (a *syncedAccount) setFaults(faults server.AppStateFaults) {
	a.t.Helper()
	a.must(a.emu.SetAppStateFaults(mine, faults))
}

func (a *syncedAccount) view() phone.AppStateView {
	a.t.Helper()
	view, err := a.emu.AppState(mine)
	a.must(err)
	return view
}

func (a *syncedAccount) stats() server.CollectionStats {
	return a.view().Collections[string(labelCollection)]
}

// failOver replaces the session. whileDown runs when the account has no owner.
func (a *syncedAccount) failOver(whileDown func()) {
	a.t.Helper()
	awaitFetches(a.t, a.session)
	stopNow(a.t, a.session)
	whileDown()
	a.session = a.start(a.acct)
	a.waitState(a.session, account.Ready)
}

func (a *syncedAccount) writeLabel(id, name string) error {
	return a.session.appSync.Write(testContext(a.t), labelCollection, func(context.Context) (appstate.PatchInfo, error) {
		return appstate.BuildLabelEdit(id, name, 1, false), nil
	})
}

// labels returns the names of the labels whose index continues with prefix, joined by spaces.
func (a *syncedAccount) labels(ctx context.Context, prefix ...string) (string, error) {
	entries, err := a.session.appSync.Read(ctx, labelCollection, append([]string{appstate.IndexLabelEdit}, prefix...)...)
	var names []string
	for _, e := range entries {
		names = append(names, e.Value.GetLabelEditAction().GetName())
	}
	return strings.Join(names, " "), err
}

func (a *syncedAccount) wantLabels(want string, prefix ...string) {
	a.t.Helper()
	if got, err := a.labels(testContext(a.t), prefix...); got != want || err != nil {
		a.t.Fatalf("got the labels %q and %v, want %q", got, err, want)
	}
}

func (a *syncedAccount) wantError(err, want error) {
	a.t.Helper()
	if !errors.Is(err, want) {
		a.t.Fatalf("got %v, want %v", err, want)
	}
}

// reported returns the names in the stored events with the given name, joined by spaces.
func (a *syncedAccount) reported(event string) string {
	a.acct.mu.Lock()
	defer a.acct.mu.Unlock()
	var names []string
	for _, e := range a.acct.log {
		if _, rest, _ := strings.Cut(string(e.Payload), `"name":`); e.Name == event {
			names = append(names, strings.Trim(rest[:strings.IndexAny(rest, ",}")], `"`))
		}
	}
	return strings.Join(names, " ")
}

func (a *syncedAccount) waitReported(want string) {
	a.t.Helper()
	a.eventually("label events for "+want, func() bool { return a.reported(account.EventLabelUpdate) == want })
}

// stored calls f with the stored copy of the collection, which is nil if the account doesn't follow it.
func (a *syncedAccount) stored(f func(c *fakeCollection)) { a.acct.query(string(labelCollection), f) }

func (a *syncedAccount) waitSynced() {
	a.t.Helper()
	a.eventually("the first fetch", func() (synced bool) {
		a.stored(func(c *fakeCollection) { synced = c != nil && c.Synced && !c.Unverified })
		return synced
	})
}

func TestFirstFetchOfAppStateReportsNothing(t *testing.T) {
	t.Parallel()
	a := newSyncedAccount(t)
	a.labelOnPhone("1", "Old")
	a.labelOnPhone("10", "Older")
	a.wantLabels("Old Older")
	a.wantLabels("Old", "1")
	a.labelOnPhone("1", "New")
	a.waitReported("New")
	a.must(a.writeLabel("2", "Ours"))
	if got := a.reported(account.EventLabelUpdate); got != "New Ours" {
		t.Errorf("got events for %q when the write returned", got)
	}
	a.wantLabels("New Older Ours")
}

func TestAppStateIsReadWithoutAFetchUntilAChangeIsAnnounced(t *testing.T) {
	t.Parallel()
	a := newSyncedAccount(t)
	awaitFetches(t, a.session)
	a.wantLabels("")
	before := a.stats().Fetches
	a.wantLabels("")
	if got := a.stats().Fetches - before; got != 0 {
		t.Errorf("a second read made %d fetches", got)
	}
}

func TestAccountThatUsesNoAppStateStoresNone(t *testing.T) {
	t.Parallel()
	a := newSyncedAccount(t)
	a.engine.syncDelay = 0
	var before int
	a.failOver(func() { before = a.view().Collections[string(appstate.WAPatchCriticalUnblockLow)].Fetches })
	a.session.SetSubscriptions(func(event string) bool { return event == account.EventMessage })
	a.eventually("the fetch after the login", func() bool {
		return a.view().Collections[string(appstate.WAPatchCriticalUnblockLow)].Fetches > before
	})
	a.onPhone(phone.AppStateChange{Contacts: []phone.AddressBookEntry{{Number: friend, Name: "Ana"}}})
	a.eventually("the contact", func() bool { return a.acct.savedName(t, friend) == "Ana" })
	a.stored(func(*fakeCollection) {
		if n := a.acct.collectionQueries - 1; n != 0 { // without this one
			t.Errorf("got %d queries for collections", n)
		}
	})
}

func TestSubscriptionMakesTheAccountFollowAppState(t *testing.T) {
	t.Parallel()
	a := newSyncedAccount(t)
	a.labelOnPhone("1", "Old")
	a.session.SetSubscriptions(func(event string) bool { return event == account.EventLabelUpdate })
	a.waitSynced()
	a.labelOnPhone("1", "New")
	a.waitReported("New")
	a.stored(func(*fakeCollection) {
		if len(a.acct.collections) != 1 {
			t.Errorf("the account follows %d collections, want only the labels", len(a.acct.collections))
		}
	})
}

func TestAppStateEventsSurviveAFailoverExactlyOnce(t *testing.T) {
	t.Parallel()
	a := newSyncedAccount(t)
	a.must(a.writeLabel("1", "A"))
	a.stored(func(*fakeCollection) { a.acct.failUpdates = true }) // the owner dies between the event and the version
	a.labelOnPhone("1", "B")
	a.waitReported("A B")
	a.engine.syncDelay = 0
	a.failOver(func() {
		a.stored(func(*fakeCollection) { a.acct.failUpdates = false })
		a.labelOnPhone("1", "C")
	})
	a.waitReported("A B C")
	a.must(a.writeLabel("1", "D"))
	a.waitReported("A B C D")
}

func TestConcurrentAppStateWritesAreAllVerified(t *testing.T) {
	t.Parallel()
	a := newSyncedAccount(t)
	const writers = 8
	var all sync.WaitGroup
	for range writers {
		all.Go(func() {
			err := a.session.appSync.Write(testContext(t), labelCollection, func(ctx context.Context) (appstate.PatchInfo, error) {
				name, err := a.labels(ctx, "1")
				return appstate.BuildLabelEdit("1", name+"x", 1, false), err
			})
			if err != nil {
				t.Error(err)
			}
		})
	}
	a.labelOnPhone("2", "Theirs")
	all.Wait()
	if view := a.view(); view.Labels["1"].Name != strings.Repeat("x", writers) || view.Verified != writers {
		t.Errorf("the phone verified %d patches and shows %+v", view.Verified, view.Labels)
	}
}

func TestAppStateConflictIsResolvedAcrossPages(t *testing.T) {
	t.Parallel()
	a := newSyncedAccount(t)
	a.must(a.writeLabel("1", "A"))
	a.setFaults(server.AppStateFaults{HoldPatches: true, PageSize: 1})
	for _, name := range []string{"B", "C", "D"} {
		a.labelOnPhone("1", name)
	}
	a.must(a.writeLabel("1", "E"))
	if got := a.view().Labels["1"].Name; got != "E" || a.stats().Conflicts != 1 {
		t.Errorf("the phone shows %q after %d conflicts, want E after one", got, a.stats().Conflicts)
	}
	a.waitReported("A B C D E")
}

func TestNoAppStatePatchIsSentAfterAFailedFetch(t *testing.T) {
	t.Parallel()
	a := newSyncedAccount(t)
	a.labelOnPhone("1", "A")
	for i, when := range []string{"before the first fetch", "with a stored copy"} {
		a.setFaults(server.AppStateFaults{FailFetches: true})
		a.wantError(a.writeLabel("1", "lost"), account.ErrAppStateNotReady)
		if got := a.stats().Version; got != i+1 {
			t.Fatalf("%s: the collection has version %d, want %d", when, got, i+1)
		}
		a.setFaults(server.AppStateFaults{})
		a.must(a.writeLabel("1", when))
	}
}

func TestNoAppStatePatchIsSentWithoutAKey(t *testing.T) {
	t.Parallel()
	a := &syncedAccount{fixture: newFixture(t), acct: newFakeAccount(t)}
	a.session = a.pair(a.acct)
	a.wantError(a.writeLabel("1", "lost"), account.ErrAppStateNotReady)
	if got := a.stats().Version; got != 0 {
		t.Errorf("the collection has version %d", got)
	}
	awaitFetches(t, a.session)
}

func TestAppStateWriteWaitsForTheFirstKey(t *testing.T) {
	t.Parallel()
	a := &syncedAccount{fixture: newFixture(t), acct: newFakeAccount(t)}
	a.engine.keyWait = time.Hour
	a.session = a.pair(a.acct)
	written := make(chan error, 1)
	go func() { written <- a.writeLabel("1", "A") }()
	a.eventually("the attempt without a key", func() bool { return a.view().Collections[string(appstate.WAPatchCriticalBlock)].Fetches > 0 })
	a.onPhone(phone.AppStateChange{ShareKeys: true})
	a.must(<-written)
	if view := a.view(); view.Labels["1"].Name != "A" {
		t.Errorf("the phone shows %+v, want the label A", view)
	}
	awaitFetches(t, a.session)
}

func TestEmptyResponseForAKnownCollectionIsNotWrittenTo(t *testing.T) {
	t.Parallel()
	a := newSyncedAccount(t)
	builtin := a.session.conn.Current().Client.Store.AppState
	a.must(builtin.PutAppStateVersion(t.Context(), string(labelCollection), 7, [128]byte{1}))
	a.wantError(a.writeLabel("1", "lost"), account.ErrAppStateNotReady)
	if got := a.stats().Version; got != 0 {
		t.Errorf("the collection has version %d", got)
	}
}

// Release 03a8744c may have stored a version without its MACs.
func TestAppStateWriteDoesNotRelyOnWhatsmeowsMACs(t *testing.T) {
	t.Parallel()
	a := newSyncedAccount(t)
	a.must(a.writeLabel("1", "A"))
	a.failOver(func() {
		_, err := a.acct.db.Exec("DELETE FROM whatsmeow_app_state_mutation_macs")
		a.must(err)
	})
	a.must(a.writeLabel("1", "B"))
	if got := a.view().Labels["1"].Name; got != "B" {
		t.Errorf("the phone shows %q", got)
	}
}

func TestAppStatePatchThatMayHaveBeenAcceptedHasAnUnknownOutcome(t *testing.T) {
	t.Parallel()
	for _, fault := range []server.PatchFault{server.PatchError, server.PatchFailFetch} {
		t.Run(string(fault), func(t *testing.T) {
			t.Parallel()
			a := newSyncedAccount(t)
			awaitFetches(t, a.session)
			a.setFaults(server.AppStateFaults{Patch: fault, PatchCount: 1})
			err := a.writeLabel("1", "A")
			if !errors.Is(err, ownership.ErrUnknownOutcome) || errors.Is(err, account.ErrAppStateNotReady) {
				t.Fatalf("got %v, want only an unknown outcome", err)
			}
			a.waitReported("A")
			a.must(a.writeLabel("1", "B"))
		})
	}
}

func TestRejectedAppStatePatchChangesNothing(t *testing.T) {
	t.Parallel()
	a := newSyncedAccount(t)
	a.setFaults(server.AppStateFaults{Patch: server.PatchReject})
	if rejected, ok := errors.AsType[*account.RejectedError](a.writeLabel("1", "A")); !ok || rejected.Code != 400 {
		t.Errorf("got %v, want a rejection with 400", rejected)
	}
	a.wantLabels("")
}

func TestAppStatePatchWithAWrongHashIsNeverSent(t *testing.T) {
	t.Parallel()
	a := newSyncedAccount(t)
	repeated := appstate.BuildLabelEdit("1", "A", 1, false)
	repeated.Mutations = slices.Repeat(repeated.Mutations, 2)
	otherCollection := appstate.BuildPin(types.NewJID(friend, types.DefaultUserServer), true)
	for _, patch := range []appstate.PatchInfo{repeated, otherCollection} {
		err := a.session.appSync.Write(testContext(t), labelCollection, func(context.Context) (appstate.PatchInfo, error) { return patch, nil })
		if err == nil || a.view().Verified != 0 {
			t.Errorf("got %v for %+v", err, patch)
		}
	}
}

func TestAppStateIsFetchedAgainWhenTheNextOwnerGetsAKey(t *testing.T) {
	t.Parallel()
	a := newSyncedAccount(t)
	a.must(a.writeLabel("1", "A"))
	a.setFaults(server.AppStateFaults{Keys: server.KeysWithheld})
	a.onPhone(phone.AppStateChange{NewKey: true, Label: &phone.LabelChange{ID: "1", Name: "B"}})
	a.wantError(a.writeLabel("1", "lost"), account.ErrAppStateNotReady)
	a.eventually("the request for the key", func() bool { return a.view().KeyRequests > 0 && a.emu.Devices()[0].Queued == 0 })
	a.failOver(func() {})
	a.setFaults(server.AppStateFaults{})
	a.waitReported("A B")
	a.must(a.writeLabel("1", "C"))
	a.wantLabels("C")
}

func TestContactThatThePhoneRemovesIsReported(t *testing.T) {
	t.Parallel()
	a := newSyncedAccount(t)
	count := func() int {
		entries, err := a.session.appSync.Read(testContext(t), appstate.WAPatchCriticalUnblockLow, appstate.IndexContact)
		a.must(err)
		return len(entries)
	}
	a.onPhone(phone.AppStateChange{Contacts: []phone.AddressBookEntry{{Number: friend, Name: "Ana"}}})
	if got := count(); got != 1 {
		t.Fatalf("got %d contacts, want 1", got)
	}
	a.onPhone(phone.AppStateChange{Contacts: []phone.AddressBookEntry{{Number: friend}}})
	a.eventually("the removal", func() bool { return count() == 0 })
	a.waitEvent(a.acct, 0, account.EventContactUpdate)
}
