package receive

import (
	"hash/maphash"
	"slices"
	"sync"

	"session-manager/node/ownership"
)

const (
	greetingChats = 3  // a text is a greeting once it was quick in this many chats
	minGreeting   = 20 // characters; people also write "Hi" and "Good morning!"
	maxGreetings  = 8  // per account, including texts that aren't greetings yet
)

// Greetings remembers the fixed texts with which the accounts' phones answer. It belongs to the node, so that it outlasts the session of
// an unlinked account, and holds only hashes. The zero value is ready for concurrent use.
type Greetings struct {
	mu    sync.Mutex                       // guards texts
	texts map[ownership.Cliente][]greeting // the most recently seen first
}

type greeting struct {
	text  uint64
	chats []uint64 // at most greetingChats
}

var hashSeed = maphash.MakeSeed()

func hashOf(text string) uint64 { return maphash.String(hashSeed, text) }

func (g *Greetings) knows(c ownership.Cliente, text uint64) bool {
	g.mu.Lock()
	defer g.mu.Unlock()

	return slices.ContainsFunc(g.texts[c], func(seen greeting) bool { return seen.text == text && len(seen.chats) == greetingChats })
}

func (g *Greetings) add(c ownership.Cliente, text, chat uint64) {
	g.mu.Lock()
	defer g.mu.Unlock()

	texts := g.texts[c]
	latest := greeting{text: text}
	if i := slices.IndexFunc(texts, func(seen greeting) bool { return seen.text == text }); i >= 0 {
		latest = texts[i]
		texts = slices.Delete(texts, i, i+1)
	}
	if len(latest.chats) < greetingChats && !slices.Contains(latest.chats, chat) {
		latest.chats = append(latest.chats, chat)
	}

	if g.texts == nil {
		g.texts = make(map[ownership.Cliente][]greeting)
	}
	g.texts[c] = slices.Insert(texts[:min(len(texts), maxGreetings-1)], 0, latest)
}
