package conn

import (
	"context"

	wastore "go.mau.fi/whatsmeow/store"

	"session-manager/node/sendlimit"
)

// turnTaker makes an incoming message wait for its account's turn. whatsmeow looks for a buffered plaintext before it decrypts anything,
// and holds no lock then. Other stanzas never get there, so they take no turn. Conn.inspectSent ends the turn.
type turnTaker struct {
	wastore.EventBuffer
	turn *sendlimit.Turn
}

// GetBufferedEvent waits for the turn. The wait fails only if the connection has ended, which causes a redelivery.
func (t turnTaker) GetBufferedEvent(ctx context.Context, hash [32]byte) (*wastore.BufferedEvent, error) {
	if err := t.turn.Take(ctx); err != nil {
		return nil, err
	}
	return t.EventBuffer.GetBufferedEvent(ctx, hash)
}
