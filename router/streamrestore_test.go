package router

import (
	"strings"
	"testing"

	"session-manager/node/ownership"
)

// After an old copy of the store was put back, its log gives numbers out again. A receiver that comes back with one of the lost events
// would miss those that have their numbers now, and gets 410. One whose event is still there goes on.
func TestStreamAfterAnOldCopy(t *testing.T) {
	t.Parallel()
	two := owner(t, nil)
	log := two.world.events
	feed, hold := log.own(t)
	l := listen(t, two.public, cliente)
	var ids []string
	for _, text := range []string{"kept", "lost", "lost too"} {
		log.put(feed, text)
		id, _, _ := strings.Cut(strings.TrimPrefix(l.next(), "id: "), "\n")
		ids = append(ids, id)
	}
	hold.End(ownership.ErrReleased)
	log.rows, log.epoch = log.rows[:1], "2.3"
	feed, _ = log.own(t)
	one := start(t, elsewhere(two.peer), nil)
	for _, n := range []int{0, 5} { // new events
		for range n {
			log.put(feed, "new")
		}
		for _, at := range []string{two.public, one.public} {
			for _, id := range ids[1:] {
				if got := ask(t, "GET", "http://"+at+"/events", "", cliente, "Last-Event-ID: "+id); got.code != 410 {
					t.Errorf("%s, after %d new events: %d %s", id, n, got.code, got.body)
				}
			}
		}
	}
	listen(t, one.public, cliente, "Last-Event-ID: "+ids[0]).wants("new")
}
