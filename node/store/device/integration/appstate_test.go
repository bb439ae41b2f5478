package integration_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/appstate"
	"go.mau.fi/whatsmeow/proto/waServerSync"
	"go.mau.fi/whatsmeow/proto/waSyncAction"
	"go.mau.fi/whatsmeow/proto/waSyncdSnapshotRecovery"
	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"
	waLog "go.mau.fi/whatsmeow/util/log"
	"google.golang.org/protobuf/proto"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/device"
	"session-manager/node/store/storetest"
)

// observedStore calls observe after each write, which is wherever an owner could die.
type observedStore struct {
	wastore.AppStateStore
	observe func()
}

func (o observedStore) PutAppStateVersion(ctx context.Context, name string, version uint64, hash [128]byte) error {
	defer o.observe()
	return o.AppStateStore.PutAppStateVersion(ctx, name, version, hash)
}

func (o observedStore) DeleteAppStateVersion(ctx context.Context, name string) error {
	defer o.observe()
	return o.AppStateStore.DeleteAppStateVersion(ctx, name)
}

func (o observedStore) DeleteAppStateMutationMACs(ctx context.Context, name string, indexMACs [][]byte) error {
	defer o.observe()
	return o.AppStateStore.DeleteAppStateMutationMACs(ctx, name, indexMACs)
}

func (o observedStore) PutAppStateMutationMACs(ctx context.Context, name string, v uint64, added []wastore.AppStateMutationMAC) error {
	defer o.observe()
	return o.AppStateStore.PutAppStateMutationMACs(ctx, name, v, added)
}

// The test runs whatsmeow's own processor, so it also fails if a new version changes the order of its calls.
func TestAppStateVersionIsNeverStoredWithoutItsMACs(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		_, device, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		const name = appstate.WAPatchRegularLow
		keyID := []byte("k")
		storetest.Must(t, device.AppStateKeys.PutAppStateSyncKey(ctx, keyID, wastore.AppStateSyncKey{Data: make([]byte, 32), Fingerprint: keyID}))
		var seen []string
		processor := appstate.NewProcessor(&wastore.Device{AppStateKeys: device.AppStateKeys, AppState: observedStore{device.AppState, func() {
			seen = append(seen, fmt.Sprintf("version %s with %s MACs",
				storetest.Column(t, s, "SELECT COALESCE(max(version), 0) FROM whatsmeow_app_state_version")[0],
				storetest.Column(t, s, "SELECT count(*) FROM whatsmeow_app_state_mutation_macs")[0]))
		}}}, waLog.Noop)
		mutation := func(op waServerSync.SyncdMutation_SyncdOperation, person int) *waServerSync.SyncdMutation {
			raw, err := processor.EncodePatch(ctx, keyID, appstate.HashState{}, appstate.BuildPin(storetest.Phone(person), true))
			var patch waServerSync.SyncdPatch
			storetest.Must(t, errors.Join(err, proto.Unmarshal(raw, &patch)))
			return &waServerSync.SyncdMutation{Operation: &op, Record: patch.Mutations[0].Record}
		}
		version := func(n uint64) *waServerSync.SyncdVersion { return &waServerSync.SyncdVersion{Version: &n} }
		const set, remove = waServerSync.SyncdMutation_SET, waServerSync.SyncdMutation_REMOVE
		_, _, err := processor.DecodePatches(ctx, &appstate.PatchList{
			Name: name,
			Snapshot: &waServerSync.SyncdSnapshot{
				Version: version(3), Records: []*waServerSync.SyncdRecord{mutation(set, 1).Record, mutation(set, 2).Record},
			},
			Patches: []*waServerSync.SyncdPatch{
				{Version: version(4), Mutations: []*waServerSync.SyncdMutation{mutation(remove, 1)}},
				{Version: version(5)},
				{Version: version(6), Mutations: []*waServerSync.SyncdMutation{mutation(remove, 2), mutation(set, 3), mutation(set, 4)}},
				{Version: version(7), Mutations: []*waServerSync.SyncdMutation{mutation(set, 5), mutation(set, 5)}},
			},
		}, appstate.HashState{}, false)
		storetest.Must(t, err)
		_, err = processor.ProcessRecovery(ctx, &waSyncdSnapshotRecovery.SyncdSnapshotRecovery{
			CollectionName: proto.String(string(name)), CollectionLthash: make([]byte, 128),
			Version: &waSyncdSnapshotRecovery.SyncdVersion{Version: proto.Uint64(9)},
			MutationRecords: []*waSyncdSnapshotRecovery.SyncdPlainTextRecord{
				{KeyID: keyID, Mac: make([]byte, 32), Value: &waSyncAction.SyncActionData{Index: []byte(`["pin_v1"]`)}},
			},
		})
		storetest.Must(t, err)
		want := []string{
			"version 0 with 0 MACs", "version 3 with 2 MACs", "version 4 with 1 MACs", "version 5 with 1 MACs", "version 6 with 2 MACs",
			"version 7 with 3 MACs", "version 0 with 0 MACs", "version 9 with 1 MACs",
		}
		if got := slices.Compact(seen); !slices.Equal(got, want) {
			t.Errorf("the store went through\n%q, want\n%q", got, want)
		}

		tooShort := []wastore.AppStateMutationMAC{{IndexMAC: keyID, ValueMAC: keyID}}
		if err := storetest.StorePatch(ctx, device.AppState, string(name), 10, nil, tooShort); err == nil {
			t.Error("an invalid MAC was stored")
		}
		if got, _, err := device.AppState.GetAppStateVersion(ctx, string(name)); got != 9 || err != nil {
			t.Errorf("got version %d and %v after its MACs were rejected, want 9", got, err)
		}
	})
}

