package chats

import (
	"context"

	"session-manager/node/ownership"
)

// IsDeletedAt reports whether the message with a sequence number was deleted for everyone.
func (r Reader) IsDeletedAt(ctx context.Context, c ownership.Cliente, sequence int64) (bool, error) {
	list, _, err := r.Load(ctx, c, []int64{sequence})
	return len(list) > 0 && list[0].state.IsDeleted(), err
}
