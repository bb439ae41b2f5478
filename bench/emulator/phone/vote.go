package phone

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"time"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/server"
)

// Vote selects options of a poll from a phone and returns the ID of the vote message. An empty selection retracts the
// vote.
func (ps *Phones) Vote(number string, w SendRequest) (string, error) {
	p, msg, key, err := ps.newChange(number, w)
	if err != nil {
		return "", err
	}
	vote := &waE2E.PollVoteMessage{}
	for _, option := range w.Options {
		if poll := p.pollOf(msg.target); poll != nil && !slices.Contains(poll.Options, option) {
			return "", fmt.Errorf("%w: %q is no option of the poll", server.ErrBadInput, option)
		}
		sum := sha256.Sum256([]byte(option))
		vote.SelectedOptions = append(vote.SelectedOptions, sum[:])
	}
	payload, iv, err := p.encryptWithSecret(secretVote, msg.target, vote)
	if err != nil {
		return "", err
	}
	msg.kind, msg.poll = "poll", "vote"
	msg.message = &waE2E.Message{PollUpdateMessage: &waE2E.PollUpdateMessage{
		PollCreationMessageKey: key, Vote: &waE2E.PollEncValue{EncPayload: payload, EncIV: iv},
		SenderTimestampMS: proto.Int64(time.Now().UnixMilli()),
	}}
	return msg.id, p.send(msg)
}

// pollOf returns a poll that the phone has received or sent, or nil.
func (p *Phone) pollOf(key messageKey) *Poll {
	p.mu.Lock()
	defer p.mu.Unlock()
	if shown := p.shown[key]; shown != nil {
		return shown.Poll
	}
	return p.ownPoll(key)
}

// ownPoll returns a poll that the phone has sent, or nil. The caller holds p.mu.
func (p *Phone) ownPoll(key messageKey) *Poll {
	if m := p.sent[key.id]; m != nil && key.sender == p.self.LID.User {
		return contentOf(m.message, p.numberOf).Poll
	}
	return nil
}
