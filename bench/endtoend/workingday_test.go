package endtoend_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
)

const (
	dayNewChats = 3
	dayGoodbye  = "You will get no more messages."
)

// workingDay runs one account with all protections turned on, and keeps a model of what each customer and the agents must see.
type workingDay struct {
	*bridgeFixture
	number string // the linked number
	group  string
	bot    *burstRecorder

	waitStored func(c *customer, id string) // waits until the account has a message of the customer's chat

	step      int
	customers []*customer
	newChats  int
}

// customer is the model of one person's chat with the account.
type customer struct {
	number string

	optedOut   bool
	hasGoodbye bool // their current opt-out has been confirmed
	isKnown    bool // they have written, or have been counted as a new chat
	isMember   bool
	isPaused   bool // a person has taken over from the bot

	shown     []string // the texts on their phone
	last      string   // the text of the chat's last message
	unread    int
	noReceipt []string // the IDs of their messages that have no read receipt yet

	hasCalled   bool
	unreadCalls int

	lastSend   keyedRequest // the latest successful POST /send
	lastResult []byte

	forWebhooks []string // their texts
	forBot      []string // their texts that were written while the bot wasn't paused

	offers []offer // the items of their paused batch

	desk deskView
}

type offer struct{ id, text string }

// TestWorkingDay interleaves what customers, the phone's owner and callers do, in an order that the seed determines. After each step, the
// customer's phone, GET /chats and Chatwoot must match the model. A feature joins the test with a row in dayActions.
func TestWorkingDay(t *testing.T) {
	t.Parallel()
	seeds := 3
	if testbin.All() {
		seeds = 12
	}

	for seed := range uint64(seeds) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			d := startWorkingDay(t, []string{cluster.SQLite, cluster.Postgres}[seed%2])
			d.run(rand.New(rand.NewPCG(seed, seed)))
			d.wantNoNodeImpaired()
			d.wantNoFailedMessages()
			d.wantLogWithoutPrivateData()
		})
	}
}

func startWorkingDay(t *testing.T, store string) *workingDay {
	t.Helper()
	o := oneNode(store)
	o.NodeArgs = []string{"--account-storage", "1MB", "--store-key-file", createKeyFile(t), startTranscriber(t).flag, "--log-level=debug"}
	f := startForBridge(t, o)

	d := &workingDay{number: cluster.NumberOf(f.c)}
	d.waitStored = func(_ *customer, id string) { d.waitEventOf(d.c, id) }
	d.setUp(f)
	d.group = d.create("/groups", groupWith(d.ana)).ID
	d.set(settings{"new_chats_per_day": dayNewChats})
	return d
}

// setUp gives an account its Chatwoot, its bot and its keywords.
func (d *workingDay) setUp(f *outboxFixture) {
	d.bridgeFixture = f.withBridge(true, object{"mark_read": true, "resume_bot": true})
	d.set(settings{
		"send_pace_ms": 20, "outbox_pace_ms": 20,
		"opt_out_keywords": []string{"stop"}, "opt_in_keywords": []string{"start"}, "opt_out_reply": dayGoodbye,
	})
	d.bot = d.addBotWebhook(1)
}

func (d *workingDay) run(random *rand.Rand) {
	var actions []dayAction
	for _, action := range dayActions {
		actions = append(actions, slices.Repeat([]dayAction{action}, action.times)...)
	}
	random.Shuffle(len(actions), reflect.Swapper(actions))

	// Customers come and go, so that there are always strangers, and each one takes part in several steps.
	const stepsPerCustomer, active = 10, 2
	for step, action := range actions {
		if step%stepsPerCustomer == 0 {
			d.customers = append(d.customers, &customer{number: d.addPhone("Customer")})
		}
		c := d.customers[max(0, len(d.customers)-1-random.IntN(active))]

		d.step = step
		d.t.Logf("step %d, %s: %s", step, c.number, action.name)
		action.do(d, c)
		d.check(c)
	}

	for _, c := range d.customers {
		d.check(c)
		d.bot.wantTexts(c.number, c.forBot...)
	}
	d.wantNoViolations(0)
}

