package endtoend_test

import (
	"cmp"
	"flag"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/account"
	"session-manager/node/lib/testwait"
)

var twiceSeeds = flag.String("twice-seeds", "0-2", "the seed or the range of seeds for TestConversationPlayedTwice")

// twice plays each step of a conversation with two accounts. One stays linked, and the other has gaps.
type twice struct {
	*fixture
	random       *rand.Rand
	live, gapped *twin
	chats        []*twinChat

	step     int
	gapStart int // the last step before the gap that hasn't been recovered yet, or 0
	story    []string
}

// twin is one of the two accounts.
type twin struct {
	*gapFixture
	ids map[int]string // the ID of each step's message
}

// twinChat is a customer, who has the same chat with both accounts. Messages are named by their steps.
type twinChat struct {
	name, number string
	openedAt     time.Time // when the chat's first step ended

	incoming, outgoing []int
	questions          []int // the incoming messages that can be edited or deleted
	poll               int
	hasMenu            bool // the account's last message is a menu
	startedInGap       bool // the customer was on the opt-out list, and wrote START in the gap
	isOvertaken        bool // someone wrote during a recovery, so the messages of later chunks are out of order
}

// TestConversationPlayedTwice checks that a gap leaves no difference in the chats. Any six consecutive seeds have, on both databases, one
// gap, two gaps, and a second gap that interrupts the recovery of the first.
func TestConversationPlayedTwice(t *testing.T) {
	t.Parallel()
	forSeeds(t, *twiceSeeds, func(t *testing.T, seed uint64) {
		w := startTwice(t, seed)
		w.playRound()
		w.playGap()

		switch seed % 3 {
		case 1:
			w.recoverGap()
			w.playRound()
			w.playGap()
		case 2:
			w.relink(phone.HistoryPolicy{Order: w.chunkOrder()[1:]})
			w.playGap()
		}
		w.recoverGap()

		w.playRound() // the gap must also have left the same menus open
		w.compare()
		w.wantAllTypesPlayed()
	})
}

func startTwice(t *testing.T, seed uint64) *twice {
	w := &twice{random: rand.New(rand.NewPCG(seed, seed))}
	t.Cleanup(func() { // registered first, so that the story follows the node's log
		if t.Failed() {
			t.Logf("-twice-seeds=%d\n%s", seed, strings.Join(w.story, "\n"))
		}
	})

	w.fixture = startClusterWith(t, 2, oneNode([]string{cluster.SQLite, cluster.Postgres}[seed%2]), "")
	newTwin := func(i int) *twin {
		f := &outboxFixture{fixture: w.fixture, c: w.accounts[i], node: w.runningNode()}
		f.set(settings{"send_pace_ms": 0})
		a := &twin{f.withGaps(), map[int]string{}}
		a.waitIdle()
		return a
	}
	w.live = newTwin(0)
	w.gapped = newTwin(1)
	w.setPolicy(phone.HistoryPolicy{})

	// Every action finds a chat to which it applies.
	for range 4 {
		c := w.addChat()
		w.ask(c)
		w.sendPoll(c)
		w.sendMenu(c)
	}
	w.say(w.chats[0], "STOP")
	return w
}

func (w *twice) addChat() *twinChat {
	name := fmt.Sprintf("Customer %c", 'A'+len(w.chats))
	c := &twinChat{name: name, number: w.addPhone(name)}
	w.chats = append(w.chats, c)
	return c
}

// playRound plays the actions of all event types in a random order, each in a random chat to which it applies.
func (w *twice) playRound() {
	var actions []twiceAction
	for _, e := range account.EventTypes {
		actions = append(actions, twiceActions[e.Name]...)
	}
	w.random.Shuffle(len(actions), reflect.Swapper(actions))

	for _, action := range actions {
		for _, i := range w.random.Perm(len(w.chats)) {
			if c := w.chats[i]; action.applies == nil || action.applies(w, c) {
				action.do(w, c)
				break
			}
		}
	}
}

