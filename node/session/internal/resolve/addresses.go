package resolve

import (
	"context"
	"slices"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/session/internal/addr"
)

// Addresses returns all addresses of a person that the account knows without asking WhatsApp: both national forms of the number, the
// registered one first if it is known, and the LID. It returns ErrNotReady, or a store or ownership error.
func (r *Recipients) Addresses(ctx context.Context, person types.JID) ([]types.JID, error) {
	client, err := r.conn.CurrentClient()
	if err != nil {
		return nil, r.conn.CheckError(err)
	}
	if person.Server == types.HiddenUserServer {
		pn, err := client.Store.LIDs.GetPNForLID(ctx, person)
		return append(addr.Forms(pn.ToNonAD()), person), err
	}
	known, err := r.KnownForms(ctx, client, types.EmptyJID, []types.JID{person})
	registered, ok := known[person]
	if err != nil || !ok {
		return addr.Forms(person), err
	}
	others := slices.DeleteFunc(addr.Forms(person), func(form types.JID) bool { return form == registered })
	jids := append([]types.JID{registered}, others...)
	lid, err := client.Store.LIDs.GetLIDForPN(ctx, registered)
	if !lid.IsEmpty() {
		jids = append(jids, lid.ToNonAD())
	}
	return jids, err
}
