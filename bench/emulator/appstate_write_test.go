package emulator

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/appstate"
	"go.mau.fi/whatsmeow/proto/waServerSync"
	"go.mau.fi/whatsmeow/proto/waSyncAction"
	"go.mau.fi/whatsmeow/types/events"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/control"
	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"
	"session-manager/bench/emulator/stanza"
	"session-manager/node/lib/testwait"
)

func TestPhoneShowsPatchesOfAllCollections(t *testing.T) {
	t.Parallel()
	f := newAppStateFixture(t)
	pn, lid, at := phoneJID(beto), lidJID(beto), time.Unix(1_800_000_000, 0)
	contact := &waSyncAction.SyncActionValue{ContactAction: &waSyncAction.ContactAction{FullName: proto.String("Beto Paz")}}
	f.write(
		appstate.BuildPin(pn, true), appstate.BuildArchive(lid, true, at, nil), appstate.BuildMarkChatAsRead(pn, false, at, nil),
		appstate.BuildMute(lid, true, 0), appstate.BuildStar(pn, pn, "A", false, true), appstate.BuildStar(pn, pn, "B", true, true),
		appstate.BuildStar(lid, lid, "A", false, false),
		appstate.BuildLabelChat(pn, "1", true), appstate.BuildLabelEdit("1", "Paid", 3, false),
		appstate.BuildLabelEdit("2", "Late", 4, false), appstate.BuildLabelChat(lid, "2", true), appstate.BuildLabelEdit("2", "", 0, true),
		appstate.BuildPin(lidJID(caro), true), appstate.BuildDeleteChat(lidJID(caro), at, nil, false),
		appstate.BuildSettingPushName("Shop"), patchOf(appstate.WAPatchCriticalUnblockLow, 2, contact, "contact", pn.String()),
	)
	got := f.view()
	got.Collections = nil
	f.wantEqual("view", got, phone.AppStateView{
		Name: "Shop", Labels: map[string]phone.LabelView{"1": {Name: "Paid", Color: 3}}, Contacts: map[string]string{beto: "Beto Paz"},
		Chats: map[string]phone.ChatView{
			beto: {Archived: true, Unread: true, MutedUntil: phone.MutedForever, Labels: []string{"1"}},
			caro: {Deleted: true, RemovedUpTo: at.Unix()},
		},
		Starred: []phone.StarView{{Chat: beto, ID: "B", FromMe: true}}, Problems: []string{}, AppStateCounts: phone.AppStateCounts{Verified: 16},
	})
	for _, name := range appstate.AllPatchNames {
		f.must(f.FetchAppState(t.Context(), name, true, false)) // the snapshots verify
	}
}

func TestPatchReachesTheOtherLinkedDevices(t *testing.T) {
	t.Parallel()
	e := startFull(t, Options{})
	addPhones(t, e, ana, beto)
	writer, reader := &appStateFixture{pair(t, e, ana), e}, pair(t, e, ana)
	for _, c := range []*client{writer.client, reader} {
		await(c, func(s *events.AppStateSyncComplete) bool { return s.Name == appstate.WAPatchRegularLow })
	}
	testwait.Eventually(t, "the initial sync to complete", func() bool { return !e.Devices()[1].Fresh })
	writer.write(appstate.BuildSettingPushName("Shop"))
	await(reader, func(s *events.PushNameSetting) bool { return s.Action.GetName() == "Shop" })
}

