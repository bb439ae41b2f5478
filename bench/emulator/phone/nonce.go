package phone

import (
	"cmp"

	"go.mau.fi/whatsmeow/proto/waHistorySync"
)

// chunkHandle returns the handle that ties the deletion of a history chunk to the last nonce that the phone has sent, or nil if it has sent
// none.
func (p *Phone) chunkHandle(chunk *waHistorySync.HistorySync) *string {
	p.mu.Lock()
	defer p.mu.Unlock()

	p.metaNonce = cmp.Or(chunk.GetCompanionMetaNonce(), p.metaNonce)
	if p.metaNonce == "" {
		return nil
	}
	return new(p.media.ChunkHandle(p.metaNonce))
}
