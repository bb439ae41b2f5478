package history

import (
	"context"
	"hash/crc32"

	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"
)

// cutoffs holds the time of the latest message that was left out of each chat, in Unix seconds. Older messages are left out too, because a
// request for history starts at a chat's oldest message, and wouldn't fill the gap.
//
// The key is a short hash, which bounds the map and names no person. A collision only makes a chat's history shorter.
type cutoffs map[uint16]int64

func chatHash(m *types.MessageInfo) uint16 { return uint16(crc32.ChecksumIEEE([]byte(m.Chat.User))) }

func (c cutoffs) add(m *types.MessageInfo) { c[chatHash(m)] = max(c[chatHash(m)], m.Timestamp.Unix()) }

func (c cutoffs) excludes(m *types.MessageInfo) bool {
	cutoff, ok := c[chatHash(m)]
	return ok && m.Timestamp.Unix() <= cutoff
}

// cutoffs returns the cutoffs of the device's earlier chunks, which another owner may have imported.
func (rs records) cutoffs(ctx context.Context, device *wastore.Device) (cutoffs, error) {
	c := make(cutoffs)
	err := rs.getOfLink(ctx, device, "cutoffs", &c)
	return c, err
}

func (rs records) putCutoffs(ctx context.Context, device *wastore.Device, c cutoffs) error {
	if len(c) == 0 {
		return nil
	}
	return rs.setOfLink(ctx, device, "cutoffs", c)
}
