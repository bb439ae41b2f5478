package history

import (
	"slices"

	"go.mau.fi/whatsmeow/proto/waE2E"
)

// chunkSequence tells when all recent chunks have been read. They are numbered from 1, and may overtake each other.
type chunkSequence struct {
	Read []uint32 `json:"read"`
	Last *uint32  `json:"last"` // the chunk whose progress is 100
}

func (s *chunkSequence) add(chunk *waE2E.HistorySyncNotification) {
	if chunk.GetSyncType() != waE2E.HistorySyncType_RECENT {
		return
	}
	s.Read = append(s.Read, chunk.GetChunkOrder())
	if chunk.GetProgress() == 100 {
		s.Last = new(chunk.GetChunkOrder())
	}
}

func (s *chunkSequence) isComplete() bool {
	for order := uint32(1); s.Last != nil && order < *s.Last; order++ {
		if !slices.Contains(s.Read, order) {
			return false
		}
	}
	return s.Last != nil
}
