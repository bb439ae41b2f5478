package phone

import (
	"fmt"
	"slices"
	"time"

	"go.mau.fi/whatsmeow/proto/waHistorySync"
	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/server"
)

// maxRecentChunks lets each chunk have its own progress, which is a percentage.
const maxRecentChunks = 100

// HistoryPolicy configures the history that a phone sends to a new device. The latest messages of the latest chats always go immediately.
// By default, the others follow in one recent chunk.
type HistoryPolicy struct {
	Chunks  int   `json:"chunks,omitempty"`   // the number of recent chunks; chunk 1 has the newest messages
	Order   []int `json:"order,omitempty"`    // the chunks to send, by default all; the others are lost
	DelayMS int   `json:"delay_ms,omitempty"` // before each recent chunk
	Hold    bool  `json:"hold,omitempty"`     // keeps the recent chunks until a policy without Hold is set
	// Details puts the votes, reactions and receipts that arrive from now on into their messages. It also gives a deleted message the ID of
	// its deletion, and every chat an unread count, which an answer resets.
	Details bool `json:"details,omitempty"`
}

// recentChunk is a chunk of the recent history that a device has yet to get.
type recentChunk struct {
	device types.JID
	chunk  *waHistorySync.HistorySync
}

// SetHistoryPolicy replaces a phone's policy. DelayMS and Hold also apply to a history that is being sent.
func (ps *Phones) SetHistoryPolicy(number string, policy HistoryPolicy) error {
	switch {
	case policy.Chunks < 0 || policy.Chunks > maxRecentChunks:
		return fmt.Errorf("%w: want at most %d chunks", server.ErrBadInput, maxRecentChunks)
	case policy.DelayMS < 0 || policy.DelayMS > maxDelayMS:
		return fmt.Errorf("%w: want a delay_ms of 0 to %d", server.ErrBadInput, maxDelayMS)
	case slices.ContainsFunc(policy.Order, func(n int) bool { return n < 1 || n > policy.Chunks }):
		return fmt.Errorf("%w: order must list numbers from 1 to chunks", server.ErrBadInput)
	}
	p, err := ps.find(number)
	if err != nil {
		return err
	}

	p.mail.waitProcessed()
	p.mu.Lock()
	defer p.mu.Unlock()
	p.archive.history = policy
	p.resumeRecent()
	return nil
}

// planRecent starts sending the recent history in the background. It returns false if the policy doesn't divide or delay it.
func (p *Phone) planRecent(device types.JID, chats []*waHistorySync.Conversation) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	a := &p.archive
	a.recent = slices.DeleteFunc(a.recent, func(c recentChunk) bool { return c.device == device })
	if a.history.Chunks == 0 && a.history.DelayMS == 0 && !a.history.Hold {
		return false
	}

	chunks := divideRecent(chats, max(a.history.Chunks, 1))
	for _, n := range a.history.Order {
		a.recent = append(a.recent, recentChunk{device, chunks[n-1]})
	}
	if len(a.history.Order) == 0 {
		for _, chunk := range chunks {
			a.recent = append(a.recent, recentChunk{device, chunk})
		}
	}
	p.resumeRecent()
	return true
}

// divideRecent spreads the messages of each chat evenly over n chunks. Only the first chunk has the chat's state.
func divideRecent(chats []*waHistorySync.Conversation, n int) []*waHistorySync.HistorySync {
	chunks := make([]*waHistorySync.HistorySync, n)
	for i := range chunks {
		chunks[i] = &waHistorySync.HistorySync{
			SyncType: waHistorySync.HistorySync_RECENT.Enum(), ChunkOrder: new(uint32(i + 1)), Progress: new(uint32(100 * (i + 1) / n)),
		}
	}

	rest := chats
	for i, chunk := range chunks {
		chunk.Conversations = rest
		rest = nil
		for j, chat := range chunk.Conversations {
			_, older := splitChats(chunk.Conversations[j:j+1], max(len(chat.Messages)/(n-i), 1))
			rest = append(rest, older...)
		}
	}
	return chunks
}

// resumeRecent starts the goroutine that sends the next recent chunk, unless it is running or has nothing to do. The caller holds p.mu.
func (p *Phone) resumeRecent() {
	a := &p.archive
	if a.isSending || a.history.Hold || len(a.recent) == 0 {
		return
	}

	delay := time.Duration(a.history.DelayMS) * time.Millisecond
	a.isSending = p.server.Go(func() {
		if !p.server.Sleep(delay) {
			return
		}
		if err := p.sendNextRecent(); err != nil {
			p.log.Warn("sending a history chunk failed", "number", p.self.Number, "err", err)
		}

		p.mu.Lock()
		defer p.mu.Unlock()
		a.isSending = false
		p.resumeRecent()
	})
}

func (p *Phone) sendNextRecent() error {
	p.mu.Lock()
	if p.archive.history.Hold || len(p.archive.recent) == 0 {
		p.mu.Unlock()
		return nil
	}
	next := p.archive.recent[0]
	p.archive.recent = slices.Delete(p.archive.recent, 0, 1)
	p.mu.Unlock()

	notice, err := p.announceChunk(next.chunk, false)
	if err != nil {
		return err
	}
	return p.answerPeer(next.device, notice)
}
