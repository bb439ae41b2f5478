package endtoend_test

import (
	"maps"
	"net/http"
	"reflect"
	"slices"
	"testing"

	"session-manager/bench/emulator/server"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/sendrules"
)

// ruleChecks says how to find out whether a rule applies to a request. Package router checks the audit log's column.
var ruleChecks = map[sendrules.Rule]struct {
	enforce func(f *ruleFixture) // makes the rule reject everything that it applies to; optional
	applies func(f *ruleFixture, probe ruleProbe) bool
}{
	sendrules.OptOuts: {func(f *ruleFixture) { f.call("PUT", "/opt-outs/"+f.ana, nil, http.StatusOK, nil) }, isRejected},
	sendrules.Pace:    {func(f *ruleFixture) { f.set(settings{"send_pace_ms": 3_600_000}) }, isRejected},
	sendrules.Storage: {func(f *ruleFixture) { f.fill() }, isRejected},
	sendrules.NewChats: {func(f *ruleFixture) {
		f.set(settings{"new_chats_per_day": 1})
		f.create("/send", textTo(f.addPhone("Eva"), "the only new chat"))
	}, isRejected},
	sendrules.BotPause: {func(f *ruleFixture) {
		f.callPerson(f.ana)
		f.callPerson(f.group)
	}, isRejected},
	sendrules.Suspension: {func(f *ruleFixture) { f.setPlan(object{"suspended": true}) }, isRejected},
	sendrules.Idempotency: {nil, func(f *ruleFixture, probe ruleProbe) bool {
		f.mustPass(probe)
		return f.mustPass(probe)
	}},
	sendrules.Metrics: {nil, func(f *ruleFixture, probe ruleProbe) bool {
		before := f.countSends("sent")
		f.mustPass(probe)
		return f.countSends("sent") > before
	}},
}

func isRejected(_ *ruleFixture, probe ruleProbe) bool {
	passed, _ := probe()
	return !passed
}

func (f *ruleFixture) mustPass(probe ruleProbe) (replayed bool) {
	f.t.Helper()
	passed, replayed := probe()
	if !passed {
		f.t.Error("the request above fails although no rule is enforced")
	}
	return replayed
}

// TestSendingRules checks every cell of the table in package sendrules. The rules take turns, because they share the node's metrics.
func TestSendingRules(t *testing.T) {
	t.Parallel()
	options := cluster.Options{Nodes: 1, Embedded: true, NodeArgs: []string{"--account-storage", "1MB", cluster.AllowPrivate}}
	rules := slices.DeleteFunc(slices.Clone(sendrules.Rules), func(rule sendrules.Rule) bool { return rule == sendrules.Audit })
	node := startCluster(t, len(rules), options)

	for i, rule := range rules {
		t.Run(string(rule), func(t *testing.T) {
			f := newRuleFixture(&fixture{Cluster: node.Cluster, t: t, accounts: node.accounts[i : i+1]})
			f.isBot = rule == sendrules.BotPause
			probes := make(map[*sendrules.Kind]map[string]ruleProbe)
			for _, kind := range sendrules.Kinds {
				probes[kind] = f.probes(kind)
			}

			check := ruleChecks[rule]
			if check.enforce != nil {
				check.enforce(f)
			}
			for _, kind := range sendrules.Kinds {
				for _, route := range slices.Sorted(maps.Keys(probes[kind])) {
					want := kind.Obeys(rule) && (!f.isBot || slices.Contains(botRoutes, route))
					if got := check.applies(f, probes[kind][route]); got != want {
						t.Errorf("%s, %s: the rule applies: got %v, want %v", kind.Name, route, got, !got)
					}
				}
			}
		})
	}
}

func newRuleFixture(base *fixture) *ruleFixture {
	base.t.Helper()
	f := &ruleFixture{outboxFixture: base.withOutbox()}
	f.set(settings{"opt_out_keywords": []string{"stop"}, "opt_out_reply": "Bye"})
	// A paused webhook keeps the storage limit from pruning.
	f.call("POST", "/webhooks", object{"url": f.serveFile(nil), "events": []string{"message.sent"}, "paused": true}, http.StatusCreated, nil)

	f.ana = f.saveStoryContacts(f.node, f.c, 1)[0]
	f.group = f.create("/groups", groupWith(f.ana)).ID
	f.channel = f.create("/channels", object{"name": "News"}).ID
	return f
}

// inviteAtASlowPace creates a group whose three guests need invitations, of which only the first can leave during the request.
func (f *outboxFixture) inviteAtASlowPace() (guests []string, request keyedRequest, result keyedResult) {
	f.t.Helper()
	for range 3 {
		guest := f.addPhone("Guest")
		f.must(f.Emulator.SetGroupAddPolicy(waitCtx(f.t), guest, server.GroupAddPolicy{Code: 403}))
		guests = append(guests, guest)
	}
	f.set(settings{"send_pace_ms": 3_600_000})

	request = keyedRequest{"invite", "POST", "/groups", object{"subject": "Party", "participants": guests, "invite": true}}
	return guests, request, f.prepare(request)
}

// wantInvitedOnce waits until each guest has an invitation.
func (f *outboxFixture) wantInvitedOnce(guests []string) {
	f.t.Helper()
	for _, guest := range guests {
		f.must(f.Emulator.Accept(waitCtx(f.t), guest, f.wantChat(guest, "")[0].ID))
	}
}

func TestInvitationsThatCannotLeaveAreQueued(t *testing.T) {
	t.Parallel()
	onBothDatabases(t, func(t *testing.T, f *outboxFixture) {
		guests, request, first := f.inviteAtASlowPace()
		for i, r := range first.Results {
			if isQueued := i > 0; (r.Invite.OutboxID != "") != isQueued || (r.Invite.MessageID == "") != isQueued {
				t.Fatalf("got %+v, want one sent invitation and two queued ones", first.Results)
			}
		}
		if again, _ := f.doKeyed(f.node, request); !reflect.DeepEqual(again, first) {
			t.Errorf("the retry got %+v, want %+v", again, first)
		}

		f.set(settings{"send_pace_ms": 0})
		f.wantInvitedOnce(guests)
	})
}
