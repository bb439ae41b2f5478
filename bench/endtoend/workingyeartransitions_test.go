package endtoend_test

import (
	"log/slog"
	"net/http"
	"slices"
	"time"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/lib/testwait"
	"session-manager/node/store"
	"session-manager/node/store/seal"
)

// transition is an event in the life of an account. It lets customers write meanwhile, updates the model, and leaves the account on its
// way to READY.
type transition struct {
	name string // for -year-transitions
	do   func(*workingYear)
}

var yearTransitions = []transition{
	{"relink", func(y *workingYear) { y.relinkAfter(func() {}) }},
	{"kill-unlinked", func(y *workingYear) { y.relinkAfter(y.killUnlinked) }},
	{"erase-unlinked", (*workingYear).eraseUnlinked},
	{"answer-unlinked", (*workingYear).answerUnlinked},
	{"greeting", (*workingYear).greetNewCustomers},
	{"lost-chunk", (*workingYear).loseChunk},
	{"kill-recovering", (*workingYear).killRecovering},
	{"wrong-phone", (*workingYear).linkWrongPhone},
	{"new-number", (*workingYear).changeNumber},
	{"logout", (*workingYear).logOut},
	{"skip", (*workingYear).skipGap},
	{"stop", (*workingYear).stopAndStart},
	{"ban", (*workingYear).ban},
	{"suspend", (*workingYear).suspend},
	{"kill", (*workingYear).kill},
	{"restore", (*workingYear).restore},
	{"erase", (*workingYear).eraseCustomers},
	{"keys", (*workingYear).changeKeys},
	{"outage", (*workingYear).outage},
	{"pause", (*workingYear).pausedOutage},
	{"expiry", (*workingYear).expire},
	{"new-tenant", (*workingYear).changeTenant},
}

func (y *workingYear) relinkAfter(event func()) {
	y.unlink()
	y.meanwhile(arrivesAtRelink)
	event()
	y.link()
}

func (y *workingYear) killUnlinked() {
	y.tell("The node is killed, and starts again.")
	y.must(y.node.Restart(testCtx(y.t)))
	y.checkState("DISCONNECTED_LOGOUT")
}

// eraseUnlinked erases a customer whose last messages are only on the phone. The customer never returns.
func (y *workingYear) eraseUnlinked() {
	i := 1 + y.random.IntN(2)
	c := y.customers[i]
	y.relinkAfter(func() {
		y.erase(c)
		y.erased = append(y.erased, y.names[c])
		y.written -= len(c.forWebhooks)
		y.loseUndelivered(c)
	})

	y.settle()
	y.customers[i] = y.newCustomer()
}

// answerUnlinked has a gap in which a customer edits a stored question and asks another, which the owner answers on the phone.
func (y *workingYear) answerUnlinked() {
	c := y.customers[0]
	y.ask(c)
	y.checkReceivers(inOrder)
	y.written = 0
	y.unlink()
	y.arrival = arrivesAtRelink

	y.tell("%s edits that question.", y.names[c])
	edit := phone.SendRequest{To: y.number, ID: c.noReceipt[len(c.noReceipt)-1], Text: y.text("correction")}
	_, err := y.Emulator.Edit(waitCtx(y.t), c.number, edit)
	y.must(err)
	y.texts[c] = append(y.texts[c], edit.Text)
	c.desk.add("note: " + y.names[c] + " edited a message:\n\n" + edit.Text)

	y.ask(c)
	y.answered = y.text("question")
	c.forBot = y.delivered[c].forBot
	y.tell("The owner answers on the phone.")
	y.ownerWrites(c)
	y.written++

	y.meanwhile(arrivesAtRelink)
	y.link()
}

func (y *workingYear) changeNumber() {
	y.unlink()
	y.meanwhile(neverArrives)

	y.number = cluster.NumberOf(newAccountID())
	y.link()
	for _, c := range y.customers {
		c.isPaused = false
		c.noReceipt = nil
	}
}

func (y *workingYear) logOut() {
	y.nextSecond()
	y.command("logout")
	y.checkState("DISCONNECTED_LOGOUT")
	y.meanwhile(arrivesAtRelink)
	y.link()
}

// skipGap turns the recovery off for one gap. An account that imports its history would get the messages anyway.
func (y *workingYear) skipGap() {
	if y.hasHistory {
		return
	}

	y.set(settings{"recover_missed": false})
	y.unlink()
	y.meanwhile(optOutArrives)
	y.link()

	y.settle()
	y.set(settings{"recover_missed": true})
}

