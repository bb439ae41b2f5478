package eventlog

import (
	"context"

	"session-manager/node/account"
	"session-manager/node/store/chatindex"
	"session-manager/node/store/fence"
)

// RingingCall returns the payload of a call.received, or ErrNoCall if there is none, or the call has ended.
func (r *MessageReader) RingingCall(ctx context.Context, id string) ([]byte, error) {
	if !account.IsMessageID(id) {
		return nil, account.ErrNoCall
	}
	c := r.guard.Hold.Cliente()
	last, err := fence.Read(ctx, r.guard, func(ctx context.Context) ([]account.Event, error) {
		// A ringing call is among the latest events, which are indexed first.
		if _, err := r.store.index.CatchUp(ctx, c); err != nil {
			return nil, err
		}
		sequences, err := r.store.index.SequencesWithID(ctx, c, id, chatindex.Call, chatindex.Call, 1)
		if err != nil {
			return nil, err
		}
		return r.store.EventsAt(ctx, c, sequences)
	})
	if err != nil {
		return nil, err
	}
	if len(last) == 0 || last[0].Name != account.EventCall {
		return nil, account.ErrNoCall
	}
	return last[0].Payload, nil
}