func TestChangesOnThePhoneReachLinkedDevices(t *testing.T) {
	t.Parallel()
	f := newAppStateFixture(t)
	ctl := control.Dial("http://" + f.e.Addr())
	defer ctl.Close()
	f.must(ctl.ChangeAppState(t.Context(), ana, phone.AppStateChange{
		Chat: beto, Archived: new(true), MutedUntil: new(int64(phone.MutedForever)), Unread: new(true), Clear: true,
		Star: &phone.StarChange{ID: "A", Starred: true}, Label: &phone.LabelChange{ID: "7", Name: "Paid"}, AddLabels: []string{"7"},
		Contacts: []phone.AddressBookEntry{{Number: beto, Name: "Beto"}},
	}))
	f.change(phone.AppStateChange{Chat: caro, ByNumber: true, Delete: true})
	lid := lidJID(beto)
	await(f.client, func(e *events.Archive) bool { return e.JID == lid && e.Action.GetArchived() })
	await(f.client, func(e *events.Pin) bool { return e.JID == lid && !e.Action.GetPinned() })
	await(f.client, func(e *events.Mute) bool { return e.JID == lid && e.Action.GetMuteEndTimestamp() == -1 })
	await(f.client, func(e *events.MarkChatAsRead) bool { return e.JID == lid && !e.Action.GetRead() })
	await(f.client, func(e *events.ClearChat) bool { return e.JID == lid })
	await(f.client, func(e *events.Star) bool { return e.ChatJID == lid && e.MessageID == "A" && e.Action.GetStarred() })
	await(f.client, func(e *events.LabelEdit) bool { return e.LabelID == "7" && e.Action.GetName() == "Paid" })
	await(f.client, func(e *events.LabelAssociationChat) bool {
		return e.JID == lid && e.LabelID == "7" && e.Action.GetLabeled()
	})
	await(f.client, func(e *events.Contact) bool { return e.JID == phoneJID(beto) && e.Action.GetFullName() == "Beto" })
	await(f.client, func(e *events.DeleteChat) bool { return e.JID == phoneJID(caro) })

	f.change(phone.AppStateChange{Chat: beto, Pinned: new(true)})
	await(f.client, func(e *events.Archive) bool { return e.JID == lid && !e.Action.GetArchived() })
	view, err := ctl.AppState(t.Context(), ana)
	f.must(err)
	f.wantEqual("view over HTTP", view.Chats, f.view().Chats)
	if chat := view.Chats[beto]; !chat.Pinned || chat.Archived || !chat.Cleared || len(view.Problems) > 0 {
		t.Errorf("got %+v", view)
	}
}

func TestInvalidAppStateRequestsChangeNothing(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	for _, c := range []struct {
		path, body string
		want       int
	}{
		{"", `{}`, 400}, {"", `{"chat":"` + beto + `"}`, 400}, {"", `{"name":"X","pinned":true}`, 400},
		{"", `{"name":"X","chat":"` + caro + `","pinned":true}`, 404}, {"", `{"chat":"` + beto + `","pinned":true,"archived":true}`, 400},
		{"", `{"label":{"id":"1"}}`, 400}, {"", `{"chat":"` + beto + `","star":{}}`, 400},
		{"/faults", `{"collection":"other"}`, 400}, {"/faults", `{"patch":"other"}`, 400}, {"/faults", `{"keys":"other"}`, 400},
		{"/faults", `{"page_size":-1}`, 400},
	} {
		if status, resp := call(t, e, "POST", "/phones/"+ana+"/app-state"+c.path, c.body); status != c.want {
			t.Errorf("%s %s: got %d %s, want %d", c.path, c.body, status, resp, c.want)
		}
	}
	if view, err := e.AppState(ana); err != nil || view.Name != "phone "+ana || len(view.Chats) > 0 {
		t.Errorf("got %+v, %v", view, err)
	}
}

func TestPhonePinsAtMostThreeChats(t *testing.T) {
	t.Parallel()
	f := newAppStateFixture(t)
	for i := range 3 {
		f.write(appstate.BuildPin(phoneJID(fmt.Sprint(5491154020090+i)), true))
	}
	if err := f.e.ChangeAppState(ana, phone.AppStateChange{Chat: beto, Pinned: new(true)}); !errors.Is(err, server.ErrConflict) {
		t.Errorf("pinning a fourth chat on the phone: got %v", err)
	}
	f.write(appstate.BuildPin(lidJID(beto), true))
	if view := f.view(); view.Chats[beto].Pinned || len(view.Problems) != 1 || view.Verified != 4 {
		t.Errorf("after a device pinned a fourth chat: got %+v", view)
	}
}

