package emulator

import (
	"reflect"
	"testing"

	"go.mau.fi/whatsmeow/appstate"
	"go.mau.fi/whatsmeow/proto/waSyncAction"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"
	"session-manager/bench/emulator/stanza"
	"session-manager/node/lib/testwait"
)

// appStateFixture is a device of Ana's phone that has the app state key and has fetched all collections.
type appStateFixture struct {
	*client
	e *Emulator
}

func newAppStateFixture(t *testing.T) *appStateFixture {
	t.Helper()
	e := start(t, Options{})
	addPhones(t, e, ana, beto, caro)
	f := &appStateFixture{newClient(t, e, nil), e}
	f.EmitAppStateEventsOnFullSync = true
	f.AddEventHandler(f.waitForSharedKey)
	link(t, e, f.client, ana)
	f.change(phone.AppStateChange{ShareKeys: true})
	await(f.client, func(s *events.AppStateSyncComplete) bool { return s.Name == appstate.WAPatchRegularLow })
	return f
}

// waitForSharedKey holds up the stanzas after a key share until the device has a key. whatsmeow stores keys in the background. If the
// collections were announced first, it would request the key again, and fetch them all once more in the middle of the test.
func (f *appStateFixture) waitForSharedKey(event any) {
	message, ok := event.(*events.Message)
	if !ok || message.Message.GetProtocolMessage().GetAppStateSyncKeyShare() == nil {
		return
	}

	testwait.Eventually(f.t, "the device to store the key", func() bool {
		id, err := f.Store.AppStateKeys.GetLatestAppStateSyncKeyID(f.t.Context())
		return id != nil || err != nil // the query fails once the test has ended
	})
}

func (f *appStateFixture) must(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

func (f *appStateFixture) change(change phone.AppStateChange) {
	f.t.Helper()
	f.must(f.e.ChangeAppState(ana, change))
}

func (f *appStateFixture) setFaults(faults server.AppStateFaults) {
	f.t.Helper()
	f.must(f.e.SetAppStateFaults(ana, faults))
}

func (f *appStateFixture) write(patches ...appstate.PatchInfo) {
	f.t.Helper()
	for _, patch := range patches {
		f.must(f.SendAppState(f.t.Context(), patch))
	}
}

func (f *appStateFixture) view() phone.AppStateView {
	f.t.Helper()
	view, err := f.e.AppState(ana)
	f.must(err)
	return view
}

func (f *appStateFixture) wantEqual(what string, got, want any) {
	f.t.Helper()
	if !reflect.DeepEqual(got, want) {
		f.t.Errorf("%s: got %+v, want %+v", what, got, want)
	}
}

// sendRaw sends an encoded patch to regular_low and returns the collection node of the response.
func (f *appStateFixture) sendRaw(version int, patch []byte) (*node, error) {
	sync, err := sendIQ(f.t, f.client, "w:sync:app:state", "set", node{Tag: "sync", Content: []node{{
		Tag: "collection", Attrs: attrs{"name": "regular_low", "version": version}, Content: []node{{Tag: "patch", Content: patch}},
	}}})
	if err != nil {
		return nil, err
	}
	collection, _ := stanza.Child(sync, "collection")
	return collection, nil
}

// encode returns a patch that is based on state.
func (f *appStateFixture) encode(state appstate.HashState, patch appstate.PatchInfo) []byte {
	f.t.Helper()
	key, err := f.Store.AppStateKeys.GetLatestAppStateSyncKeyID(f.t.Context())
	f.must(err)
	encoded, err := appstate.NewProcessor(f.Store, f.Log).EncodePatch(f.t.Context(), key, state, patch)
	f.must(err)
	return encoded
}

func patchOf(name appstate.WAPatchName, version int32, value *waSyncAction.SyncActionValue, index ...string) appstate.PatchInfo {
	return appstate.PatchInfo{Type: name, Mutations: []appstate.MutationInfo{{Index: index, Version: version, Value: value}}}
}

func phoneJID(number string) types.JID { return types.NewJID(number, types.DefaultUserServer) }
