package router

import (
	"strings"
	"testing"

	"session-manager/node/ownership"
)

// After the store is restored from a backup, its log reuses sequence numbers. A client that resumes from a lost event
// would miss the new events with those numbers, so it gets 410. A client whose last event still exists can resume.
func TestEventStreamAfterRestoringABackup(t *testing.T) {
	t.Parallel()
	second := startOwner(t, nil)
	log := second.fixture.events
	feed, hold := log.own(t)
	l := listen(t, second.public, cliente)
	var ids []string
	for _, text := range []string{"kept", "lost", "lost too"} {
		log.put(feed, text)
		id, _, _ := strings.Cut(strings.TrimPrefix(l.next(), "id: "), "\n")
		ids = append(ids, id)
	}
	hold.End(ownership.ErrReleased)
	log.rows, log.epoch = log.rows[:1], "2.3"
	feed, _ = log.own(t)
	first := start(t, ownedBy(second.peer), nil)
	for _, n := range []int{0, 5} { // new events
		for range n {
			log.put(feed, "new")
		}
		for _, at := range []string{second.public, first.public} {
			for _, id := range ids[1:] {
				if got := fetch(t, "GET", "http://"+at+"/events", "", cliente, "Last-Event-ID: "+id); got.code != 410 {
					t.Errorf("%s, after %d new events: %d %s", id, n, got.code, got.body)
				}
			}
		}
	}
	listen(t, first.public, cliente, "Last-Event-ID: "+ids[0]).expect("new")
}
