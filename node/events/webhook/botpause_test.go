package webhook

import (
	"context"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/ownership"
)

func (*fakeStore) Unanswered(_ context.Context, _ ownership.Cliente, _ address.Chat, events []account.Event) ([]account.Event, error) {
	return events, nil
}

// catchingUp is a Producer that receives WhatsApp's offline queue until a given time.
type catchingUp struct{ until time.Time }

func (catchingUp) SetSubscriptions(func(string) bool) {}

func (p catchingUp) IsCatchingUp() bool { return time.Now().Before(p.until) }

func TestBotWaitsForTheOfflineQueue(t *testing.T) {
	for _, duration := range []time.Duration{30 * time.Second, 5 * time.Minute} {
		withBot(t, func(t *testing.T, n *node, o *ownedAccount) {
			o.Inform(catchingUp{time.Now().Add(duration)})
			o.write("ana", "Open?")
			time.Sleep(duration)
			n.wantBursts()

			time.Sleep(10 * time.Second)
			n.wantBursts("Open?")
		})
	}
}