func TestPhoneIgnoresMalformedMutations(t *testing.T) {
	t.Parallel()
	f := newAppStateFixture(t)
	chat := lidJID(beto).String()
	pin := &waSyncAction.SyncActionValue{PinAction: &waSyncAction.PinAction{Pinned: new(true)}}
	low, high := appstate.WAPatchRegularLow, appstate.WAPatchRegularHigh
	f.write(
		patchOf(low, 4, pin, "pin_v1", chat), patchOf(low, 5, pin, "pin_v1"), patchOf(low, 5, pin, "pin_v1", "nobody"),
		patchOf(low, 3, pin, "archive", chat),
		patchOf(high, 6, &waSyncAction.SyncActionValue{ClearChatAction: &waSyncAction.ClearChatAction{}}, "clearChat", chat, "1", "0"),
		patchOf(low, 1, pin, "future_index"), // unknown, which isn't a problem
	)
	view := f.view()
	f.wantEqual("chat", view.Chats[beto], phone.ChatView{})
	if len(view.Problems) != 5 || view.Verified != 6 || view.Rejected != 0 {
		t.Errorf("got %+v", view)
	}
}

func TestOldVersionGetsConflictAndMissingPatchesInPages(t *testing.T) {
	t.Parallel()
	f := newAppStateFixture(t)
	f.setFaults(server.AppStateFaults{HoldPatches: true, PageSize: 2})
	for i := range 5 {
		f.change(phone.AppStateChange{Chat: beto, Unread: new(i%2 == 0)})
	}
	pin := f.encode(appstate.HashState{}, appstate.BuildPin(lidJID(beto), true))
	for _, c := range []struct {
		version, patches int
		more             string
	}{{0, 2, "true"}, {2, 2, "true"}, {4, 1, "false"}, {6, 0, "false"}} {
		resp, err := f.sendRaw(c.version, pin)
		f.must(err)
		conflict, patches := resp.GetChildByTag("error"), resp.GetChildByTag("patches")
		if stanza.Text(resp, "type") != "error" || stanza.Number(&conflict, "code") != 409 ||
			stanza.Text(resp, "has_more_patches") != c.more || len(patches.GetChildrenByTag("patch")) != c.patches {
			t.Errorf("version %d: got %v", c.version, resp)
		}
	}
	if _, err := f.sendRaw(5, []byte("not a patch")); !strings.Contains(fmt.Sprint(err), "400") {
		t.Errorf("a malformed patch: got %v", err)
	}
	f.must(f.FetchAppState(t.Context(), appstate.WAPatchRegularLow, false, false))
	if view := f.view(); view.Chats[beto].Pinned || view.Collections["regular_low"].Conflicts != 4 {
		t.Errorf("got %+v", view)
	}
}

func TestWhatsmeowRetriesAfterAConflict(t *testing.T) {
	t.Parallel()
	f := newAppStateFixture(t)
	f.setFaults(server.AppStateFaults{HoldPatches: true})
	f.change(phone.AppStateChange{Chat: beto, Unread: new(true)})
	f.must(f.FetchAppState(t.Context(), appstate.WAPatchRegularLow, false, false)) // doesn't see the held patch
	f.write(appstate.BuildPin(lidJID(beto), true))
	view := f.view()
	f.wantEqual("chat", view.Chats[beto], phone.ChatView{Pinned: true, Unread: true})
	f.wantEqual("conflicts", view.Collections["regular_low"].Conflicts, 1)
}