// wantValues checks the paths and data of the values of the collection "regular" that have a prefix.
func wantValues(t *testing.T, a *store.Account, prefix string, want ...string) {
	t.Helper()
	values, err := a.Collections.CollectionValues(storetest.Context(t), "regular", []byte(prefix))
	var got []string
	for _, v := range values {
		got = append(got, string(v.Path)+"="+string(v.Data))
	}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("got the values %q and %v, want %q", got, err, want)
	}
}

func TestCollectionIsUpdatedAndReplaced(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, device, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		follows := func() bool {
			next, _ := storetest.AcquireWithoutRaise(s, 5, 10)
			_, err := next.Container.Device(ctx)
			storetest.Must(t, err)
			return next.Collections.MayHaveCollections()
		}
		if follows() {
			t.Error("a new account follows a collection")
		}
		storetest.Must(t, a.Collections.FollowCollection(ctx, *device.ID, "regular"))
		if c, followed, err := a.Collections.Collection(ctx, "regular"); c != (account.Collection{}) || !followed || err != nil || !follows() {
			t.Errorf("got %+v, %t and %v before the first fetch", c, followed, err)
		}

		requested, second := time.Unix(1_800_000_000, 0).UTC(), storetest.CollectionWith(2, "ab", "añ")
		second.MACs[string(storetest.MACOf("aa"))], second.Values = nil, append(second.Values, account.CollectionValue{Path: []byte("aa")})
		storetest.Must(t, errors.Join(a.Collections.UpdateCollection(ctx, *device.ID, "regular",
			storetest.CollectionWith(1, "a", "aa", "ab", "b")),
			a.Collections.UpdateCollection(ctx, *device.ID, "regular", second),
			a.Collections.PutRecoveryRequest(ctx, *device.ID, "regular", requested)))
		wantValues(t, a, "a", "a=1", "ab=2", "añ=2")
		for chat, want := range map[string][]byte{"a": storetest.MACOf("1"), "aa": nil, "ab": storetest.MACOf("2")} {
			if got, err := a.Collections.CollectionMAC(ctx, "regular", storetest.MACOf(chat)); !bytes.Equal(got, want) || err != nil {
				t.Errorf("got the MAC %x and %v for %s, want %x", got, err, chat, want)
			}
		}

		replacement := storetest.CollectionWith(3, "ac")
		replacement.Replace = true
		storetest.Must(t, a.Collections.UpdateCollection(ctx, *device.ID, "regular", replacement))
		wantValues(t, a, "a", "ac=3")
		want := account.Collection{Synced: true, Version: 3, Hash: replacement.Hash, RecoveryRequested: requested}
		if got, _, err := a.Collections.Collection(ctx, "regular"); got != want || err != nil {
			t.Errorf("got %+v and %v, want %+v", got, err, want)
		}
		if got := storetest.Column(t, s, "SELECT count(*) FROM collection_macs"); got[0] != "1" {
			t.Errorf("got %s MACs after a replacement with one", got[0])
		}
	})
}

func TestCollectionRecordsWhetherItIsVerified(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, device, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		storetest.Must(t, a.Collections.FollowCollection(ctx, *device.ID, "regular"))

		for _, unverified := range []bool{true, false} {
			update := storetest.CollectionWith(1, "a")
			update.Unverified = unverified
			storetest.Must(t, a.Collections.UpdateCollection(ctx, *device.ID, "regular", update))

			want := account.Collection{Synced: true, Unverified: unverified, Version: 1, Hash: update.Hash}
			if got, _, err := a.Collections.Collection(ctx, "regular"); got != want || err != nil {
				t.Errorf("got %+v and %v, want %+v", got, err, want)
			}
		}
	})
}

func TestAppStateKeyIDsAreThoseOfOneDevice(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, device, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		_, other, _ := storetest.PairedAccount(t, s, 6, 11, "5491100000002")
		key := wastore.AppStateSyncKey{Data: storetest.MACOf("key"), Fingerprint: []byte{1}, Timestamp: 1}
		storetest.Must(t, device.AppStateKeys.PutAppStateSyncKey(ctx, []byte("ours"), key))
		storetest.Must(t, other.AppStateKeys.PutAppStateSyncKey(ctx, []byte("theirs"), key))

		if ids, err := a.Collections.AppStateKeyIDs(ctx, *device.ID); len(ids) != 1 || string(ids[0]) != "ours" || err != nil {
			t.Errorf("got %q and %v", ids, err)
		}
	})
}

