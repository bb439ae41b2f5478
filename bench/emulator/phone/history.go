package phone

import (
	"bytes"
	"cmp"
	"compress/zlib"
	"maps"
	"slices"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/proto/waHistorySync"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/stanza"
)

// A phone sends its history to a new device in chunks: the most recent chats, then push names, then other data, then
// older messages. Each chunk is an uploaded file that a peer message refers to. The first chunk is inlined in its message
// if the device requested that when it was paired.

// The first chunk has the latest bootstrapMessages messages of the latest bootstrapChats chats.
const (
	bootstrapChats    = 10
	bootstrapMessages = 3
)

// sendHistory sends all history chunks to a linked device.
func (p *Phone) sendHistory(device types.JID, keys *node) error {
	inline := p.server.InlinesHistory(device)
	for _, chunk := range p.history() {
		if chunk.GetSyncType() == waHistorySync.HistorySync_RECENT && p.planRecent(device, chunk.Conversations) {
			continue
		}
		inlineChunk := inline && chunk.GetSyncType() == waHistorySync.HistorySync_INITIAL_BOOTSTRAP
		if err := p.sendChunk(device, keys, chunk, inlineChunk); err != nil {
			return err
		}
	}

	if !p.server.TakeFullHistoryRequest(device) {
		return nil
	}
	p.planFullHistory(device)
	return p.sendFullHistory()
}

// sendChunk sends one history chunk to a linked device, inline or as a file.
func (p *Phone) sendChunk(device types.JID, keys *node, chunk *waHistorySync.HistorySync, inlineChunk bool) error {
	notice, err := p.announceChunk(chunk, inlineChunk)
	if err != nil {
		return err
	}
	return p.sendPeer(outgoing{id: newMessageID(), to: device, message: &waE2E.Message{ProtocolMessage: notice}}, keys)
}

// announceChunk returns the message that announces a chunk. It uploads the chunk unless the message is to contain it.
func (p *Phone) announceChunk(chunk *waHistorySync.HistorySync, inlineChunk bool) (*waE2E.ProtocolMessage, error) {
	plain, err := proto.Marshal(chunk)
	if err != nil {
		return nil, err
	}
	var packed bytes.Buffer
	zw, err := zlib.NewWriterLevel(&packed, zlib.BestSpeed)
	if err != nil {
		return nil, err
	}
	if _, err := zw.Write(plain); err != nil {
		return nil, err
	}
	if err := zw.Close(); err != nil {
		return nil, err
	}
	notice := &waE2E.HistorySyncNotification{
		SyncType: waE2E.HistorySyncType(chunk.GetSyncType()).Enum(), ChunkOrder: chunk.ChunkOrder, Progress: chunk.Progress,
	}
	notice.EncHandle = p.chunkHandle(chunk)
	if inlineChunk {
		notice.InitialHistBootstrapInlinePayload = packed.Bytes()
	} else {
		f := encryptFile(packed.Bytes(), "WhatsApp History Keys")
		path, err := p.media.Upload("md-msg-hist", f.ciphertext)
		if err != nil {
			return nil, err
		}
		notice.MediaKey, notice.FileSHA256, notice.FileEncSHA256 = f.key, f.hash, f.encHash
		notice.FileLength, notice.DirectPath = proto.Uint64(uint64(packed.Len())), &path
	}
	return &waE2E.ProtocolMessage{Type: waE2E.ProtocolMessage_HISTORY_SYNC_NOTIFICATION.Enum(), HistorySyncNotification: notice}, nil
}

