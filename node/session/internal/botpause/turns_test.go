package botpause

import (
	"strconv"
	"testing"
	"time"

	"session-manager/node/address"
)

func TestATurnCountsForAnHourAmongAnyNumberOfChats(t *testing.T) {
	var counter turnCounter
	loop := address.Of("loop@lid")
	now := time.Now()
	counter.hear(loop)
	counter.answer(loop, now)

	for i := range 2 * maxCountedChats {
		counter.hear(address.Of(address.LID(strconv.Itoa(i))))
		counter.hear(loop)
	}
	if len(counter.chats) != maxCountedChats {
		t.Errorf("%d chats are remembered, want %d", len(counter.chats), maxCountedChats)
	}
	if !counter.wouldExceed(loop, 1, now.Add(59*time.Minute)) || counter.wouldExceed(loop, 1, now.Add(time.Hour)) {
		t.Error("the turn doesn't count for exactly an hour")
	}
}
