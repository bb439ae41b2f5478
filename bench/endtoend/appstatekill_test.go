package endtoend_test

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net/http"
	"os"
	"reflect"
	"slices"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// Each account makes 200 app state writes, mixed with changes on its phone, while its owner is killed 20 times. A failover takes seconds,
// so several accounts write concurrently, and one kill interrupts each of them at a different point. TEST_SEED repeats a run's requests.
func TestAppStateSurvivesKilledOwners(t *testing.T) {
	t.Parallel()
	testbin.Slow(t)
	const accounts, kills, writesPerKill = 4, 20, 10
	seed, err := strconv.ParseUint(os.Getenv("TEST_SEED"), 10, 64)
	if err != nil {
		seed = rand.Uint64()
	}
	t.Logf("seed %d", seed)
	f := startCluster(t, accounts, cluster.Options{Nodes: 2, Store: cluster.Postgres})
	people := []string{f.ana, f.addPhone("Ben"), f.addPhone("Eva")} // all of them can be pinned at once
	var writers []*stateWriter
	for _, c := range f.accounts {
		f.must(f.Emulator.ChangeAppState(waitCtx(t), cluster.NumberOf(c), phone.AppStateChange{ShareKeys: true}))
		random := rand.New(rand.NewPCG(seed, uint64(c)))
		writers = append(writers, &stateWriter{
			f: f, account: c, people: people, random: random, want: newShownState(), deletions: map[string]int{},
		})
	}

	random := rand.New(rand.NewPCG(seed, 0))
	var interrupted, afterPatch int
	for range kills {
		victim, survivor := f.owner(f.accounts[0]), f.nonOwner(f.accounts[0])
		g, ctx := errgroup.WithContext(testCtx(t))
		progress := make(chan struct{}, accounts*writesPerKill)
		for i, w := range writers {
			// The survivor repeats the requests that it has forwarded. A caller that is connected to the victim has to repeat its own.
			if w.node, w.fallback = survivor.URL(), survivor.URL(); i%2 == 0 {
				w.node = victim.URL()
			}
			g.Go(func() error { return w.run(ctx, writesPerKill, progress) })
		}
		for range 1 + random.IntN(accounts*writesPerKill/2) {
			select {
			case <-progress:
			case <-ctx.Done():
			}
		}
		_ = testkit.Sleep(ctx, time.Duration(random.Int64N(int64(20*time.Millisecond)))) // the moment of the kill, not a wait for a condition
		writes, accepted := killDuringWrites(ctx, victim, writers)
		interrupted, afterPatch = interrupted+writes, afterPatch+accepted
		f.must(g.Wait())
		f.must(victim.Restart(waitCtx(t)))
		f.must(waitForRing(waitCtx(t), f.Cluster))
	}

	for _, w := range writers {
		w.checkPhone(kills * writesPerKill)
		w.checkAPI()
	}
	t.Logf("%d kills interrupted %d of %d writes, %d of them after the server had accepted the patch",
		kills, interrupted, accounts*kills*writesPerKill, afterPatch)
	if interrupted < kills || afterPatch == 0 {
		t.Error("too few kills happened during a write")
	}
	f.wantNoViolations(0)
}

// killDuringWrites kills a node. It returns the number of writes that were in flight both before and after the kill, and how many of their
// patches the server had accepted.
func killDuringWrites(ctx context.Context, victim *cluster.Node, writers []*stateWriter) (interrupted, accepted int) {
	var inFlight []*phone.AppStateView
	for _, w := range writers {
		inFlight = append(inFlight, w.beforeWrite.Load())
	}
	victim.Kill()
	for i, w := range writers {
		view, err := w.f.Emulator.AppState(ctx, cluster.NumberOf(w.account))
		if before := inFlight[i]; err == nil && before != nil && before == w.beforeWrite.Load() {
			if interrupted++; view.Verified > before.Verified {
				accepted++
			}
		}
	}
	return interrupted, accepted
}

// shownState is the part of a phone's app state that the test predicts.
type shownState struct {
	Chats    map[string]phone.ChatView // without RemovedUpTo, and without chats that have no setting
	Labels   map[string]string         // names by ID
	Starred  map[phone.StarView]bool
	Contacts map[string]string
}

