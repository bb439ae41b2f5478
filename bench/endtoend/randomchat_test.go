package endtoend_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/address"
	"session-manager/node/lib/testwait"
)

var chatSeeds = flag.Uint64("chat-seeds", 3, "the number of seeds for TestChatEqualsWhatThePhoneShows")

// The account and its contacts send, edit, delete and react at random, and WhatsApp rejects a third of the account's requests. After each
// step, the API's chat equals the one on the account's phone, which only watches.
func TestChatEqualsWhatThePhoneShows(t *testing.T) {
	t.Parallel()
	for seed := range *chatSeeds {
		for i, kind := range []string{"private", "group"} {
			t.Run(fmt.Sprintf("seed=%d/%s", seed, kind), func(t *testing.T) {
				c := newRandomChat(t, rand.New(rand.NewPCG(seed, uint64(i))), kind == "group")
				defer func() {
					if t.Failed() {
						t.Logf("the story of seed %d, in which the account is %s:\n%s", seed, c.own, strings.Join(c.story, "\n"))
					}
				}()

				for range 40 {
					c.step()
					if api, shown := c.inAPI(), c.onPhone(); api != shown {
						t.Fatalf("the API has:\n%s\nthe phone shows:\n%s", api, shown)
					}
				}
			})
		}
	}
}

// randomChat is a chat in which random things happen.
type randomChat struct {
	*outboxFixture
	random   *rand.Rand
	own      string
	outsider string            // a number that isn't in the chat
	actors   []string          // numbers
	chatOf   map[string]string // the chat's address for each actor
	live     []writtenMessage  // delivered, and not deleted
	story    []string
}

type writtenMessage struct{ id, author string }

func newRandomChat(t *testing.T, random *rand.Rand, isGroup bool) *randomChat {
	f := joinShared(t, cluster.SQLite, 1).withOutbox()
	c := &randomChat{outboxFixture: f, random: random, own: cluster.NumberOf(f.c), outsider: f.addPhone("Marker")}
	c.actors = []string{c.own, f.ana}
	c.chatOf = map[string]string{c.own: f.ana, f.ana: c.own}

	if isGroup {
		eva := f.addPhone("Eva")
		group, err := f.Emulator.AddGroup(waitCtx(t), "friends", []string{c.own, f.ana, eva})
		f.must(err)
		c.actors = append(c.actors, c.own, eva)
		c.chatOf = map[string]string{c.own: group, f.ana: group, eva: group}
	}
	return c
}

func (c *randomChat) pick(list ...string) string { return list[c.random.IntN(len(list))] }

// step performs one action. There are few texts and emoji, so that requests repeat earlier ones.
func (c *randomChat) step() {
	actor := c.pick(c.actors...)
	action := c.pick("send", "send", "edit", "edit", "react", "react", "react", "delete")
	text := c.pick("yes", "no", "maybe")

	var target writtenMessage
	if action == "send" || len(c.live) == 0 {
		action = "send"
	} else {
		target = c.live[c.random.IntN(len(c.live))]
	}
	switch isAdmin := actor == c.own && address.IsGroup(c.chatOf[actor]); {
	case action == "react":
		text = c.pick("👍", "😂", "")
	case action == "edit", action == "delete" && !isAdmin:
		actor = target.author
	}

	rejected := actor == c.own && c.random.IntN(3) == 0
	c.story = append(c.story, fmt.Sprintf("%s: %s %s %q", actor, action, target.id, text))
	result := "rejected"
	switch method, path, body := c.request(action, target.id, text); {
	case rejected:
		c.callRejected(method, path, body)
	case actor == c.own:
		result = c.sendVia(c.node, method, path, c.c, body)
	default:
		result = c.actOnPhone(actor, action, target.id, text)
	}
	c.story[len(c.story)-1] += " -> " + result

	switch {
	case rejected:
	case action == "send":
		c.live = append(c.live, writtenMessage{result, actor})
	case action == "delete":
		c.live = slices.DeleteFunc(c.live, func(m writtenMessage) bool { return m == target })
	}
}

