package endtoend_test

import (
	"bytes"
	"cmp"
	"net/http"

	"session-manager/bench/emulator/phone"
	"session-manager/node/lib/testwait"
)

// dayAction is something that happens during a working day. It acts on the product, and updates the model.
type dayAction struct {
	name  string
	times int // per day
	do    func(*workingDay, *customer)
}

var dayActions = []dayAction{
	{"the customer writes", 22, func(d *workingDay, c *customer) { d.customerWrites(c, d.text("question")) }},
	{"the customer calls, and nobody answers", 8, (*workingDay).customerCalls},
	{"the customer opts out", 7, (*workingDay).optOut},
	{"the customer opts in", 5, (*workingDay).optIn},
	{"the owner writes on the phone", 5, (*workingDay).ownerWrites},
	{"the owner reads on the phone", 4, (*workingDay).ownerReads},
	{"a bot sends", 18, func(d *workingDay, c *customer) { d.sendDirectly(c, nil) }},
	{"a bot replies unless it is paused", 8, (*workingDay).botReplies},
	{"an agent takes over from the bot", 3, (*workingDay).pauseBot},
	{"the chat is handed back to the bot", 4, (*workingDay).resumeBot},
	{"an agent sends", 6, (*workingDay).agentSends},
	{"an agent answers in Chatwoot", 6, (*workingDay).answerInChatwoot},
	{"an agent resolves the conversation", 14, (*workingDay).resolve},
	{"a caller repeats a send", 6, (*workingDay).repeatSend},
	{"a caller marks the chat as read", 14, (*workingDay).markRead},
	{"a caller adds the customer to the group", 12, (*workingDay).addToGroup},
	{"the customer writes while groups are ignored", 4, (*workingDay).writeWhileGroupsAreIgnored},
	{"a voice note is transcribed", 3, (*workingDay).transcribeNote},
	{"reminders are queued", 9, func(d *workingDay, c *customer) { d.remind(c, func() {}) }},
	{"reminders are queued, and the node is killed", 2, func(d *workingDay, c *customer) { d.remind(c, d.crash) }},
	{"an offer joins a paused batch", 8, (*workingDay).queueOffer},
	{"the paused batch is resumed", 6, (*workingDay).resumeOffers},
	{"the node restarts", 1, func(d *workingDay, _ *customer) { d.restartAs(currentProgram(d.t)) }},
}

// write sends a text from a phone, and returns its ID.
func (d *workingDay) write(from, to, text string) string {
	id, err := d.Emulator.Write(waitCtx(d.t), from, phone.SendRequest{To: to, Text: text})
	d.must(err)
	return id
}

func (d *workingDay) customerWrites(c *customer, text string) {
	id := d.write(c.number, d.number, text)
	d.waitStored(c, id)

	c.noReceipt = append(c.noReceipt, id)
	c.forWebhooks = append(c.forWebhooks, text)
	c.isKnown = true
	c.last = text
	c.unread++
	c.desk.incoming(text)
	if !c.isPaused {
		c.forBot = append(c.forBot, text)
	}
}

func (d *workingDay) customerCalls(c *customer) {
	d.missCall(c.number)
	c.hasCalled = true
	c.unreadCalls++
	c.desk.incoming("[Voice call, missed]")
}

func (d *workingDay) botReplies(c *customer) {
	if c.isPaused && d.wouldReach(c) == "" {
		d.wantError("POST", "/send", textTo(c.number, d.text("answer"), asBot()), http.StatusConflict, "BOT_PAUSED")
	} else {
		d.sendDirectly(c, asBot())
	}
}

// waitBursts precedes a pause or a person's answer, which would drop a waiting burst.
func (d *workingDay) waitBursts(c *customer) { d.bot.wantTexts(c.number, c.forBot...) }

func (d *workingDay) agentSends(c *customer) {
	d.waitBursts(c)
	d.sendDirectly(c, object{"by_person": true})
}

func (d *workingDay) pauseBot(c *customer) {
	d.waitBursts(c)
	d.call("PUT", "/chats/"+c.number+"/bot-pause", object{"minutes": 60}, http.StatusOK, nil)
	c.isPaused = true
}

func (d *workingDay) resumeBot(c *customer) {
	d.call("DELETE", "/chats/"+c.number+"/bot-pause", nil, http.StatusNoContent, nil)
	c.isPaused = false
}

func (d *workingDay) optOut(c *customer) {
	d.customerWrites(c, "STOP")
	if !c.hasGoodbye {
		c.gets(dayGoodbye, "automatic")
	}
	c.hasGoodbye = true
	c.optedOut = true
}

func (d *workingDay) optIn(c *customer) {
	d.customerWrites(c, "Start")
	c.hasGoodbye = false
	c.optedOut = false
}

func (d *workingDay) ownerWrites(c *customer) {
	d.inbox(d.number) // waits until the phone has the last message
	for range 4 {     // a reply within 3 s counts as a greeting
		d.nextSecond()
	}
	d.waitBursts(c)

	d.waitStored(c, d.write(d.number, c.number, d.text("owner")))
	c.gets(d.text("owner"), "phone")
	c.unread = 0
	c.unreadCalls = 0
	c.noReceipt = nil // the phone sends them
}