// both plays a step with each account, and returns its number. do returns the ID of the step's message, if it has one.
func (w *twice) both(c *twinChat, what string, do func(a *twin) (string, error)) int {
	w.step++
	w.story = append(w.story, fmt.Sprintf("%03d %s %s.", w.step, c.name, what))

	for _, a := range []*twin{w.live, w.gapped} {
		id, err := do(a)
		w.must(err)
		a.ids[w.step] = id
		a.inbox(c.number) // waits until the phone has sent its receipts
		a.waitIdle()
	}
	c.openedAt = cmp.Or(c.openedAt, time.Now())
	return w.step
}

// waitIdle waits until the account's phone, and the account if it is linked, have handled all that was sent to them.
func (a *twin) waitIdle() {
	a.inbox(a.own)
	testwait.Eventually(a.t, "the account to acknowledge everything", func() bool {
		devices, err := a.Emulator.Devices(waitCtx(a.t))
		a.must(err)
		return !slices.ContainsFunc(devices, func(d server.DeviceInfo) bool {
			return strings.HasPrefix(d.Device, a.own+":") && (d.Fresh || d.Queued > 0)
		})
	})
}

func (w *twice) playGap() {
	if w.gapStart == 0 {
		w.compare()
		w.gapStart = w.step
	}

	w.nextSecond()
	w.story = append(w.story, "The account is unlinked.")
	w.gapped.unlink()
	w.playRound()
	w.nextSecond()
}

const twiceChunks = 4

func (w *twice) chunkOrder() []int {
	order := w.random.Perm(twiceChunks)
	for i := range order {
		order[i]++
	}
	return order
}

func (w *twice) setPolicy(policy phone.HistoryPolicy) {
	policy.Chunks = twiceChunks
	policy.Details = true
	w.must(w.Emulator.SetHistoryPolicy(waitCtx(w.t), w.gapped.own, policy))
}

func (w *twice) relink(policy phone.HistoryPolicy) {
	w.story = append(w.story, fmt.Sprintf("The account is linked, and will get the chunks %v of %d.", policy.Order, twiceChunks))
	w.setPolicy(policy)
	w.gapped.link(w.gapped.own)
	w.gapped.waitIdle()
}

// recoverGap links the account. A customer and a caller write before the phone sends the older part of its history.
func (w *twice) recoverGap() {
	w.relink(phone.HistoryPolicy{Order: w.chunkOrder(), Hold: true})
	overtaken := []*twinChat{pickOne(w.random, w.chats)}
	w.ask(overtaken[0])
	if c := pickOne(w.random, w.chats); !w.live.lists(c) && !w.gapped.lists(c) {
		w.sendMenu(c)
		overtaken = append(overtaken, c)
	}

	w.story = append(w.story, "The phone sends the chunks.")
	w.setPolicy(phone.HistoryPolicy{DelayMS: 200})
	w.waitBody(w.gapped.c, "/session", `"state":"recovered"`)
	w.gapStart = 0

	// A missed message that follows a newer one stays unread, so that nobody overlooks it.
	for _, c := range overtaken {
		if got, want := w.gapped.unreadChats()[c.number], w.live.unreadChats()[c.number]; got < want {
			w.t.Fatalf("%s has %d unread messages, want at least %d", c.name, got, want)
		}
		c.isOvertaken = true
		w.ownerReads(c)
	}
	w.repeatStarts()
	w.compare()
}

// repeatStarts checks that no START in the gap has opted anyone in. Those customers then write it again.
func (w *twice) repeatStarts() {
	for _, c := range w.chats {
		if !c.startedInGap {
			continue
		}
		if !w.gapped.lists(c) {
			w.t.Fatalf("a START in the gap has opted %s in", c.name)
		}
		c.startedInGap = false
		w.say(c, "START")
	}
}

func pickOne[T any](random *rand.Rand, from []T) T { return from[random.IntN(len(from))] }