func newShownState() shownState {
	return shownState{map[string]phone.ChatView{}, map[string]string{}, map[phone.StarView]bool{}, map[string]string{}}
}

func (s shownState) setChat(number string, chat phone.ChatView) {
	if chat.RemovedUpTo = 0; len(chat.Labels) == 0 {
		chat.Labels = nil
	}
	if s.Chats[number] = chat; reflect.ValueOf(chat).IsZero() {
		delete(s.Chats, number)
	}
}

func shownStateOf(view phone.AppStateView) shownState {
	s := newShownState()
	for number, chat := range view.Chats {
		s.setChat(number, chat)
	}
	for id, label := range view.Labels {
		s.Labels[id] = label.Name
	}
	for _, star := range view.Starred {
		s.Starred[star] = true
	}
	maps.Copy(s.Contacts, view.Contacts)
	return s
}

// stateWriter makes random changes to one account's app state, one at a time, and predicts the result.
type stateWriter struct {
	f       *fixture
	account ownership.Cliente
	people  []string
	random  *rand.Rand
	want    shownState

	deletions map[string]int // by chat; the messages of a deleted chat are gone, so later stars name new ones

	node      string // URL of the node that gets the requests
	fallback  string // replaces node when its connection fails
	steps     int    // changes so far, including those on the phone
	lastLabel int    // highest label ID so far

	beforeWrite atomic.Pointer[phone.AppStateView] // what the phone showed before the write in flight; nil between writes
}

// stateStep is one change, as a request and as the same action on the phone.
type stateStep struct {
	method, path string
	body         object
	onPhone      *phone.AppStateChange // nil if the test makes this change only through the API
}

// run makes count writes, and reports each on progress. A fifth of the changes that a phone can make happen there instead.
func (w *stateWriter) run(ctx context.Context, count int, progress chan<- struct{}) error {
	for count > 0 {
		step := w.next()
		var err error
		if step.onPhone != nil && w.random.IntN(5) == 0 {
			step.onPhone.ByNumber = w.random.IntN(2) == 0
			err = w.f.Emulator.ChangeAppState(ctx, cluster.NumberOf(w.account), *step.onPhone)
		} else if err = w.write(ctx, step); err == nil {
			count--
			progress <- struct{}{}
		}
		if err == nil {
			err = w.comparePhone(ctx)
		}
		if err != nil {
			return fmt.Errorf("account %s, step %d (%s %s %v): %w", w.account, w.steps, step.method, step.path, step.body, err)
		}
	}
	return nil
}

// next returns a random step that needs a patch, and applies it to w.want.
func (w *stateWriter) next() stateStep {
	w.steps++
	person, name := w.people[w.random.IntN(len(w.people))], fmt.Sprint("Name ", w.steps)
	switch n := w.random.IntN(10); {
	case n == 0:
		w.want.Contacts[person] = name
		contacts := []phone.AddressBookEntry{{Number: person, Name: name}}
		return stateStep{"PUT", "/contacts/" + person, object{"name": name}, &phone.AppStateChange{Contacts: contacts}}
	case n == 1:
		return w.nextStar(person)
	case n == 2 || len(w.want.Labels) == 0:
		return w.nextLabelEdit(name)
	}
	chat := w.want.Chats[person]
	step := w.nextChatChange(person, &chat)
	w.want.setChat(person, chat)
	return step
}

func (w *stateWriter) nextStar(person string) stateStep {
	star := phone.StarView{Chat: person, ID: fmt.Sprintf("3A%015d%d", w.deletions[person], w.random.IntN(2))}
	path := "/messages/" + star.ID + "/star"
	onPhone := &phone.AppStateChange{Chat: person, Star: &phone.StarChange{ID: star.ID, Starred: !w.want.Starred[star]}}
	if w.want.Starred[star] {
		delete(w.want.Starred, star)
		return stateStep{"DELETE", path + "?chat=" + person + "&sender=" + person, nil, onPhone}
	}
	w.want.Starred[star] = true
	return stateStep{"PUT", path, object{"chat": person, "sender": person}, onPhone}
}

func (w *stateWriter) randomLabel() string {
	ids := slices.Sorted(maps.Keys(w.want.Labels))
	return ids[w.random.IntN(len(ids))]
}

