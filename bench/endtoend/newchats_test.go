package endtoend_test

import (
	"bytes"
	"fmt"
	"net/http"
	"strconv"
	"testing"
	"time"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/server"
	"session-manager/bench/testkit/cluster"
)

func (f *outboxFixture) limits() (limits cluster.Limits) {
	f.t.Helper()
	f.call("GET", "/session/limits", nil, http.StatusOK, &limits)
	return limits
}

func (f *outboxFixture) wantNewChats(used, allowed int) {
	f.t.Helper()
	var limits cluster.Limits
	response := f.call("GET", "/session/limits", nil, http.StatusOK, &limits)
	if n := limits.NewChats; n.Used == nil || n.Allowed == nil || *n.Used != used || *n.Allowed != allowed ||
		(n.NextAt != nil) != (used >= allowed) {
		f.t.Errorf("got %s, want %d of %d new chats used", response, used, allowed)
	}
}

// wantEnd checks that a limit that began after start lasts for d. WhatsApp's times are whole seconds.
func (f *outboxFixture) wantEnd(what string, end *time.Time, start time.Time, d time.Duration) {
	f.t.Helper()
	if end == nil || end.Before(start.Add(d-time.Second)) || end.After(time.Now().Add(d+time.Second)) {
		f.t.Errorf("%s is %v, want %v after %v", what, end, d, start)
	}
}

// befriend makes a phone send its privacy token and a message, as it does when its owner starts a chat.
func (f *outboxFixture) befriend(number string) {
	f.t.Helper()
	f.must(f.Emulator.SendToken(waitCtx(f.t), number, cluster.NumberOf(f.c)))
	f.hear(number, "hola")
}

// announceLock makes WhatsApp notify the account of the state of its lock on new chats.
func (f *outboxFixture) announceLock(lock object) {
	f.t.Helper()
	update := f.marshal(object{"data": object{"xwa2_notify_account_reachout_timelock": lock}})
	f.must(f.sendStanza(waitCtx(f.t), f.c, "notification", object{"type": "mex", "id": "lock", "from": "jid:s.whatsapp.net"},
		fmt.Sprintf(`[{"tag":"update","content":%q}]`, update)))
}

// rejections returns how many of the account's messages WhatsApp has rejected.
func (f *outboxFixture) rejections() (n int) {
	f.t.Helper()
	events, err := f.Emulator.Events(waitCtx(f.t), 0)
	f.must(err)
	for _, e := range events {
		if e.Kind == referee.KindMessageFailed && e.Number == cluster.NumberOf(f.c) {
			n++
		}
	}
	return n
}

func TestNewChatLimitCoversBothWaysOfSending(t *testing.T) {
	t.Parallel()
	onBothDatabases(t, func(t *testing.T, f *outboxFixture) {
		ben, eva, leo, mia := f.addPhone("Ben"), f.addPhone("Eva"), f.addPhone("Leo"), f.addPhone("Mia")
		f.set(settings{"new_chats_per_day": 2})
		start := time.Now()
		f.wantError("POST", "/send", textTo("5491199999999", "to nobody"), http.StatusNotFound, "NOT_ON_WHATSAPP")
		f.sendVia(f.node, "POST", "/send", f.c, textTo(f.ana, "the first chat"))
		f.wantNewChats(1, 2)
		f.deliver(ben, "the second chat")
		f.wantNewChats(2, 2)
		f.wantEnd("next_at", f.limits().NewChats.NextAt, start, 24*time.Hour)

		r := f.post(f.node, "/send", f.marshal(textTo(eva, "rejected")))
		seconds, _ := strconv.Atoi(r.header.Get("Retry-After"))
		if r.status != http.StatusTooManyRequests || !bytes.Contains(r.body, []byte("NEW_CHAT_LIMIT")) || seconds < 23*60*60 {
			t.Errorf("got %d %s with Retry-After %d, want NEW_CHAT_LIMIT for a day", r.status, r.body, seconds)
		}
		f.call("POST", "/N/messages", object{"to": eva, "text": object{"body": "rejected"}}, http.StatusTooManyRequests, nil)
		held := make(map[string]string)
		for _, to := range []string{eva, leo, mia} {
			held[to] = f.enqueue(textTo(to, "held")).ID
			f.waitItem(held[to], "queued new_chat_limit")
		}
		f.enqueue(textTo(eva, "behind it"))

		// Chats that are already counted, and groups, are free.
		group, err := f.Emulator.AddGroup(waitCtx(t), "friends", []string{ben, cluster.NumberOf(f.c)})
		f.must(err)
		for _, to := range []string{withoutNine(f.ana), server.LIDOf(ben) + "@lid", group} {
			f.deliver(to, "free")
			f.sendVia(f.node, "POST", "/send", f.c, textTo(to, "free"))
		}

		f.hear(eva, "hola")
		f.wantChat(eva, "held", "behind it")
		f.wantNewChats(2, 2)
		f.set(settings{"new_chats_per_day": 3})
		f.wantChat(leo, "held")
		f.deliver(eva, "a reply")
		f.waitItem(held[mia], "queued new_chat_limit")
		f.call("DELETE", "/contacts/"+leo+"/data", nil, http.StatusNoContent, nil)
		f.wantNewChats(3, 3)
		f.set(settings{"new_chats_per_day": nil})
		f.wantChat(mia, "held")
	})
}

