package endtoend_test

import (
	"cmp"
	"flag"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
)

var (
	yearSeeds = flag.String("year-seeds", "0-1", "the seed or the range of seeds for TestWorkingYear")
	yearOnly  = flag.String("year-transitions", "", "the transitions for TestWorkingYear, separated by commas; the default is all")
)

// workingYear is a working day that transitions interrupt.
type workingYear struct {
	workingDay
	random     *rand.Rand
	hasHistory bool

	endpoints       []*textEndpoint
	formerEndpoints []*textEndpoint // those of earlier tenants

	delivered map[*customer]customer // the model at the last checkReceivers
	status    struct{ State string } // the last session.status

	arrival arrival
	written int                 // the number of messages written during the current transition
	queued  map[*customer]offer // the items that were queued during the current transition

	answered string // the last question that was answered on the phone during a gap

	names  map[*customer]string
	texts  map[*customer][]string // the unique texts that each customer has written
	erased []string               // what must be nowhere in the database

	passed []string // the names of the finished transitions
	story  []string // what has happened since the last of them
}

// TestWorkingYear takes an account through yearTransitions, in an order that the seed determines. Customers write before, during and after
// each transition, and then the invariants in settle must hold.
func TestWorkingYear(t *testing.T) {
	t.Parallel()
	forSeeds(t, *yearSeeds, func(t *testing.T, seed uint64) {
		transitions := selectTransitions(t)
		startWorkingYear(t, seed).run(transitions)
	})
}

// forSeeds runs a parallel subtest for each seed in a flag's value.
func forSeeds(t *testing.T, seeds string, test func(t *testing.T, seed uint64)) {
	from, to, _ := strings.Cut(seeds, "-")
	first, firstErr := strconv.ParseUint(from, 10, 32)
	last, lastErr := strconv.ParseUint(cmp.Or(to, from), 10, 32)
	if firstErr != nil || lastErr != nil || first > last {
		t.Fatalf("got the seeds %q, want a seed such as 7 or a range such as 2-31", seeds)
	}

	for seed := first; seed <= last; seed++ {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			test(t, seed)
		})
	}
}

func selectTransitions(t *testing.T) (selected []transition) {
	if *yearOnly == "" {
		return slices.Clone(yearTransitions)
	}

	for name := range strings.SplitSeq(*yearOnly, ",") {
		i := slices.IndexFunc(yearTransitions, func(row transition) bool { return row.name == name })
		if i < 0 {
			t.Fatalf("yearTransitions has no row %q", name)
		}
		selected = append(selected, yearTransitions[i])
	}
	return selected
}

// startWorkingYear leaves the database unencrypted, so that it can be searched. Any four consecutive seeds have both databases with and
// without history.
func startWorkingYear(t *testing.T, seed uint64) *workingYear {
	t.Helper()
	y := &workingYear{
		random: rand.New(rand.NewPCG(seed, seed)), hasHistory: seed%4 == 1 || seed%4 == 2,
		delivered: map[*customer]customer{}, queued: map[*customer]offer{},
		names: map[*customer]string{}, texts: map[*customer][]string{},
	}
	y.waitStored = func(c *customer, id string) {
		if y.arrival == arrivesNow {
			y.waitBody(y.c, "/chats/"+c.number+"/messages", id)
		}
	}

	o := oneNode([]string{cluster.SQLite, cluster.Postgres}[seed%2])
	t.Cleanup(func() { // registered first, so that the story follows the node's log
		if t.Failed() {
			t.Logf("-year-seeds=%d -year-transitions=%s (%s, history: %v)\nAfter the transitions %v:\n  %s",
				seed, *yearOnly, o.Store, y.hasHistory, y.passed, strings.Join(y.story, "\n  "))
		}
	})

	flags, attach := bridgeFlags(t)
	o.NodeArgs = append(flags, "--webhook-probe", "1s")
	f := startClusterWith(t, 1, o, "")
	attach(f)

	y.number = cluster.NumberOf(f.accounts[0])
	y.setUpTenant(f.withOutbox())
	for range 3 {
		y.customers = append(y.customers, y.newCustomer())
	}
	return y
}

func (y *workingYear) setUpTenant(f *outboxFixture) {
	y.setUp(f)
	y.waitImport()
	y.checkState("READY")
	if y.hasHistory {
		y.set(settings{"history": "recent"})
	}
	y.endpoints = []*textEndpoint{y.addTextEndpoint("event"), y.addTextEndpoint("cloud")}
}

func (y *workingYear) newCustomer() *customer {
	name := fmt.Sprintf("Customer %c", 'A'+len(y.names))
	c := &customer{number: y.addPhone(name)}
	y.names[c] = name
	y.ask(c)
	return c
}

func (y *workingYear) run(transitions []transition) {
	y.random.Shuffle(len(transitions), reflect.Swapper(transitions))
	for _, row := range transitions {
		start := time.Now()
		y.setHistory(phone.HistoryPolicy{})
		y.work()
		y.checkReceivers(inOrder)

		y.written = 0
		y.tell("The transition %q begins.", row.name)
		row.do(y)
		y.settle()

		y.t.Logf("%s: passed in %.1f s", row.name, time.Since(start).Seconds())
		y.passed = append(y.passed, row.name)
		y.story = nil
	}

	// A late duplicate would precede these messages.
	for _, c := range y.customers {
		y.ask(c)
	}
	y.settle()
	y.wantNoViolations(0)
}

// tell begins a step, and adds it to the story.
func (y *workingYear) tell(format string, args ...any) {
	y.step++
	y.story = append(y.story, fmt.Sprintf("%03d ", y.step)+fmt.Sprintf(format, args...))
}

// yearActions names the rows of dayActions that happen between transitions.
var yearActions = []string{
	"the customer opts out", "the customer opts in", "the owner writes on the phone", "a bot replies unless it is paused",
	"an agent takes over from the bot", "the chat is handed back to the bot", "an agent answers in Chatwoot", "a caller repeats a send",
	"a caller marks the chat as read", "reminders are queued",
}

// work runs a few steps of a working day. Afterward, the first two customers accept messages, and the bot serves the first.
func (y *workingYear) work() {
	y.random.Shuffle(len(y.customers), reflect.Swapper(y.customers))
	for range 4 {
		y.act(y.customers[y.random.IntN(len(y.customers))], yearActions[y.random.IntN(len(yearActions))])
	}

	if c := y.customers[0]; c.isPaused {
		y.act(c, "the chat is handed back to the bot")
	}
	for _, c := range y.customers[:2] {
		if c.optedOut {
			y.act(c, "the customer opts in")
		}
	}
}

// act runs the row of dayActions that has a name.
func (y *workingYear) act(c *customer, name string) {
	y.tell("%s: %s.", y.names[c], name)
	i := slices.IndexFunc(dayActions, func(action dayAction) bool { return action.name == name })
	dayActions[i].do(&y.workingDay, c)

	y.wantChat(c.number, c.shown...)
	y.checkDesk(c)
}