func TestAppStateMACIsFoundWithoutReadingItsCollection(t *testing.T) {
	t.Parallel()
	s := storetest.Open(t, "sqlite:"+filepath.Join(t.TempDir(), "store.db"), "n1")
	for _, statement := range []string{ // whatsmeow's
		"SELECT value_mac FROM whatsmeow_app_state_mutation_macs WHERE jid=$1 AND name=$2 AND index_mac=$3 ORDER BY version DESC LIMIT 1",
		"DELETE FROM whatsmeow_app_state_mutation_macs WHERE jid=$1 AND name=$2 AND index_mac IN ($3, $4)",
	} {
		if plan := strings.Join(storetest.PlanOnSQLite(t, s, statement), "; "); !strings.Contains(plan, "index_mac=?") {
			t.Errorf("%s\nhas the plan %s", statement, plan)
		}
	}
}

func TestLargeCollectionIsNotSyncedUntilItsLastBatch(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, linked, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		storetest.Must(t, errors.Join(a.Collections.FollowCollection(ctx, *linked.ID, "regular"),
			a.Collections.UpdateCollection(ctx, *linked.ID, "regular", storetest.CollectionWith(1, "old"))))
		chats := make([]string, device.CollectionBatchSize+1)
		for i := range chats {
			chats[i] = fmt.Sprint("chat ", i)
		}
		u := storetest.CollectionWith(2, chats...)
		u.Replace = true
		last := &u.Values[len(chats)-1]
		path := last.Path
		last.Path = nil // violates NOT NULL
		if err := a.Collections.UpdateCollection(ctx, *linked.ID, "regular", u); err == nil {
			t.Fatal("the last batch was stored")
		}
		if c, _, err := a.Collections.Collection(ctx, "regular"); c.Synced || err != nil {
			t.Errorf("got %+v and %v after half an update", c, err)
		}
		last.Path = path
		storetest.Must(t, a.Collections.UpdateCollection(ctx, *linked.ID, "regular", u))
		if c, _, err := a.Collections.Collection(ctx, "regular"); !c.Synced || c.Hash != u.Hash || err != nil {
			t.Errorf("got %+v and %v after the whole update", c, err)
		}
		for _, table := range []string{"collection_macs", "collection_values"} {
			if got := storetest.Column(t, s, "SELECT count(*) FROM "+table); got[0] != fmt.Sprint(len(chats)) {
				t.Errorf("%s has %s rows, want %d", table, got[0], len(chats))
			}
		}
	})
}

func TestCollectionsGoWithTheirDevice(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		for i, restriction := range []account.Restriction{{}, {Code: 403, Reason: "locked", Since: time.Now()}} {
			a, device, _ := storetest.PairedAccount(t, s, 5+ownership.Cliente(i), 10, storetest.Phone(9000+i).User)
			follow := func(device types.JID) error {
				return errors.Join(a.Collections.FollowCollection(ctx, device, "regular"),
					a.Collections.UpdateCollection(ctx, device, "regular", storetest.CollectionWith(1, "a")))
			}
			storetest.Must(t, errors.Join(follow(*device.ID), device.Save(ctx)))
			wantValues(t, a, "a", "a=1")
			if err := follow(storetest.Phone(1)); !errors.Is(err, account.ErrNotReady) {
				t.Errorf("got %v for another device", err)
			}
			storetest.Must(t, a.Purge.Unlink(ctx, restriction))
			if err := follow(*device.ID); !errors.Is(err, account.ErrNotReady) {
				t.Errorf("got %v for a fetch that ended after the unlink", err)
			}
			for _, table := range []string{"collections", "collection_macs", "collection_values"} {
				if got := storetest.Column(t, s, "SELECT count(*) FROM "+table); got[0] != "0" {
					t.Errorf("%s has %s rows after an unlink with %+v", table, got[0], restriction)
				}
			}
		}
	})
}

// The MACs must stay, because the hash of the next patch is computed from them.
func TestErasingAPersonDeletesTheirValuesButNotTheMACs(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, device, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		u := storetest.CollectionWith(1, "chat", "star", "label", "other")
		u.Values[0].Chat, u.Values[1].Sender, u.Values[2].Chat = storetest.Phone(1).String(), storetest.Phone(1).String(), ""
		for i := range u.Values {
			u.Values[i].Path = append([]byte("/"), u.Values[i].Path...)
		}
		storetest.Must(t, errors.Join(a.Collections.FollowCollection(ctx, *device.ID, "regular"),
			a.Collections.UpdateCollection(ctx, *device.ID, "regular", u), a.Purge.ErasePerson(ctx, []string{storetest.Phone(1).String()}, nil)))
		wantValues(t, a, "/", "/label=1", "/other=1")
		if got := storetest.Column(t, s, "SELECT count(*) FROM collection_macs"); got[0] != "4" {
			t.Errorf("got %s MACs, want all 4", got[0])
		}
	})
}