func TestPersonWithAPrivacyTokenIsNotNew(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.Postgres, 1).withOutbox()
	ben := f.addPhone("Ben")
	f.set(settings{"new_chats_per_day": 1})
	f.must(f.Emulator.SendToken(waitCtx(t), ben, cluster.NumberOf(f.c)))
	f.hear(f.ana, "hola") // the account handles the token first
	f.deliver(ben, "hola")
	f.wantNewChats(0, 1)
}

func TestConcurrentSendsCannotExceedTheNewChatLimit(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.Postgres, 1).withOutbox()
	const people, allowed = 6, 2
	f.set(settings{"new_chats_per_day": allowed})
	var numbers []string
	for range people {
		numbers = append(numbers, f.addPhone("Someone"))
	}
	results := make(chan error, people)
	for _, to := range numbers {
		go func() {
			_, err := f.Client().Send(waitCtx(t), f.c, cluster.Message{To: to, Text: "hola"})
			results <- err
		}()
	}
	sent := 0
	for range people {
		if err := <-results; err == nil {
			sent++
		} else if !hasStatus(err, http.StatusTooManyRequests) {
			t.Error(err)
		}
	}
	if sent != allowed {
		t.Errorf("%d chats were started, want %d", sent, allowed)
	}
}

// After one rejection, the outbox tries no other new chat, because each further rejection counts against the number.
func TestRejectionByWhatsAppHoldsNewChats(t *testing.T) {
	t.Parallel()
	const cycle = 5 * time.Hour
	for name, row := range map[string]struct {
		fault    fault.Fault
		rejected string // the summary of the rejected item
		pause    time.Duration
	}{
		"463 with a lock":    {fault.Fault{Kind: fault.Reachout, ForMS: cycle.Milliseconds()}, "sending restriction", cycle},
		"463 without a lock": {fault.Fault{Kind: fault.Reachout}, "failed RECIPIENT_REFUSED", time.Hour},
		"475":                {fault.Fault{Kind: fault.Quota, ForMS: cycle.Milliseconds()}, "sending restriction", cycle},
		"429":                {fault.Fault{Kind: fault.Nack, Code: 429, Count: 1}, "sending", time.Hour},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := joinShared(t, cluster.Postgres, 1).withOutbox()
			ben, eva := f.addPhone("Ben"), f.addPhone("Eva")
			f.befriend(f.ana)
			start := time.Now()
			f.inject(row.fault)
			rejected, held := f.enqueue(textTo(ben, "rejected")), f.enqueue(textTo(eva, "held"))
			f.waitItem(rejected.ID, row.rejected)
			f.waitItem(held.ID, "queued restriction")
			f.deliver(f.ana, "an existing chat")
			f.wantEnd("paused_until", f.limits().NewChats.PausedUntil, start, row.pause)

			f.befriend(eva)
			f.wantChat(eva, "held")
			f.wantChat(ben)
			if n := f.rejections(); n != 1 {
				t.Errorf("WhatsApp rejected %d messages, want 1", n)
			}
		})
	}
}