// request returns the account's request for an action.
func (c *randomChat) request(action, id, text string) (method, path string, body any) {
	chat := c.chatOf[c.own]
	switch action {
	case "edit":
		return "PUT", "/messages/" + id, object{"chat": chat, "message": text}
	case "react":
		return "POST", "/messages/" + id + "/reaction", object{"chat": chat, "emoji": text}
	case "delete":
		return "DELETE", "/messages/" + id + "?chat=" + chat, nil
	}
	return "POST", "/send", textTo(chat, text)
}

// actOnPhone performs a contact's action, and waits for its event.
func (c *randomChat) actOnPhone(actor, action, target, text string) (id string) {
	c.settledInbox(actor)

	ctx := waitCtx(c.t)
	to := c.chatOf[actor]
	var err error
	switch action {
	case "send":
		id, err = c.Emulator.Write(ctx, actor, phone.SendRequest{To: to, Text: text})
	case "edit":
		id, err = c.Emulator.Edit(ctx, actor, phone.SendRequest{To: to, ID: target, Text: text, Encrypted: c.random.IntN(2) == 0})
	case "react":
		id, err = c.Emulator.React(ctx, actor, phone.SendRequest{To: to, ID: target, Emoji: text})
	case "delete":
		id, err = c.Emulator.Revoke(ctx, actor, phone.SendRequest{To: to, ID: target})
	}
	c.must(err)
	c.waitEventOf(c.c, id)
	return id
}

// settledInbox returns a phone's inbox once everything so far has arrived, which a message from the outsider proves.
func (c *randomChat) settledInbox(number string) (inbox []phone.Message) {
	marker, err := c.Emulator.Write(waitCtx(c.t), c.outsider, phone.SendRequest{To: number, Text: "marker"})
	c.must(err)
	testwait.Eventually(c.t, "the marker", func() bool {
		inbox, err = c.Emulator.Inbox(waitCtx(c.t), number)
		c.must(err)
		return slices.ContainsFunc(inbox, func(m phone.Message) bool { return m.ID == marker })
	})
	return slices.DeleteFunc(inbox, func(m phone.Message) bool { return m.From == c.outsider })
}

// onPhone describes the chat as the account's phone shows it.
func (c *randomChat) onPhone() string {
	var lines []string
	for _, m := range c.settledInbox(c.own) {
		lines = append(lines, bubbleLine(m.ID, m.From, m.Content))
	}

	sent, err := c.Emulator.Sent(waitCtx(c.t), c.own)
	c.must(err)
	for _, m := range sent {
		lines = append(lines, bubbleLine(m.ID, c.own, m.Content))
	}
	slices.Sort(lines)
	return strings.Join(lines, "\n")
}

// inAPI describes the chat as the API returns it, without the messages that it marks as rejected.
func (c *randomChat) inAPI() string {
	var page struct {
		Messages []struct {
			ID, From, Text  string
			Ack             int
			Edited, Revoked *struct{ Text string }
			Reactions       []phone.Reaction
		}
	}
	c.call("GET", "/chats/"+c.chatOf[c.own]+"/messages?limit=100", nil, 200, &page)

	var lines []string
	for _, m := range page.Messages {
		content := phone.Content{Text: m.Text, Edited: m.Edited != nil, Revoked: m.Revoked != nil, Reactions: m.Reactions}
		if content.Edited {
			content.Text = m.Edited.Text
		}
		if m.Ack != -1 {
			lines = append(lines, bubbleLine(m.ID, m.From, content))
		}
	}
	slices.Sort(lines)
	return strings.ReplaceAll(strings.Join(lines, "\n"), "@s.whatsapp.net", "")
}

func bubbleLine(id, author string, m phone.Content) string {
	if m.Revoked {
		return fmt.Sprintf("%s by %s: deleted", id, author)
	}
	slices.SortFunc(m.Reactions, func(a, b phone.Reaction) int { return strings.Compare(a.From, b.From) })
	return fmt.Sprintf("%s by %s: %q, edited %t, reactions %v", id, author, m.Text, m.Edited, m.Reactions)
}