func TestBadPatchUnlinksEveryDevice(t *testing.T) {
	t.Parallel()
	type patch = waServerSync.SyncdPatch
	for reason, damage := range map[string]func(*patch){
		"wrong snapshot MAC": nil, // a correct encoding of a wrong hash
		"wrong patch MAC":    func(p *patch) { p.PatchMAC[0]++ },
		"wrong value MAC":    func(p *patch) { p.Mutations[0].Record.Value.Blob[0]++ },
		"wrong index MAC":    func(p *patch) { p.Mutations[0].Record.Index.Blob[0]++ },
		"wrong length":       func(p *patch) { p.Mutations[0].Record = &waServerSync.SyncdRecord{KeyID: p.KeyID} },
		"unknown key":        func(p *patch) { p.KeyID.ID[5]++ },
		"occurs twice":       func(p *patch) { p.Mutations = append(p.Mutations, p.Mutations[0]) },
	} {
		t.Run(reason, func(t *testing.T) {
			t.Parallel()
			f := newAppStateFixture(t)
			devices := []*client{f.client}
			var state appstate.HashState
			if damage == nil {
				state.Hash[0] = 1
				devices = append(devices, pair(t, f.e, ana))
			}
			var bad patch
			f.must(proto.Unmarshal(f.encode(state, appstate.BuildPin(lidJID(beto), true)), &bad))
			if damage != nil {
				damage(&bad)
			}
			encoded, err := proto.Marshal(&bad)
			f.must(err)
			_, _ = f.sendRaw(0, encoded) // the device may be unlinked before it gets the response
			for _, c := range devices {
				await[*events.LoggedOut](c, nil)
			}
			view := f.view()
			if view.Rejected != 1 || view.Verified != 0 || len(view.Chats) > 0 || !strings.Contains(fmt.Sprint(view.Problems), reason) {
				t.Errorf("got %+v", view)
			}
			f.wantEqual("linked devices", len(f.e.Devices()), 0)
			f.change(phone.AppStateChange{Chat: beto, Pinned: new(true)}) // the phone continues from the last good version
			f.wantEqual("version", f.view().Collections["regular_low"].Version, 1)
		})
	}
}

// A client that dies between storing a version and storing its MACs computes a wrong hash when it next replaces a value.
func TestVersionWithoutItsMACsLeadsToABadPatch(t *testing.T) {
	t.Parallel()
	f := newAppStateFixture(t)
	f.write(appstate.BuildPin(lidJID(beto), true))
	versions, name := f.Store.AppState, string(appstate.WAPatchRegularLow)
	version, hash, err := versions.GetAppStateVersion(t.Context(), name)
	f.must(err)
	f.must(versions.DeleteAppStateVersion(t.Context(), name)) // also deletes the MACs
	f.must(versions.PutAppStateVersion(t.Context(), name, version, hash))
	_, _ = f.sendRaw(1, f.encode(appstate.HashState{Version: version, Hash: hash}, appstate.BuildPin(lidJID(beto), false)))
	await[*events.LoggedOut](f.client, nil)
	f.wantEqual("counts", f.view().AppStateCounts, phone.AppStateCounts{Verified: 1, Rejected: 1})
}

func TestPatchFaultsApplyOnce(t *testing.T) {
	t.Parallel()
	for fault, stored := range map[server.PatchFault]bool{server.PatchReject: false, server.PatchError: true, server.PatchFailFetch: true} {
		t.Run(string(fault), func(t *testing.T) {
			t.Parallel()
			f := newAppStateFixture(t)
			f.setFaults(server.AppStateFaults{Collection: "regular_low", Patch: fault, PatchCount: 1})
			f.write(appstate.BuildMute(lidJID(beto), true, 0)) // another collection
			if err := f.SendAppState(t.Context(), appstate.BuildPin(lidJID(beto), true)); err == nil {
				t.Error("the write succeeded")
			}
			f.wantEqual("pinned", f.view().Chats[beto].Pinned, stored)
			f.write(appstate.BuildPin(lidJID(caro), true))
			f.wantEqual("the next patch", f.view().Chats[caro].Pinned, true)
		})
	}
}

func TestFetchFaultsLastUntilTheyAreReplaced(t *testing.T) {
	t.Parallel()
	f := newAppStateFixture(t)
	fetch := func() error { return f.FetchAppState(t.Context(), appstate.WAPatchRegularLow, true, false) }
	for _, c := range []struct {
		faults server.AppStateFaults
		want   error
	}{
		{server.AppStateFaults{FailFetches: true}, whatsmeow.ErrIQInternalServerError},
		{server.AppStateFaults{BrokenSnapshot: true}, appstate.ErrMismatchingLTHash},
		{server.AppStateFaults{WrongHash: true}, appstate.ErrMismatchingLTHash},
		{server.AppStateFaults{}, nil},
	} {
		f.setFaults(c.faults)
		f.change(phone.AppStateChange{Chat: beto, Unread: new(true)})
		if err := errors.Join(fetch(), fetch()); !errors.Is(err, c.want) {
			t.Errorf("%+v: got %v, want %v", c.faults, err, c.want)
		}
	}
}

