package phone

import (
	"fmt"
	"slices"

	"go.mau.fi/whatsmeow/proto/waCommon"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/proto/waHistorySync"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/server"
)

// A linked device can ask its phone for the messages that precede a known one, and for a message that it couldn't read. A phone that
// can't or won't answer says nothing, so the emulator lists the requests with the reason.

// maxOnDemand limits the messages in one answer.
const maxOnDemand = 50

// Values of Request.Type.
const (
	RequestHistory = "history"
	RequestResend  = "resend"
)

// Values of Request.Silence.
const (
	SilenceIgnored  = "ignored"          // RequestPolicy.Ignore is set
	SilenceNotLID   = "chat_not_lid"     // a request for history names a person by phone number
	SilenceByDevice = "anchor_by_device" // a request for history starts at a message that a linked device wrote
	SilenceUnknown  = "unknown_message"
	SilenceViewOnce = "view_once"
)

// Request is a linked device's request for messages.
type Request struct {
	ID      string `json:"id"`
	Type    string `json:"type"`
	Chat    string `json:"chat"`              // the JID in the request
	Message string `json:"message"`           // the ID of the wanted message, or of the one that follows the wanted history
	Silence string `json:"silence,omitempty"` // why the phone didn't answer
}

// RequestPolicy configures how a phone treats requests for messages.
type RequestPolicy struct {
	// Ignore drops the requests. In contrast, a phone with the fault "away" answers them when it returns.
	Ignore bool `json:"ignore"`
	// StopAfterChunks, unless it is 0, interrupts a full history after that many chunks. A later policy may let it continue.
	StopAfterChunks int `json:"stop_after_chunks,omitempty"`
}

// SetRequestPolicy sets how a phone treats the requests for messages that arrive afterwards.
func (ps *Phones) SetRequestPolicy(number string, policy RequestPolicy) error {
	if policy.StopAfterChunks < 0 {
		return fmt.Errorf("%w: stop_after_chunks must not be negative", server.ErrBadInput)
	}
	p, err := ps.find(number)
	if err != nil {
		return err
	}
	p.mail.waitProcessed()
	p.mu.Lock()
	p.archive.policy = policy
	p.mu.Unlock()
	return p.sendFullHistory()
}

// Requests returns the requests for messages that a phone has handled, oldest first. Like Inbox, it waits for pending stanzas.
func (ps *Phones) Requests(number string) ([]Request, error) {
	p, err := ps.find(number)
	if err != nil {
		return nil, err
	}
	p.mail.waitProcessed()
	p.mu.Lock()
	defer p.mu.Unlock()
	return append([]Request{}, p.archive.requests...), nil
}

// handleHistoryRequest sends a device the messages that precede the one that it names, as a chunk of history.
func (p *Phone) handleHistoryRequest(
	device types.JID, id string, r *waE2E.PeerDataOperationRequestMessage_HistorySyncOnDemandRequest,
) error {
	older, ok := p.messagesBefore(id, r)
	if !ok {
		return nil
	}
	chat := &waHistorySync.Conversation{
		ID: r.ChatJID, EndOfHistoryTransferType: waHistorySync.Conversation_COMPLETE_AND_NO_MORE_MESSAGE_REMAIN_ON_PRIMARY.Enum(),
	}
	if count := min(max(int(r.GetOnDemandMsgCount()), 0), maxOnDemand); len(older) > count {
		older = older[len(older)-count:]
		chat.EndOfHistoryTransferType = waHistorySync.Conversation_COMPLETE_ON_DEMAND_SYNC_BUT_MORE_MSG_REMAIN_ON_PRIMARY.Enum()
	}
	for _, m := range slices.Backward(older) { // the latest comes first
		info, err := p.webMessage(m)
		if err != nil {
			return err
		}
		chat.Messages = append(chat.Messages, &waHistorySync.HistorySyncMsg{Message: info})
	}
	notice, err := p.announceChunk(&waHistorySync.HistorySync{
		SyncType: waHistorySync.HistorySync_ON_DEMAND.Enum(), Conversations: []*waHistorySync.Conversation{chat},
	}, false)
	if err != nil {
		return err
	}
	notice.HistorySyncNotification.PeerDataRequestSessionID = &id
	return p.answerPeer(device, notice)
}

