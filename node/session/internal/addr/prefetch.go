package addr

import (
	"context"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types"
)

// PrefetchPairs has the store cache both addresses of many people, so that a loop over them needs no query for those whom the account
// knows. It returns their LIDs by phone number.
func PrefetchPairs(ctx context.Context, client *whatsmeow.Client, people []types.JID) (map[types.JID]types.JID, error) {
	var lids, pns []types.JID
	for _, person := range people {
		if person.Server == types.HiddenUserServer {
			lids = append(lids, person)
		}
		pns = append(pns, Forms(person)...)
	}

	known, err := ManyPeople(ctx, client, lids, nil)
	if err != nil {
		return nil, err
	}
	for _, lid := range lids {
		if pn := known.Other(lid); !pn.IsEmpty() {
			pns = append(pns, pn)
		}
	}
	return client.Store.LIDs.GetManyLIDsForPNs(ctx, pns) // only a lookup by number fills the cache
}
