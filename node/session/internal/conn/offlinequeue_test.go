package conn

import (
	"fmt"
	"testing"
	"time"

	waBinary "go.mau.fi/whatsmeow/binary"

	"session-manager/node/lib/bubble"
)

var offlinePreview = &waBinary.Node{Tag: "ib", Content: []waBinary.Node{{Tag: "offline_preview"}}}

func TestCatchingUpLastsWhileTheBacklogMoves(t *testing.T) {
	for tag, response := range map[string]string{"message": "receipt", "receipt": "ack"} {
		bubble.Test(t, func(t *testing.T) {
			var q OfflineQueue
			q.Received(offlinePreview)
			for i := range 10 {
				q.Received(&waBinary.Node{Tag: tag, Attrs: waBinary.Attrs{"id": fmt.Sprint(i / 5), "offline": "0"}})
			}

			for i := range 10 { // five minutes
				time.Sleep(30 * time.Second)
				if !q.IsCatchingUp() {
					t.Fatalf("caught up before %s %d was handled", tag, i)
				}
				q.Sent(&waBinary.Node{Tag: response, Attrs: waBinary.Attrs{"id": fmt.Sprint(i / 5)}})
			}

			if q.End(); q.IsCatchingUp() {
				t.Error("still catching up after the end")
			}
		})
	}
}

func TestLiveTrafficDoesNotExtendAQueueWithoutAnEnd(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		var q OfflineQueue
		start := time.Now()
		q.Received(offlinePreview)

		for q.IsCatchingUp() && time.Since(start) < time.Hour {
			q.Received(&waBinary.Node{Tag: "message", Attrs: waBinary.Attrs{"id": "live"}})
			q.Sent(&waBinary.Node{Tag: "receipt", Attrs: waBinary.Attrs{"id": "live"}})
			time.Sleep(time.Second)
		}

		if got := time.Since(start); got != maxQueuePause {
			t.Errorf("caught up after %v, want %v", got, maxQueuePause)
		}
	})
}
