package resolve

import (
	"context"
	"fmt"
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/address/addresstext"
)

// identifyTimeout limits the wait for a lookup, so that the request has time left for its change.
const identifyTimeout = 5 * time.Second

// Identify turns a phone number or a JID into the addresses by which the store finds a person's rows. If the person may have written with
// a hidden number, it looks the number up, which stores the pair. unresolved reports that this wasn't possible. Identify needs no
// connection, and returns ErrInvalidRecipient, or a store or ownership error.
func (r *Recipients) Identify(ctx context.Context, who string) (jids address.Chat, unresolved bool, err error) {
	if jids, err = addresstext.Parse(who); err != nil {
		return nil, false, err
	}
	if jids.IsGroup() {
		return nil, false, fmt.Errorf("%w: expected a person, not a group", account.ErrInvalidRecipient)
	}

	unresolved, err = r.IdentifyAll(ctx, []address.Chat{jids})
	return jids, unresolved, err
}

// IdentifyAll is like Identify for a list of people. It makes no lookups for more than one, because WhatsApp bans accounts that look up
// many strangers.
func (r *Recipients) IdentifyAll(ctx context.Context, people []address.Chat) (unresolved bool, err error) {
	if hidden, err := r.store.MayBeHidden(ctx, people); err != nil || !hidden {
		return false, err
	}
	if len(people) > 1 || r.conn.Current().State != account.Ready {
		return true, nil
	}

	ctx, cancel := context.WithTimeout(ctx, identifyTimeout)
	defer cancel()
	found, err := r.Check(ctx, []string{people[0].JID()}, "")
	return err != nil || found[0].Err != nil, nil
}