// nextLabelEdit creates, renames or deletes a label. A retry that created a second label would make the IDs differ from the prediction.
func (w *stateWriter) nextLabelEdit(name string) stateStep {
	if len(w.want.Labels) < 3 {
		w.lastLabel++
		id := strconv.Itoa(w.lastLabel)
		w.want.Labels[id] = name
		return stateStep{"POST", "/labels", object{"name": name}, &phone.AppStateChange{Label: &phone.LabelChange{ID: id, Name: name}}}
	}
	id := w.randomLabel()
	if w.random.IntN(2) == 0 {
		w.want.Labels[id] = name
		return stateStep{"PATCH", "/labels/" + id, object{"name": name}, &phone.AppStateChange{Label: &phone.LabelChange{ID: id, Name: name}}}
	}
	delete(w.want.Labels, id)
	for number, chat := range w.want.Chats {
		chat.Labels = slices.DeleteFunc(chat.Labels, func(other string) bool { return other == id })
		w.want.setChat(number, chat)
	}
	return stateStep{"DELETE", "/labels/" + id, nil, &phone.AppStateChange{Label: &phone.LabelChange{ID: id, Deleted: true}}}
}

func (w *stateWriter) nextChatChange(person string, chat *phone.ChatView) stateStep {
	path, onPhone := "/chats/"+person, &phone.AppStateChange{Chat: person}
	switch w.random.IntN(12) {
	case 0, 1:
		chat.Archived = !chat.Archived
		chat.Pinned, onPhone.Archived = chat.Pinned && !chat.Archived, new(chat.Archived)
		return stateStep{"PATCH", path, object{"archived": chat.Archived}, onPhone}
	case 2, 3:
		chat.Pinned = !chat.Pinned
		chat.Archived, onPhone.Pinned = chat.Archived && !chat.Pinned, new(chat.Pinned)
		return stateStep{"PATCH", path, object{"pinned": chat.Pinned}, onPhone}
	case 4, 5:
		chat.Unread = !chat.Unread
		onPhone.Unread = new(chat.Unread)
		return stateStep{"PATCH", path, object{"unread": chat.Unread}, onPhone}
	case 6, 7:
		if chat.MutedUntil == 0 {
			chat.MutedUntil = phone.MutedForever
		} else {
			chat.MutedUntil = 0
		}
		onPhone.MutedUntil = new(chat.MutedUntil)
		return stateStep{"PATCH", path, object{"muted_until": mutedUntilOf(*chat)}, onPhone}
	case 8:
		chat.Cleared = true
		return stateStep{"DELETE", path + "/messages", nil, nil}
	case 9:
		chat.Deleted, chat.Archived, chat.Pinned, chat.Unread = true, false, false, false
		maps.DeleteFunc(w.want.Starred, func(star phone.StarView, _ bool) bool { return star.Chat == person })
		w.deletions[person]++
		return stateStep{"DELETE", path, nil, nil}
	}
	id := w.randomLabel()
	i, attached := slices.BinarySearch(chat.Labels, id)
	if attached {
		chat.Labels, onPhone.RemoveLabels = slices.Delete(chat.Labels, i, i+1), []string{id}
		return stateStep{"DELETE", path + "/labels/" + id, nil, onPhone}
	}
	chat.Labels, onPhone.AddLabels = slices.Insert(chat.Labels, i, id), []string{id}
	return stateStep{"PUT", path + "/labels/" + id, nil, onPhone}
}

// mutedUntilOf returns the API's form of a chat's mute.
func mutedUntilOf(chat phone.ChatView) any {
	if chat.MutedUntil == phone.MutedForever {
		return "forever"
	}
	return nil
}