func TestRecoveryRepairsABrokenSnapshotUnlessIgnored(t *testing.T) {
	t.Parallel()
	f := newAppStateFixture(t)
	f.write(appstate.BuildPin(lidJID(beto), true))
	f.setFaults(server.AppStateFaults{BrokenSnapshot: true, IgnoreRecovery: true})
	if err := f.FetchAppState(t.Context(), appstate.WAPatchRegularLow, true, false); !errors.Is(err, appstate.ErrMismatchingLTHash) {
		t.Fatal(err)
	}
	request := func() {
		_, err := f.SendPeerMessage(t.Context(), whatsmeow.BuildAppStateRecoveryRequest(appstate.WAPatchRegularLow))
		f.must(err)
	}
	request()
	f.wantEqual("recovery requests", f.view().RecoveryRequests, 1)
	f.change(phone.AppStateChange{Chat: caro, Pinned: new(true)})
	f.setFaults(server.AppStateFaults{BrokenSnapshot: true})
	request()
	recovery := await(f.client, func(s *events.AppStateSyncComplete) bool { return s.Recovery })
	f.wantEqual("version of the first recovery", recovery.Version, uint64(2))
	f.write(appstate.BuildPin(lidJID(beto), false))
	f.wantEqual("counts", f.view().AppStateCounts, phone.AppStateCounts{Verified: 2, RecoveryRequests: 2})
}

func TestNewKeyReplacesRecordsOfTheOldKey(t *testing.T) {
	t.Parallel()
	f := newAppStateFixture(t)
	f.write(appstate.BuildPin(lidJID(beto), true), appstate.BuildPin(lidJID(caro), true))
	f.setFaults(server.AppStateFaults{Keys: server.KeysOnRequest})
	f.change(phone.AppStateChange{NewKey: true, Chat: beto, Pinned: new(false)})
	await(f.client, func(e *events.Pin) bool { return !e.Action.GetPinned() })
	f.write(appstate.BuildPin(lidJID(beto), true)) // with the new key
	f.must(f.FetchAppState(t.Context(), appstate.WAPatchRegularLow, true, false))
	view := f.view()
	f.wantEqual("chats", view.Chats, map[string]phone.ChatView{beto: {Pinned: true}, caro: {Pinned: true}})
	f.wantEqual("counts", view.AppStateCounts, phone.AppStateCounts{Verified: 3, KeyRequests: 1})

	// whatsmeow leaves this entry's record under the old key. The socket may close before the response.
	_ = f.SendAppState(t.Context(), appstate.BuildPin(lidJID(caro), false))
	testwait.Eventually(t, "the rejection of the patch", func() bool { return f.view().Rejected == 1 })
}

func TestWithheldKeyArrivesWhenTheFaultEnds(t *testing.T) {
	t.Parallel()
	f := newAppStateFixture(t)
	f.setFaults(server.AppStateFaults{Keys: server.KeysWithheld})
	f.change(phone.AppStateChange{NewKey: true, Chat: beto, Pinned: new(true)})
	testwait.Eventually(t, "a key request", func() bool { return f.view().KeyRequests == 1 })
	if err := f.FetchAppState(t.Context(), appstate.WAPatchRegularLow, false, false); !errors.Is(err, appstate.ErrKeyNotFound) {
		t.Fatal(err)
	}
	f.setFaults(server.AppStateFaults{})
	await(f.client, func(e *events.Pin) bool { return e.Action.GetPinned() })
}

func TestWithheldKeyPostponesTheInitialSync(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana)
	f := &appStateFixture{pair(t, e, ana), e}
	f.setFaults(server.AppStateFaults{Keys: server.KeysWithheld})
	f.change(phone.AppStateChange{ShareKeys: true})
	if err := f.SendAppState(t.Context(), appstate.BuildSettingPushName("Shop")); err == nil {
		t.Fatal("the device has a key")
	}
	f.setFaults(server.AppStateFaults{})
	await(f.client, func(s *events.AppStateSyncComplete) bool { return s.Name == appstate.WAPatchRegularLow })
	f.write(appstate.BuildSettingPushName("Shop"))
	f.wantEqual("name", f.view().Name, "Shop")
}
