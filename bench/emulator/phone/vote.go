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
	msg.change = &change{kind: typeVote, by: p.self.LID, target: msg.target, chosen: vote.SelectedOptions}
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
	if !p.hasSent(key) {
		return nil
	}
	poll := contentOf(p.sent[key.id].message, p.numberOf).Poll
	if poll != nil {
		poll.Votes = p.sent[key.id].votes
	}
	return poll
}

// withVote returns a copy of the poll in which a person's vote replaces their earlier one.
func (p Poll) withVote(by string, hashes [][]byte) *Poll {
	p.Votes = slices.DeleteFunc(slices.Clone(p.Votes), func(v Vote) bool { return v.From == by })
	if chosen := p.chosen(hashes); len(chosen) > 0 {
		p.Votes = append(p.Votes, Vote{From: by, Options: chosen})
	}
	p.Tally = nil
	for _, vote := range p.Votes {
		for _, option := range vote.Options {
			if p.Tally == nil {
				p.Tally = make(map[string]int)
			}
			p.Tally[option]++
		}
	}
	return &p
}

// chosen returns the options that match a vote's hashes.
func (p *Poll) chosen(hashes [][]byte) []string {
	var out []string
	for _, option := range p.Options {
		sum := sha256.Sum256([]byte(option))
		if slices.ContainsFunc(hashes, func(h []byte) bool { return string(h) == string(sum[:]) }) {
			out = append(out, option)
		}
	}
	return out
}

// voteProblems returns the defects of a vote in the poll.
func (p *Poll) voteProblems(hashes [][]byte) (out problems) {
	chosen := len(p.chosen(hashes))
	out.addIf(chosen < len(hashes), "a vote for an unknown or repeated option")
	out.addIf(p.Selectable > 0 && chosen > p.Selectable, "a vote for %d options: want %d at most", chosen, p.Selectable)
	return out
}

// countOwnPollVote counts a vote if it is in a poll that the phone has sent. The vote's entry gets the poll, with this vote alone and
// the tally of all. The caller holds p.mu.
func (p *Phone) countOwnPollVote(c *change, entry *Message) {
	poll := p.ownPoll(c.target)
	if poll == nil {
		return
	}
	entry.addProblem(poll.voteProblems(c.chosen)...)
	poll = poll.withVote(entry.From, c.chosen)
	p.sent[c.target.id].votes = poll.Votes
	poll.Votes = []Vote{{From: entry.From, Options: poll.chosen(c.chosen)}}
	entry.Poll = poll
}