// write repeats a request with the same idempotency key after a lost connection, 503 or 504, as the manual says. It checks that 503 means
// that nothing was written.
func (w *stateWriter) write(ctx context.Context, step stateStep) error {
	before, err := w.f.Emulator.AppState(ctx, cluster.NumberOf(w.account))
	if err != nil {
		return err
	}
	w.beforeWrite.Store(&before)
	defer w.beforeWrite.Store(nil)
	for uncertain := false; ; {
		status, body, err := w.request(ctx, step)
		switch {
		case err != nil && w.node != w.fallback:
			w.node, uncertain = w.fallback, true
		case err != nil || status < 300:
			return err
		case status == http.StatusGatewayTimeout:
			uncertain = true
		case status != http.StatusServiceUnavailable:
			return fmt.Errorf("got %d %s", status, body)
		case !uncertain:
			if after, err := w.f.Emulator.AppState(ctx, cluster.NumberOf(w.account)); err != nil || after.Verified > before.Verified {
				return cmp.Or(err, fmt.Errorf("got 503 %s, but the phone has a new patch", body))
			}
		}
		if err := testkit.Sleep(ctx, 100*time.Millisecond); err != nil {
			return fmt.Errorf("%w; last response: %d %s", err, status, body)
		}
	}
}

func (w *stateWriter) request(ctx context.Context, step stateStep) (status int, body []byte, err error) {
	if step.body != nil {
		if body, err = json.Marshal(step.body); err != nil {
			return 0, nil, err
		}
	}
	request, err := http.NewRequestWithContext(ctx, step.method, w.node+step.path, bytes.NewReader(body))
	if err != nil {
		return 0, nil, err
	}
	request.Header.Set("X-Cliente-Id", w.account.String())
	request.Header.Set("Idempotency-Key", fmt.Sprint("step-", w.steps))
	client := &http.Client{Transport: &http.Transport{DisableKeepAlives: true}, Timeout: testwait.Timeout}
	response, err := client.Do(request)
	if err != nil {
		return 0, nil, err
	}
	defer response.Body.Close()
	body, err = io.ReadAll(response.Body)
	return response.StatusCode, body, err
}

// comparePhone returns an error if the phone has rejected or ignored anything, or doesn't show the predicted state.
func (w *stateWriter) comparePhone(ctx context.Context) error {
	view, err := w.f.Emulator.AppState(ctx, cluster.NumberOf(w.account))
	if got := shownStateOf(view); err == nil && (view.Rejected > 0 || len(view.Problems) > 0 || !reflect.DeepEqual(got, w.want)) {
		return fmt.Errorf("the phone has rejected %d patches, has the problems %q, and shows\n%+v, want\n%+v",
			view.Rejected, view.Problems, got, w.want)
	}
	return err
}

// checkPhone checks that the phone has verified a patch for each write.
func (w *stateWriter) checkPhone(writes int) {
	f := w.f
	f.must(w.comparePhone(waitCtx(f.t)))
	view, err := f.Emulator.AppState(waitCtx(f.t), cluster.NumberOf(w.account))
	f.must(err)
	f.t.Logf("account %s: %d patches verified, %d changes on the phone", w.account, view.Verified, w.steps-writes)
	if view.Verified < writes || view.RecoveryRequests > 0 {
		f.t.Errorf("account %s: got %+v, want at least %d verified patches and no recovery request", w.account, view.AppStateCounts, writes)
	}
}

// checkAPI checks that the account is still linked, and waits until the API reports the predicted state.
func (w *stateWriter) checkAPI() {
	f := w.f
	_, err := f.Client().WaitReady(waitCtx(f.t), w.account)
	f.must(err)
	for id, name := range w.want.Labels {
		f.waitBody(w.account, "/labels", fmt.Sprintf(`"id":%q,"name":%q`, id, name))
	}
	for person, name := range w.want.Contacts {
		f.waitBody(w.account, "/contacts?q="+person, strconv.Quote(name))
	}
	for _, person := range w.people {
		f.must(testkit.Await(waitCtx(f.t), "the settings of chat "+person, func(context.Context) (bool, string, error) {
			var got struct {
				Archived, Pinned, Unread bool
				MutedUntil               any `json:"muted_until"`
				Labels                   []struct{ ID string }
			}
			body := f.mustDo(f.runningNode(), "GET", "/chats/"+person, w.account, nil, http.StatusOK, &got)
			var labels []string
			for _, label := range got.Labels {
				labels = append(labels, label.ID)
			}
			slices.Sort(labels)
			want := w.want.Chats[person]
			return got.Archived == want.Archived && got.Pinned == want.Pinned && got.Unread == want.Unread &&
				got.MutedUntil == mutedUntilOf(want) && slices.Equal(labels, want.Labels), fmt.Sprintf("%s, want %+v", body, want), nil
		}))
	}
}