// history builds the history chunks from the phone's messages and contacts.
func (p *Phone) history() []*waHistorySync.HistorySync {
	chats := p.chats()
	var names []*waHistorySync.Pushname
	var pairs []*waHistorySync.PhoneNumberToLIDMapping
	for _, person := range p.server.Contacts(p.self.PN) {
		lid, pn := person.LID.String(), person.PN.String()
		chat := chats[lid]
		if chat == nil {
			chat = &waHistorySync.Conversation{ID: &lid}
			chats[lid] = chat
		}
		chat.PnJID = &pn
		if person.Token != nil {
			chat.TcToken, chat.TcTokenTimestamp = person.Token, proto.Uint64(uint64(person.TokenAt.Unix()))
		}
		names = append(names, &waHistorySync.Pushname{ID: &pn, Pushname: proto.String(person.Name)})
		pairs = append(pairs, &waHistorySync.PhoneNumberToLIDMapping{PnJID: &pn, LidJID: &lid})
	}
	for id, chat := range chats {
		if group, err := p.server.Group(id); err == nil {
			chat.Name = &group.Subject
		}
	}
	all := slices.SortedFunc(maps.Values(chats), func(a, b *waHistorySync.Conversation) int {
		return cmp.Or(cmp.Compare(b.GetLastMsgTimestamp(), a.GetLastMsgTimestamp()), cmp.Compare(a.GetID(), b.GetID()))
	})
	latest := min(len(all), bootstrapChats)
	first, older := splitChats(all[:latest], bootstrapMessages)
	return []*waHistorySync.HistorySync{
		{SyncType: waHistorySync.HistorySync_INITIAL_BOOTSTRAP.Enum(), Conversations: first, NctSalt: p.salt[:],
			ChunkOrder: proto.Uint32(1), Progress: proto.Uint32(100)},
		{SyncType: waHistorySync.HistorySync_PUSH_NAME.Enum(), Pushnames: names},
		{SyncType: waHistorySync.HistorySync_NON_BLOCKING_DATA.Enum(), PhoneNumberToLidMappings: pairs},
		// Its progress tells the device that the history is complete.
		{SyncType: waHistorySync.HistorySync_RECENT.Enum(), Conversations: slices.Concat(older, all[latest:]),
			ChunkOrder: proto.Uint32(1), Progress: proto.Uint32(100)},
	}
}

// splitChats returns the latest n messages of each chat, and the older ones of the chats that have more.
func splitChats(chats []*waHistorySync.Conversation, n int) (latest, older []*waHistorySync.Conversation) {
	for _, chat := range chats {
		if len(chat.Messages) > n {
			older = append(older, &waHistorySync.Conversation{ID: chat.ID, PnJID: chat.PnJID, Messages: chat.Messages[n:]})
			chat.Messages = chat.Messages[:n]
		}
	}
	return chats, older
}

// chats groups the phone's recent messages by chat JID, with the latest first.
func (p *Phone) chats() map[string]*waHistorySync.Conversation {
	p.mu.Lock()
	defer p.mu.Unlock()
	chats := make(map[string]*waHistorySync.Conversation)
	for _, m := range slices.Backward(p.archive.messages) {
		if m.isOld || m.isChange && p.archive.history.Details {
			continue
		}

		info, _ := p.webMessage(m) // never fails: the archive has encoded the content
		m.addDetails(info)
		id := m.chat.String()
		if chats[id] == nil {
			chats[id] = &waHistorySync.Conversation{ID: &id, LastMsgTimestamp: info.MessageTimestamp}
		}
		chats[id].Messages = append(chats[id].Messages, &waHistorySync.HistorySyncMsg{Message: info})
	}

	if p.archive.history.Details {
		p.countUnanswered(chats)
		return chats
	}
	for _, m := range p.inbox {
		switch chat := chats[m.chatJID()]; {
		case chat == nil:
		case m.isRead:
			chat.UnreadCount = nil
		default:
			chat.UnreadCount = new(chat.GetUnreadCount() + 1)
		}
	}
	return chats
}

// reuploadChunk uploads a chunk that a device couldn't download, and announces it again.
func (p *Phone) reuploadChunk(n *node) {
	id := stanza.Text(n, "id")
	var notice *waE2E.ProtocolMessage
	p.mu.Lock()
	if sent := p.sent[id]; sent != nil && p.reuploads.Code == 0 {
		notice = proto.CloneOf(sent.message.GetProtocolMessage())
	}
	p.mu.Unlock()

	chunk := notice.GetHistorySyncNotification()
	if chunk == nil || !validReuploadRequest(n, reuploadKey(chunk.GetMediaKey()), id) {
		return
	}
	path, err := p.media.Reupload(chunk.GetDirectPath())
	if err != nil {
		return
	}

	chunk.DirectPath = &path
	chunk.OriginalMessageID = &id
	_ = p.answerPeer(stanza.JID(n, "from"), notice) // fails if the device has been unlinked
}

// ShareHistory sends an additional history chunk, as a file, to a phone's linked devices.
func (ps *Phones) ShareHistory(number string, chunk *waHistorySync.HistorySync) error {
	p, err := ps.find(number)
	if err != nil {
		return err
	}
	for _, device := range ps.server.DevicesIn(p.self.LID) {
		if device.Device == 0 {
			continue
		}
		keys, ok := ps.server.LongTermKeys(device)
		if !ok {
			continue // unlinked in the meantime
		}
		if err := p.sendChunk(device, &keys, chunk, false); err != nil {
			return err
		}
	}
	return nil
}
