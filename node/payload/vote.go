package payload

import (
	"crypto/sha256"
	"encoding/hex"
)

// Vote sets the chosen options of a poll, as hashes.
func (m *Message) Vote(options [][]byte) {
	m.Votes = make([]string, len(options))
	for i, option := range options {
		m.Votes[i] = hex.EncodeToString(option)
	}
	if len(options) == 0 {
		m.Options = []string{}
	}
}

// NameVotes sets the names of the chosen options, given all options of the poll. It sets none unless it can name each, because a
// partial list would read as a different vote.
func (m *Message) NameVotes(options []string) {
	byHash := make(map[string]string, len(options))
	for _, option := range options {
		hash := sha256.Sum256([]byte(option))
		byHash[hex.EncodeToString(hash[:])] = option
	}
	var names []string
	for _, hash := range m.Votes {
		name, ok := byHash[hash]
		if !ok {
			return
		}
		delete(byHash, hash) // no phone chooses an option twice, and repeats of a long name would inflate the event
		names = append(names, name)
	}
	m.Options = names
}