func (y *workingYear) stopAndStart() {
	y.command("stop")
	y.checkState("NOT_INITIALIZED")
	y.meanwhile(arrivesAtLogin)
	y.command("start")
}

func (y *workingYear) ban() {
	y.tell("WhatsApp bans the number for an hour.")
	y.must(y.Emulator.SetFault(waitCtx(y.t), fault.Fault{Kind: fault.Ban, Number: y.number}))
	y.checkState("DISCONNECTED_BANNED")
	y.meanwhile(arrivesAtLogin)

	y.tell("The ban ends.")
	y.must(y.Emulator.ClearFaults(waitCtx(y.t)))
	y.command("restart")
}

// suspend has due offers and a restart during a suspension, in which a STOP counts but gets no reply.
func (y *workingYear) suspend() {
	y.closeHours()
	y.arrival = arrivesAtLogin
	y.queueOffers()

	y.tell("The account is suspended, and the node is killed and starts again.")
	y.setPlan(object{"suspended": true, "transcribe_minutes_per_day": 5})
	y.openHours()
	y.must(y.node.Restart(testCtx(y.t)))
	y.checkState("READY")

	y.arrival = arrivesNow
	for _, c := range y.customers {
		y.ask(c)
	}
	c := y.customers[1]
	y.tell("%s writes STOP.", y.names[c])
	y.say(c, "STOP")
	y.written++
	c.optedOut = true
	y.waitBodyAt(y.node, "/metrics", `sends_total{outcome="account_suspended"} 1`)
	y.checkBacklog()

	y.tell("The account is resumed.")
	y.setPlan(object{"suspended": false})
	y.waitBodyAt(y.node, "/session/plan", `"transcribe_minutes_per_day":5`)
}

func (y *workingYear) kill() {
	c := y.customers[0]
	y.ask(c)
	y.tell("Reminders are queued for %s, and the node is killed and starts again.", y.names[c])
	y.remind(c, y.crash)

	y.tell("The node is killed.")
	y.node.Kill()
	y.meanwhile(arrivesAtLogin)

	y.tell("The node starts.")
	y.must(y.node.Start(testCtx(y.t)))
}

// restore recovers from a continuous backup that has due offers. What customers write meanwhile is unreadable until their phones repeat it.
func (y *workingYear) restore() {
	for _, c := range y.customers { // otherwise the notice of an unreadable message might release Chatwoot's withheld messages
		y.ask(c)
	}
	y.checkReceivers(inOrder)
	y.ignoresUnreadable = true

	y.closeHours()
	y.arrival = arrivesAtLogin
	y.queueOffers()
	y.tell("The node is killed, and loses its database.")
	y.node.Kill()
	restore := y.backUp()
	y.customersWrite()

	y.tell("The backup is restored, and the node starts on hold.")
	restore()
	y.runCLI("accept-backup", "--store", y.Store.URL(), "--hold", "--keep-outbox", "--yes")
	y.must(y.node.Start(testCtx(y.t)))
	y.waitBody(y.c, "/session", "ON_HOLD")
	y.openHours()

	y.tell("The hold ends, and the node restarts.") // a running node would take 15 s to notice
	y.terminate(y.node)
	y.runCLI("resume", "--store", y.Store.URL())
	y.must(y.node.Start(testCtx(y.t)))
}

// eraseCustomers erases one customer who keeps writing, and one who never returns.
func (y *workingYear) eraseCustomers() {
	y.erase(y.customers[y.random.IntN(2)])

	gone := y.customers[2]
	y.erase(gone)
	y.erased = append(y.erased, y.names[gone])
	y.customers[2] = y.newCustomer()
	y.meanwhile(arrivesNow)
}

func (y *workingYear) outage() {
	y.setReceiversDown(true)
	y.meanwhile(arrivesNow)
	y.checkBacklog()

	y.setReceiversDown(false)
	y.checkReceivers(inAnyOrder)
}

// pausedOutage is an outage during which the tenant pauses the webhooks.
func (y *workingYear) pausedOutage() {
	y.setReceiversDown(true)
	y.setWebhooksPaused(true)
	y.meanwhile(arrivesNow)
	y.checkBacklog()

	y.setReceiversDown(false)
	y.setWebhooksPaused(false)
	y.checkReceivers(inAnyOrder)
}

