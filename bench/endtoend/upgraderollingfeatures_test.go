package endtoend_test

import (
	"crypto/rand"
	"fmt"
	"slices"

	"session-manager/bench/testkit/cluster"
	"session-manager/node/codes"
)

// rollingFeature is something that must hold throughout a rolling upgrade. It is called once, while all nodes run the old release. After
// each restart, its check is called with each node; isUpgraded tells them apart.
type rollingFeature func(*rollingFixture) (check func(*cluster.Node))

// rollingFeatures lists what must hold beside every release since 1.0. Each new feature adds a row, which shows that the feature is either
// refused or harmless there.
var rollingFeatures = []rollingFeature{
	(*rollingFixture).ordinaryRequestsWork,  // harmless
	(*rollingFixture).settingsSurvive,       // harmless
	(*rollingFixture).webhookOptionsSurvive, // harmless
	(*rollingFixture).repliesResetUnread,    // harmless
	(*rollingFixture).versionsAreShown,      // harmless
	(*rollingFixture).usageIsCounted,        // harmless

	(*rollingFixture).pollsWithAddedOptionsAreRead, // harmless
	(*rollingFixture).disappearingMessagesOpen,     // harmless
	(*rollingFixture).missedCallsAreListed,         // harmless
	(*rollingFixture).erasedPeopleCanWriteAgain,    // harmless

	(*rollingFixture).rejectedSendsAreListed, // harmless
	(*rollingFixture).searchFindsMessages,    // harmless
	(*rollingFixture).transcribeLimitNeeds12, // refused before 1.2
}

// unknownTo10 lists what happens to the features in usedBeside11 when the old release is 1.0.
var unknownTo10 = []rollingFeature{
	(*rollingFixture).plansAreRefused,
	(*rollingFixture).keyChangesAreRefused,
	(*rollingFixture).bucketsAreRefused,
	(*rollingFixture).addressedGroupsAreRefused,
	(*rollingFixture).ignoringGroupsIsRefused,
	(*rollingFixture).transcriptionIsRefused,
	(*rollingFixture).recoverMissedSurvives,
}

func (f *rollingFixture) versionsAreShown() func(*cluster.Node) {
	isFrom10 := f.oldRelease == release10
	rollback := object{"possible": true, "release": "1.0", "kept": true}
	if !isFrom10 {
		rollback["release"] = "1.1" // usedBeside11 has ended the rollback to 1.0
	}
	if f.oldRelease == release12 {
		rollback = object{"possible": false, "release": "1.1"} // transcribeLimitNeeds12 has ended it
	}

	return func(n *cluster.Node) {
		if !f.isUpgraded[n] {
			return
		}

		got := f.request(n, "GET", "/cluster", nil, 200)
		if want := (object{"rollback": rollback}); !includes(got, want) {
			f.t.Fatalf("GET /cluster at %s is %v, want %v", n.Name(), got, want)
		}

		for _, other := range f.Nodes() {
			want := object{"name": other.Name(), "version": "1.0", "keep_rollback": f.isUpgraded[other]}
			if f.isUpgraded[other] || !isFrom10 {
				want["version"] = f.request(other, "GET", "/health", nil, 200)["version"]
			}
			if !slices.ContainsFunc(got["nodes"].([]any), func(listed any) bool { return includes(listed, want) }) {
				f.t.Fatalf("%s lists the nodes %v, want one with %v", n.Name(), got["nodes"], want)
			}
		}
	}
}

func (f *rollingFixture) plansAreRefused() func(*cluster.Node) {
	return func(n *cluster.Node) {
		want := map[bool]int{true: 409, false: 404}[f.isUpgraded[n]]
		response, text := f.roundTrip(n, "", keyedRequest{method: "PATCH", path: "/session/plan", body: object{"suspended": true}})
		if response.StatusCode != want {
			f.t.Fatalf("a suspension at %s: %s %s, want %d", n.Name(), response.Status, text, want)
		}
	}
}

func (f *rollingFixture) transcribeLimitNeeds12() func(*cluster.Node) {
	if f.oldRelease == release12 {
		want := object{"transcribe_minutes_per_day": 500.0}
		f.request(f.Nodes()[0], "PATCH", "/session/plan", want, 200)
		return func(n *cluster.Node) { f.changeOneField(n, "/session/plan", want, "suspended", false) }
	}

	return func(n *cluster.Node) {
		if f.isUpgraded[n] {
			f.mustDo(n, "PATCH", "/session/plan", f.accounts[0], object{"transcribe_minutes_per_day": 5}, 409, nil)
		}
	}
}

// rejectedSendsAreListed checks that an upgraded node records a rejection by an owner of either release.
func (f *rollingFixture) rejectedSendsAreListed() func(*cluster.Node) {
	return func(n *cluster.Node) {
		if !f.isUpgraded[n] {
			return
		}

		ben := f.addPhone("Ben")
		f.request(n, "PUT", "/opt-outs/"+ben, nil, 200)
		f.mustDo(n, "POST", "/send", f.accounts[0], textTo(ben, "offer"), codes.RecipientOptedOut.Status, nil)
		f.waitBodyAt(n, "/rejected-sends?to="+ben, codes.RecipientOptedOut.Name)
	}
}

// searchFindsMessages checks that an upgraded node finds what an owner of either release has stored.
func (f *rollingFixture) searchFindsMessages() func(*cluster.Node) {
	return func(n *cluster.Node) {
		if !f.isUpgraded[n] {
			return
		}

		id := f.sendInbound(f.accounts[0], "find me")
		f.waitBodyAt(n, "/search?q="+id, `"message_id":"`+id)
	}
}

func (f *rollingFixture) settingsSurvive() func(*cluster.Node) {
	const path = "/session/settings"
	want := f.request(f.Nodes()[0], "PATCH", path, object{
		"device_name": "Shop", "new_chats_per_day": 500, "opt_out_keywords": []string{"stop"}, "opt_out_reply": "OK",
	}, 200)

	return func(n *cluster.Node) { f.changeOneField(n, path, want, "label", rand.Text()) }
}

func (f *rollingFixture) webhookOptionsSurvive() func(*cluster.Node) {
	want := object{
		"url": f.serveFile(nil), "events": []any{"poll.vote"}, "ignore": []any{"@g.us"}, "signature": "github",
		"timeout_seconds": 7.0, "max_attempts": 4.0, "unless_bot_paused": true, "history": false,
	}
	path := fmt.Sprint("/webhooks/", f.request(f.Nodes()[0], "POST", "/webhooks", want, 201)["id"])

	return func(n *cluster.Node) { f.changeOneField(n, path, want, "metadata", object{"change": rand.Text()}) }
}

// changeOneField changes a field in want and, through one node, in a resource. Every node must then show all fields of want.
func (f *rollingFixture) changeOneField(n *cluster.Node, path string, want object, field string, value any) {
	f.t.Helper()
	want[field] = value
	f.request(n, "PATCH", path, object{field: value}, 200)

	for _, reader := range f.Nodes() {
		if got := f.request(reader, "GET", path, nil, 200); !includes(got, want) {
			f.t.Fatalf("after a change at %s, GET %s at %s is\n%v\nwant\n%v", n.Name(), path, reader.Name(), got, want)
		}
	}
}
