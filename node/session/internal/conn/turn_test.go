package conn

import (
	"log/slog"
	"testing"
	"time"

	waBinary "go.mau.fi/whatsmeow/binary"

	"session-manager/node/lib/bubble"
	"session-manager/node/sendlimit"
)

func TestHandlerThatWaitsForWhatsAppBlocksNobody(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		incoming := sendlimit.New(1, 0)
		c := &Conn{Log: slog.New(slog.DiscardHandler), Sends: sendlimit.New(1, 0).Account(1), turn: incoming.Turn(1)}
		if err := c.turn.Take(t.Context()); err != nil {
			t.Fatal(err)
		}
		c.inspectSent(&waBinary.Node{Tag: "iq"})

		start := time.Now()
		if err := incoming.Turn(2).Take(t.Context()); err != nil || time.Since(start) > 0 {
			t.Errorf("another account waited for %v: %v", time.Since(start), err)
		}
	})
}