func (y *workingYear) setWebhooksPaused(isPaused bool) {
	y.tell("A caller sets paused to %v on all webhooks.", isPaused)
	for _, w := range y.webhookHealth() {
		y.call("POST", "/webhooks/"+w.ID+"/pause", object{"paused": isPaused}, http.StatusOK, nil)
	}
}

// expire is an outage that lasts longer than the retention.
func (y *workingYear) expire() {
	before := y.webhookHealth()
	y.setReceiversDown(true)
	y.meanwhile(arrivesNow)
	for _, c := range y.customers {
		y.wantChat(c.number, c.shown...)
	}

	y.tell("The retention deletes all events, and the node restarts.")
	_, err := y.node.Terminate(testCtx(y.t))
	y.must(err)
	y.pruneEvents()
	y.must(y.node.Start(testCtx(y.t)))

	y.checkExpired(before)
	for _, c := range y.customers {
		y.loseUndelivered(c)
	}
	y.setReceiversDown(false)
}

// pruneEvents runs the retention's job, because a node would do so only after a minute, and only for events that are an hour old.
func (y *workingYear) pruneEvents() {
	s, err := store.Open(waitCtx(y.t), store.Config{URL: y.Store.URL(), Process: seal.CommandProcess, Log: slog.New(slog.DiscardHandler)})
	y.must(err)
	defer s.Close()

	_, err = s.Pruner.PruneEvents(waitCtx(y.t), 0, 10_000)
	y.must(err)
}

// changeTenant gives the account's ID to another business, which has the same customers.
func (y *workingYear) changeTenant() {
	y.tell("The account is deleted, with a scheduled offer.")
	y.enqueue(textTo(y.customers[0].number, y.text("offer"), nextWeek()))
	y.deleteUntilErased(y.c, "/session")
	y.erased = append(y.erased, y.text("offer"), y.number)

	y.arrival = neverArrives
	y.customersWrite()
	for _, c := range y.customers {
		y.markErased(c)
		*c = customer{number: c.number, shown: c.shown}
	}
	clear(y.delivered)

	y.number = cluster.NumberOf(newAccountID())
	y.link()
	y.checkNothingInherited()

	y.formerEndpoints = append(y.formerEndpoints, y.endpoints...)
	y.setUpTenant(y.outboxFixture)
	y.meanwhile(arrivesNow)
}

func (y *workingYear) command(name string) {
	y.tell("A caller requests POST /session/%s.", name)
	y.call("POST", "/session/"+name, nil, http.StatusOK, nil)
}

func (y *workingYear) unlink() {
	y.nextSecond()
	y.tell("The phone unlinks the account.")
	y.must(y.Emulator.Unlink(waitCtx(y.t), y.number, y.device().Device))
	y.checkState("DISCONNECTED_LOGOUT")
}

func (y *workingYear) link() {
	y.tell("The number %s is linked.", y.number)
	_, err := y.Pair(testCtx(y.t), y.c, y.number)
	y.must(err)
	y.waitImport()
}

// waitImport waits until the account has acknowledged the phone's history.
func (y *workingYear) waitImport() {
	testwait.Eventually(y.t, "the phone's history", func() bool {
		device := y.device()
		return !device.Fresh && device.Queued == 0
	})
}

func (y *workingYear) device() server.DeviceInfo {
	devices, err := y.Emulator.Devices(waitCtx(y.t))
	y.must(err)
	if len(devices) != 1 {
		y.t.Fatalf("got the linked devices %+v, want one", devices)
	}
	return devices[0]
}

func (y *workingYear) erase(c *customer) {
	y.tell("%s is erased.", y.names[c])
	y.deleteUntilErased(y.c, "/contacts/"+c.number+"/data")
	y.markErased(c)
	if item, ok := y.queued[c]; ok {
		y.erased = append(y.erased, item.text)
		delete(y.queued, c)
	}
	c.isPaused = false
	c.noReceipt = nil

	y.checkErased()
	y.nextSecond()
}

// markErased adds the unique texts of a customer's chat to what must be gone.
func (y *workingYear) markErased(c *customer) {
	y.erased = append(y.erased, y.texts[c]...)
	isCommon := func(text string) bool { return text == dayGoodbye || text == longGreeting }
	y.erased = append(y.erased, slices.DeleteFunc(slices.Clone(c.shown), isCommon)...)
}

// nextSecond separates earlier messages from later ones, because WhatsApp's timestamps are whole seconds.
func (f *fixture) nextSecond() {
	now := time.Now().Unix()
	testwait.Eventually(f.t, "the next second", func() bool { return time.Now().Unix() > now })
}
