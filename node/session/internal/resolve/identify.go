package resolve

import (
	"context"
	"fmt"
	"strings"
	"time"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/session/internal/addr"
)

// identifyTimeout limits the wait for a lookup, so that the request has time left for its change.
const identifyTimeout = 5 * time.Second

// Identify turns a phone number or a JID into the addresses by which the store finds a person's rows. If the person may have written with
// a hidden number, it looks the number up, which stores the pair. unresolved reports that this wasn't possible. Identify needs no
// connection, and returns ErrInvalidRecipient, or a store or ownership error.
func (r *Recipients) Identify(ctx context.Context, who string) (jids []string, unresolved bool, err error) {
	if jids, err = addr.ParseChat(who); err != nil {
		return nil, false, err
	}
	if strings.HasSuffix(jids[0], "@"+types.GroupServer) {
		return nil, false, fmt.Errorf("%w: expected a person, not a group", account.ErrInvalidRecipient)
	}

	if hidden, err := r.store.MayBeHidden(ctx, jids); err != nil || !hidden {
		return jids, false, err
	}
	if r.conn.Current().State != account.Ready {
		return jids, true, nil
	}

	ctx, cancel := context.WithTimeout(ctx, identifyTimeout)
	defer cancel()
	found, err := r.Check(ctx, jids[:1], "")
	return jids, err != nil || found[0].Err != nil, nil
}