// wantLogWithoutPrivateData searches the debug log for the day's texts, for phone numbers and LIDs, and for encoded keys.
func (d *workingDay) wantLogWithoutPrivateData() {
	log := d.node.Log()
	if !strings.Contains(log, "<enc type=pkmsg") {
		d.t.Error("the debug log has no stanzas")
	}

	const texts = `\b[a-z]{3,}-\d{3}\b|Customer|` + dayGoodbye
	const numbers = `\b\d{13,15}\b|\d@(lid|s\.|g\.)`
	const keys = `[0-9a-fA-F]{64}|[\w+/]{43}=|\[(\d+ ){8}`
	private := regexp.MustCompile(texts + "|" + numbers + "|" + keys)
	for line := range strings.Lines(log) {
		if found := private.FindString(line); found != "" {
			d.t.Fatalf("the debug log has %q in %s", found, line)
		}
	}
}

// text returns a text that no other step uses, not even as a prefix.
func (d *workingDay) text(kind string) string { return fmt.Sprintf("%s-%03d", kind, d.step) }

// wouldReach returns the code with which the sending rules reject a request to reach a customer, or "".
func (d *workingDay) wouldReach(c *customer) string {
	switch {
	case c.optedOut:
		return "RECIPIENT_OPTED_OUT"
	case !c.isKnown && d.newChats == dayNewChats:
		return "NEW_CHAT_LIMIT"
	}
	return ""
}

// reach is like wouldReach, and counts a new chat in the model.
func (d *workingDay) reach(c *customer) string {
	code := d.wouldReach(c)
	if code == "" && !c.isKnown {
		d.newChats++
		c.isKnown = true
	}
	return code
}

// gets records a message from the account.
func (c *customer) gets(text, origin string) {
	c.desk.outgoing(text, origin)
	c.shown = append(c.shown, text)
	c.last = text
}

// check compares a customer's phone, their conversation, their chat and the group with the model.
func (d *workingDay) check(c *customer) {
	d.t.Helper()
	d.wantChat(c.number, c.shown...)
	d.checkDesk(c)

	d.checkListed(c, "/chats", c.unread)
	d.checkListed(c, "/chats?calls=true", c.unread+c.unreadCalls)

	group, err := d.Emulator.Group(waitCtx(d.t), d.group)
	d.must(err)
	if isMember := strings.Contains(fmt.Sprint(group.Participants), c.number); isMember != c.isMember {
		d.t.Fatalf("%s is in the group: got %v, want %v", c.number, isMember, c.isMember)
	}
}

// checkListed compares a customer's entry in a list of chats with the model.
func (d *workingDay) checkListed(c *customer, path string, unread int) {
	d.t.Helper()
	type chat struct {
		Phone  string
		Unread int
		Missed string                      `json:"missed_call_at"`
		Last   struct{ Type, Text string } `json:"last_message"`
	}
	want := fmt.Sprintf("a chat in %s with %d unread, ending with %q", path, unread, c.last)
	d.must(testkit.Await(waitCtx(d.t), want, func(context.Context) (bool, string, error) {
		var list struct{ Chats []chat }
		d.call("GET", path, nil, http.StatusOK, &list)

		var got chat
		if i := slices.IndexFunc(list.Chats, func(found chat) bool { return found.Phone == c.number }); i >= 0 {
			got = list.Chats[i]
		}
		endsRight := got.Last.Text == c.last || path != "/chats" && got.Last.Type == "missed_call"
		callIsRight := got.Phone == "" || (got.Missed != "") == c.hasCalled
		return got.Unread == unread && endsRight && callIsRight, fmt.Sprintf("%+v", got), nil
	}))
}
