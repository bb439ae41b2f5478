package resolve

import (
	"context"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/session/internal/addr"
)

// Refresh looks a person's number up again, because it may have registered again with another LID. If so, the new pair replaces the stored
// one, and Refresh returns the number as WhatsApp now knows it. After a failure, WhatsApp's response to the next message prompts another
// try.
func (r *Recipients) Refresh(ctx context.Context, client *whatsmeow.Client, person types.JID) (number types.JID, changed bool) {
	ctx, cancel := context.WithTimeout(ctx, identifyTimeout)
	defer cancel()

	people := addr.People(ctx, client)
	number = addr.Convert(people, person, true)
	former := addr.Convert(people, person, false)
	if number == former { // the number is hidden
		return number, false
	}

	r.lookups.Forget(number.User)
	found, err := r.lookups.Find(ctx, number.User)
	if err != nil || found.LID == "" {
		return number, false
	}
	return types.NewJID(found.Phone, types.DefaultUserServer), found.LID != former.User
}
