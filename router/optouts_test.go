package router

import (
	"slices"
	"strconv"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
	"session-manager/router/keys"
)

func TestOptOutsAreListedWithoutAnOwner(t *testing.T) {
	t.Parallel()
	w := newFixture()
	w.outbox.optOuts = []account.OptOut{{Phone: "549", Source: account.OptOutByKeyword, CreatedAt: time.Unix(1e9, 0)}, {LID: "77"}}
	url := "http://" + start(t, w, nil).public + "/opt-outs"
	expect(t, "first page", fetch(t, "GET", url+"?limit=1", "", cliente), 200,
		`{"opt_outs":[{"phone":"549","lid":null,"source":"keyword","created_at":"2001-09-09T01:46:40.000Z"}],"next_cursor":"1"}`)
	expect(t, "last page", fetch(t, "GET", url+"?cursor=1", "", cliente), 200, `[{"phone":null,"lid":"77@lid"`, `"next_cursor":null`)
	expect(t, "bad cursor", fetch(t, "GET", url+"?cursor=%00", "", cliente), 400)
}

func TestOptOutsAreChangedOnTheOwner(t *testing.T) {
	t.Parallel()
	owner, session := startOwner(t, nil), newFakeSession(account.Snapshot{State: account.NotInitialized, Stopped: true})
	owner.fixture.session = session
	w := ownedBy(owner.peer)
	r := start(t, w, nil)
	url := "http://" + r.public + "/opt-outs/5491100000002"
	expect(t, "add", fetch(t, "PUT", url, "", cliente), 200, `{"phone":"5491100000002","lid":"77@lid","source":"api","created_at":"2001`)
	expect(t, "remove", fetch(t, "DELETE", url, "", cliente), 204)
	session.mu.Lock()
	if !slices.Equal(session.commands, []string{"opt out 5491100000002", "opt in 5491100000002"}) || session.woken.Load() > 0 {
		t.Errorf("commands %q, woken %d times", session.commands, session.woken.Load())
	}
	session.mu.Unlock()

	if scope := r.table.Route("DELETE /opt-outs/{number}").Scope; scope != keys.Control {
		t.Errorf("removing an opt-out needs the scope %s", scope)
	}
	testwait.Eventually(t, "the removal is audited", func() bool {
		entries, _ := w.AuditEntries(t.Context(), "", "", 9)
		return slices.ContainsFunc(entries, func(e account.AuditEntry) bool { return e.Method == "DELETE" && e.Path == "/opt-outs/*0002" })
	})

	for err, want := range map[error]int{
		account.ErrInvalidRecipient: 400, account.ErrStoreUnavailable: 503, ownership.ErrUnknownOutcome: 504,
	} {
		session.mu.Lock()
		session.commandErr = err
		session.mu.Unlock()
		expect(t, err.Error(), fetch(t, "PUT", url, "", cliente), want)
	}
}

func TestOptOutsAndLimitsCreateNoAccount(t *testing.T) {
	t.Parallel()
	w := newFixture()
	w.known, w.locations[51] = false, account.OwnerLocation{PlacementMine: true}
	url := "http://" + start(t, w, nil).public
	for _, route := range [][2]string{
		{"GET", "/opt-outs"}, {"PUT", "/opt-outs/549"}, {"DELETE", "/opt-outs/549"}, {"GET", "/session/limits"},
	} {
		expect(t, route[0]+" "+route[1], fetch(t, route[0], url+route[1], "", cliente), 404, "SESSION_NOT_FOUND")
	}
}

func TestSendingRulesRejectOnEveryAPI(t *testing.T) {
	t.Parallel()
	for _, row := range []struct {
		err          error
		code         int
		native, meta string
	}{
		{account.ErrOptedOut, 403, `"RECIPIENT_OPTED_OUT"`, `"code":131050`},
		{&account.NewChatError{Reason: account.WaitNewChatLimit, Until: time.Now().Add(time.Hour)}, 429, `"NEW_CHAT_LIMIT"`, `"code":131048`},
	} {
		nodes, session := sendingNodes(t)
		session.mu.Lock()
		session.sendErr = row.err
		session.mu.Unlock()
		for _, c := range []struct{ path, body, want string }{
			{nativeSend, body, row.native},
			{"/messages/3EB0/reaction", `{"chat":"5491100000002","emoji":"x"}`, row.native},
			{"/messages/3EB0/forward", sendBody(`"chat":"5491100000003"`), row.native},
			{cloudSend, sendBody(`"text":{"body":"hola"}`), row.meta},
		} {
			got := fetch(t, "POST", nodes[1]+c.path, c.body, cliente)
			expect(t, c.path, got, row.code, c.want)
			if wait, _ := strconv.Atoi(got.header.Get("Retry-After")); (wait > 60) != (row.code == 429) {
				t.Errorf("%v at %s: Retry-After is %d", row.err, c.path, wait)
			}
		}
	}
}

func TestLimitsAreShown(t *testing.T) {
	t.Parallel()
	nodes, session := sendingNodes(t)
	at := time.Unix(1e9, 0)
	const text = `"2001-09-09T01:46:40.000Z"`
	for want, limits := range map[string]account.Limits{
		`{"send_pace_ms":0,"outbox_pace_ms":3000,"new_chats":{"allowed":null,"used":null,"next_at":null,"paused_until":null},` +
			`"quota":null,"lock":null,"checked_at":null}`: {OutboxPace: 3 * time.Second},
		`"new_chats":{"allowed":5,"used":0,"next_at":null,"paused_until":` + text: {NewChatsAllowed: 5, PausedUntil: at},
		`"used":5,"next_at":` + text:                                         {NewChatsAllowed: 5, NewChatsUsed: 5, NextNewChat: at},
		`"quota":{"total":null,"used":2,"status":null,"cycle_ends_at":null}`: {Quota: &account.Quota{Total: -1, Used: 2}},
		`"quota":{"total":9,"used":9,"status":"CAPPED","cycle_ends_at":` + text: {
			Quota: &account.Quota{Total: 9, Used: 9, Status: "CAPPED", CycleEnd: at},
		},
		`"lock":{"active":true,"type":"ALL","until":` + text + `},"checked_at":` + text: {
			Lock: &account.Lock{Active: true, Type: "ALL", Until: at}, CheckedAt: at,
		},
	} {
		session.mu.Lock()
		session.limits = limits
		session.mu.Unlock()
		expect(t, "limits", fetch(t, "GET", nodes[1]+"/session/limits", "", cliente), 200, want)
	}
}