// messagesBefore lists a request for history, and returns all messages of its chat that precede the one that it names, oldest first. ok is
// false if the phone stays silent.
func (p *Phone) messagesBefore(id string, r *waE2E.PeerDataOperationRequestMessage_HistorySyncOnDemandRequest) (older []archived, ok bool) {
	chat, _ := types.ParseJID(r.GetChatJID()) // an invalid JID matches no message
	p.mu.Lock()
	defer p.mu.Unlock()
	anchor := slices.IndexFunc(p.archive.messages, func(m archived) bool {
		return m.chat == chat && m.id == r.GetOldestMsgID() && (m.author == p.self.LID.User) == r.GetOldestMsgFromMe()
	})
	request := Request{ID: id, Type: RequestHistory, Chat: r.GetChatJID(), Message: r.GetOldestMsgID()}
	switch {
	case chat.Server == types.DefaultUserServer:
		request.Silence = SilenceNotLID
	case anchor < 0:
		request.Silence = SilenceUnknown
	case p.archive.messages[anchor].byDevice:
		request.Silence = SilenceByDevice
	}
	if !p.archive.list(request) {
		return nil, false
	}
	return slices.DeleteFunc(slices.Clone(p.archive.messages[:anchor]), func(m archived) bool { return m.chat != chat }), true
}

// handleResendRequest sends a device copies of the messages that it couldn't read.
func (p *Phone) handleResendRequest(
	device types.JID, id string, wanted []*waE2E.PeerDataOperationRequestMessage_PlaceholderMessageResendRequest,
) error {
	type (
		result = waE2E.PeerDataOperationRequestResponseMessage_PeerDataOperationResult
		resend = waE2E.PeerDataOperationRequestResponseMessage_PeerDataOperationResult_PlaceholderMessageResendResponse
	)
	var results []*result
	for _, r := range wanted {
		m, ok := p.messageToResend(id, r.GetMessageKey())
		if !ok {
			continue
		}
		info, err := p.webMessage(m)
		if err != nil {
			return err
		}
		encoded, err := proto.Marshal(info)
		if err != nil {
			return err
		}
		results = append(results, &result{PlaceholderMessageResendResponse: &resend{WebMessageInfoBytes: encoded}})
	}
	if len(results) == 0 {
		return nil
	}
	return p.answerPeer(device, &waE2E.ProtocolMessage{
		Type: waE2E.ProtocolMessage_PEER_DATA_OPERATION_REQUEST_RESPONSE_MESSAGE.Enum(),
		PeerDataOperationRequestResponseMessage: &waE2E.PeerDataOperationRequestResponseMessage{
			PeerDataOperationRequestType: waE2E.PeerDataOperationRequestType_PLACEHOLDER_MESSAGE_RESEND.Enum(),
			StanzaID:                     &id, PeerDataOperationResult: results,
		},
	})
}

// messageToResend lists a request for a copy, and returns the message. ok is false if the phone stays silent.
func (p *Phone) messageToResend(id string, key *waCommon.MessageKey) (m archived, ok bool) {
	chat := p.addressInArchive(key.GetRemoteJID())
	author := chat
	switch {
	case key.GetFromMe():
		author = p.self.LID
	case chat.Server == types.GroupServer:
		author = p.addressInArchive(key.GetParticipant())
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	i := slices.IndexFunc(p.archive.messages, func(m archived) bool {
		return m.chat == chat && m.id == key.GetID() && m.author == author.User
	})
	request := Request{ID: id, Type: RequestResend, Chat: key.GetRemoteJID(), Message: key.GetID()}
	switch {
	case i < 0:
		request.Silence = SilenceUnknown
	case p.archive.messages[i].viewOnce:
		request.Silence = SilenceViewOnce
	}
	if !p.archive.list(request) {
		return archived{}, false
	}
	return p.archive.messages[i], true
}

// addressInArchive returns the LID for either address of a person, and any other JID unchanged.
func (p *Phone) addressInArchive(text string) types.JID {
	jid, _ := types.ParseJID(text) // an invalid JID matches no message
	if person, ok := p.server.Owner(jid); ok {
		return person.LID
	}
	return jid
}

// list records a request, and reports whether the phone answers it.
func (a *archive) list(r Request) bool {
	if a.policy.Ignore {
		r.Silence = SilenceIgnored
	}
	a.requests = append(a.requests, r)
	return r.Silence == ""
}