func TestLiftedLockReleasesNewChats(t *testing.T) {
	t.Parallel()
	onPostgres(t, func(t *testing.T, f *outboxFixture) {
		const duration = 5 * time.Hour
		ben := f.addPhone("Ben")
		start := time.Now()
		f.inject(fault.Fault{Kind: fault.Reachout, ForMS: duration.Milliseconds()})
		rejected, held := f.enqueue(textTo(f.ana, "rejected")), f.enqueue(textTo(ben, "held"))
		f.waitItem(held.ID, "queued restriction")
		lock := f.limits().Lock
		if lock == nil || !lock.Active || lock.Type != "RESTRICT_ALL_COMPANIONS" {
			t.Fatalf("got the lock %+v, want an active one", lock)
		}
		f.wantEnd("the end of the lock", lock.Until, start, duration)

		f.endFault(fault.Reachout)
		f.announceLock(object{"is_active": false})
		f.waitItem(rejected.ID, "sent")
		f.wantChat(f.ana, "rejected")
		f.wantChat(ben, "held")
		if limits := f.limits(); limits.Lock == nil || limits.Lock.Active || limits.NewChats.PausedUntil != nil {
			t.Errorf("after the lock was lifted, got %+v with the lock %+v", limits, limits.Lock)
		}
	})
}

func TestNewChatsResumeWhenALockEnds(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.Postgres, 1).withOutbox()
	end := time.Now().Add(3 * time.Second).Truncate(time.Second)
	f.announceLock(object{"is_active": true, "time_enforcement_ends": fmt.Sprint(end.Unix())})
	f.waitEvent(f.c, func(e *envelope) bool { return e.Event == "session.restriction" })
	f.deliver(f.ana, "held")
	if at := f.wantChat(f.ana, "held")[0].At; at.Before(end) {
		t.Errorf("the message arrived at %v, but the lock lasted until %v", at, end)
	}
}

func TestLimitsShowWhatsAppsQuota(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.Postgres, 1).withOutbox()
	const cycle = 48 * time.Hour
	f.set(settings{"outbox_pace_ms": nil, "send_pace_ms": 1})
	start := time.Now()
	f.inject(fault.Fault{Kind: fault.Quota, Chats: 1, ForMS: cycle.Milliseconds()})
	var first cluster.Limits
	response := f.call("GET", "/session/limits", nil, http.StatusOK, &first)
	if q := first.Quota; first.OutboxPaceMS != 3000 || first.SendPaceMS != 1 || first.NewChats.Allowed != nil || first.NewChats.Used != nil ||
		q == nil || q.Total == nil || *q.Total != 1 || q.Used != 0 || first.Lock == nil || first.Lock.Active || first.CheckedAt == nil {
		t.Fatalf("got %s", response)
	}
	f.wantEnd("cycle_ends_at", first.Quota.CycleEndsAt, start, cycle)

	f.sendVia(f.node, "POST", "/send", f.c, textTo(f.ana, "uses up the quota"))
	if cached := f.call("GET", "/session/limits", nil, http.StatusOK, nil); cached != response {
		t.Errorf("got %s, want the cached %s", cached, response)
	}
	f.set(settings{"send_pace_ms": nil})
	f.wantError("POST", "/send", textTo(f.addPhone("Ben"), "hola"), http.StatusTooManyRequests, "REACHOUT_LOCKED")
	if q := f.limits().Quota; q == nil || q.Used != 1 || q.Status != "CAPPED" {
		t.Errorf("after a rejection, got the quota %+v, want a fresh one that is used up", q)
	}
	f.waitItem(f.enqueue(textTo(f.addPhone("Eva"), "held")).ID, "queued restriction") // the outbox learns from a direct send

	f.call("POST", "/session/stop", nil, http.StatusOK, nil)
	f.wantEnd("paused_until of the stopped account", f.limits().NewChats.PausedUntil, start, cycle)
}
