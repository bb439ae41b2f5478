package phone

import (
	"fmt"
	"slices"
	"time"

	"go.mau.fi/whatsmeow/proto/waHistorySync"
	"go.mau.fi/whatsmeow/types"
)

// A device that was paired with RequireFullSync gets the phone's old messages after the recent history, newest first. A phone without old
// messages sends nothing, not even an empty chunk.

// FullChunkSize is the number of messages in a chunk of the full history.
const FullChunkSize = 5000

// fullChunk is a chunk of the full history that a device has yet to get.
type fullChunk struct {
	device       types.JID
	messages     []archived // newest first
	order, total int        // order counts from 1 to total
}

// generateOld implements OldChat.Count.
func generateOld(count int, end time.Time) []OldMessage {
	const perSecond = 7 // doesn't divide FullChunkSize, so that a second spans two chunks

	messages := make([]OldMessage, count)
	for i := range messages {
		age := time.Duration((count-1-i)/perSecond) * time.Second
		messages[i] = OldMessage{Text: fmt.Sprint("old ", i+1), At: end.Add(-age)}
	}
	return messages
}

// oldAmong returns a copy of the messages that come from AddOldMessages.
func oldAmong(messages []archived) []archived {
	return slices.DeleteFunc(slices.Clone(messages), func(m archived) bool { return !m.isOld })
}

// planFullHistory divides the old messages into chunks for a device.
func (p *Phone) planFullHistory(device types.JID) {
	p.mu.Lock()
	defer p.mu.Unlock()
	old := oldAmong(p.archive.messages)
	slices.Reverse(old)

	parts := slices.Collect(slices.Chunk(old, FullChunkSize))
	for i, part := range parts {
		p.archive.unsent = append(p.archive.unsent, fullChunk{device: device, messages: part, order: i + 1, total: len(parts)})
	}
}

// sendFullHistory sends the planned chunks that the policy allows. Their announcements are queued while the device is offline.
func (p *Phone) sendFullHistory() error {
	for _, planned := range p.takeFullChunks() {
		chunk, err := p.buildFullChunk(planned)
		if err != nil {
			return err
		}
		notice, err := p.announceChunk(chunk, false)
		if err != nil {
			return err
		}
		if err := p.answerPeer(planned.device, notice); err != nil {
			return err
		}
	}
	return nil
}

func (p *Phone) takeFullChunks() (due []fullChunk) {
	p.mu.Lock()
	defer p.mu.Unlock()
	var held []fullChunk
	for _, chunk := range p.archive.unsent {
		if last := p.archive.policy.StopAfterChunks; last > 0 && chunk.order > last {
			held = append(held, chunk)
		} else {
			due = append(due, chunk)
		}
	}

	p.archive.unsent = held
	return due
}

func (p *Phone) buildFullChunk(planned fullChunk) (*waHistorySync.HistorySync, error) {
	chunk := &waHistorySync.HistorySync{
		SyncType:   waHistorySync.HistorySync_FULL.Enum(),
		ChunkOrder: new(uint32(planned.order)),
		Progress:   new(uint32(100 * planned.order / planned.total)),
	}

	chats := make(map[types.JID]*waHistorySync.Conversation)
	for _, m := range planned.messages {
		chat := chats[m.chat]
		if chat == nil {
			chat = &waHistorySync.Conversation{ID: new(m.chat.String())}
			if person, ok := p.server.Owner(m.chat); ok {
				chat.PnJID = new(person.PN.String())
			}
			chats[m.chat] = chat
			chunk.Conversations = append(chunk.Conversations, chat)
		}

		info, err := p.webMessage(m)
		if err != nil {
			return nil, err
		}
		chat.Messages = append(chat.Messages, &waHistorySync.HistorySyncMsg{Message: info})
	}
	return chunk, nil
}