func (d *workingDay) ownerReads(c *customer) {
	if len(c.noReceipt) > 0 {
		d.must(d.Emulator.Read(waitCtx(d.t), d.number, phone.ReadRequest{IDs: c.noReceipt, To: c.number, Sender: c.number}))
		c.unreadCalls = 0
	}
	c.unread = 0
	c.noReceipt = nil
}

func (d *workingDay) sendDirectly(c *customer, fields object) {
	text := d.text("answer")
	key := d.text("key")
	body := textTo(c.number, text, fields)
	response := d.post(d.node, "/send", d.marshal(body), "Idempotency-Key", key, "Prefer", "wait=20")
	if code := d.reach(c); !d.wantOutcome(response, code) {
		d.waitBody(d.c, "/rejected-sends?limit=1&to="+c.number, code)
		return
	}

	origin := "api"
	if fields["by_person"] != nil {
		origin = "person"
	}
	c.gets(text, origin)
	c.unread = 0
	c.unreadCalls = 0
	c.lastSend = keyedRequest{key, "POST", "/send", body}
	c.lastResult = response.body
}

// wantOutcome checks that a request has failed with a code, or has succeeded if the code is empty. It reports the latter.
func (d *workingDay) wantOutcome(response rawResponse, code string) bool {
	d.t.Helper()
	succeeded := response.status < http.StatusBadRequest && !bytes.Contains(response.body, []byte(`"ok":false`))
	if succeeded != (code == "") || !bytes.Contains(response.body, []byte(code)) {
		d.t.Fatalf("got %d %s, want %s", response.status, response.body, cmp.Or(code, "success"))
	}
	return succeeded
}

// repeatSend must get the first result whatever has happened since, and changes nothing.
func (d *workingDay) repeatSend(c *customer) {
	if c.lastResult == nil {
		return
	}
	if _, got := d.roundTrip(d.node, "", c.lastSend); !bytes.Equal(got, c.lastResult) {
		d.t.Fatalf("got %s, want %s", got, c.lastResult)
	}
}

func (d *workingDay) markRead(c *customer) {
	d.call("POST", "/chats/"+c.number+"/read", nil, http.StatusNoContent, nil)
	d.wantReadReceipts(c)
}

func (d *workingDay) wantReadReceipts(c *customer) {
	for _, id := range c.noReceipt {
		testwait.Eventually(d.t, "the read receipt for "+id, func() bool { return d.hasReadReceipt(id) })
	}
	c.unread = 0
	c.unreadCalls = 0
	c.noReceipt = nil
}

func (d *workingDay) addToGroup(c *customer) {
	if !c.isMember {
		body := d.marshal(object{"action": "add", "participants": []string{c.number}})
		c.isMember = d.wantOutcome(d.post(d.node, "/groups/"+d.group+"/participants", body, "Idempotency-Key", d.text("add")), d.reach(c))
	}
}

// remind queues two reminders, and calls meanwhile before it waits for them.
func (d *workingDay) remind(c *customer, meanwhile func()) {
	texts := []string{d.text("reminder"), d.text("second-reminder")}
	code := d.reach(c)
	if code == "RECIPIENT_OPTED_OUT" {
		d.wantError("POST", "/outbox", textTo(c.number, texts[0]), http.StatusForbidden, code)
		meanwhile()
		return
	}

	first := d.enqueue(textTo(c.number, texts[0], object{"tag": "reminders"}))
	second := d.enqueue(textTo(c.number, texts[1], object{"tag": "reminders"}))
	meanwhile()
	if code == "NEW_CHAT_LIMIT" {
		d.waitItem(first.ID, "queued new_chat_limit")
		d.call("DELETE", "/outbox?tag=reminders", nil, http.StatusOK, nil)
		return
	}

	d.waitItem(second.ID, "sent")
	c.gets(texts[0], "outbox")
	c.gets(texts[1], "outbox")
}

// queueOffer adds an item to the customer's own batch, which stays paused through the following steps.
func (d *workingDay) queueOffer(c *customer) {
	if c.optedOut {
		return
	}
	if len(c.offers) == 0 {
		d.closeHours()
		defer d.openHours()
	}

	text := d.text("offer")
	c.offers = append(c.offers, offer{d.enqueue(textTo(c.number, text, object{"tag": c.number})).ID, text})
	if len(c.offers) == 1 {
		d.changeBatch(c.number, object{"paused": true})
	}
}

// resumeOffers applies the rules as they are now, not as they were when the offers were queued.
func (d *workingDay) resumeOffers(c *customer) {
	if len(c.offers) == 0 {
		return
	}
	d.changeBatch(c.number, object{"paused": false})

	switch code := d.reach(c); code {
	case "NEW_CHAT_LIMIT":
		d.waitItem(c.offers[0].id, "queued new_chat_limit")
		d.changeBatch(c.number, object{"paused": true})
		return
	case "":
		for _, o := range c.offers {
			d.waitItem(o.id, "sent")
			c.gets(o.text, "outbox")
		}
	default:
		d.waitItem(c.offers[len(c.offers)-1].id, "failed "+code)
	}
	c.offers = nil
}

func (d *workingDay) crash() {
	d.must(d.node.Restart(testCtx(d.t)))
	_, err := d.Client().WaitReady(waitCtx(d.t), d.c)
	d.must(err)
}
