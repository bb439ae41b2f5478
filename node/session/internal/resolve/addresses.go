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
	lid, err := client.Store.LIDs.GetLIDForPN(ctx, registered)
	return orderAddresses(person, registered, lid), err
}

// ManyAddresses returns the Addresses of each person. Only those whom the account doesn't know take queries of their own.
func (r *Recipients) ManyAddresses(ctx context.Context, people []types.JID) ([][]types.JID, error) {
	client, err := r.conn.CurrentClient()
	if err != nil {
		return nil, r.conn.CheckError(err)
	}
	lids, err := addr.PrefetchPairs(ctx, client, people)
	if err != nil {
		return nil, err
	}

	all := make([][]types.JID, len(people))
	for i, person := range people {
		forms := addr.Forms(person)
		if known := slices.IndexFunc(forms, func(form types.JID) bool { return !lids[form].IsEmpty() }); known >= 0 {
			all[i] = orderAddresses(person, forms[known], lids[forms[known]])
		} else if all[i], err = r.Addresses(ctx, person); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// orderAddresses returns the registered form of a number, its other forms, and the LID unless that is empty.
func orderAddresses(number, registered, lid types.JID) []types.JID {
	others := slices.DeleteFunc(addr.Forms(number), func(form types.JID) bool { return form == registered })
	jids := append([]types.JID{registered}, others...)
	if !lid.IsEmpty() {
		jids = append(jids, lid.ToNonAD())
	}
	return jids
}
