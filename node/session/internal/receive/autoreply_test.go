package receive

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"
)

func TestWhichMessagesFromThePhoneAreAutomatic(t *testing.T) {
	written := time.Unix(1_700_000_000, 0)
	ago := func(seconds time.Duration, by author) line {
		return line{at: written.Add(-seconds * time.Second), author: by}
	}

	for after, c := range map[string]struct {
		earlier     transcript
		short, long bool
	}{
		"nothing":                            {nil, false, false},
		"a new question":                     {transcript{ago(3, byCustomer)}, true, true},
		"a question that woke the phone":     {transcript{ago(7200, byOwner), ago(5, byCustomer)}, false, true},
		"a question in a conversation":       {transcript{ago(600, byOwner), ago(5, byCustomer)}, false, false},
		"an old question":                    {transcript{ago(16, byCustomer)}, false, false},
		"a bot's reply":                      {transcript{ago(20, byCustomer), ago(1, byAPI)}, false, false},
		"a reply that overtook the greeting": {transcript{ago(2, byCustomer), ago(1, byAPI)}, true, true},
		"a message that opens the chat":      {transcript{ago(1, byAPI)}, true, true},
		"a greeting":                         {transcript{ago(2, byCustomer), ago(1, byAutoReply)}, false, true},
		"the owner's first line":             {transcript{ago(6, byCustomer), ago(1, byOwner)}, false, false},
		"a word between the owner's lines":   {transcript{ago(5, byOwner), ago(1, byCustomer)}, false, false},
		"a customer's second line":           {transcript{ago(20, byCustomer), ago(1, byCustomer)}, false, false},
		"two quick lines":                    {transcript{ago(2, byCustomer), ago(1, byCustomer)}, true, true},
		"an answer to a reminder":            {transcript{ago(300, byAPI), ago(1, byCustomer)}, false, false},
		"yesterday's greeting":               {transcript{ago(86400, byAutoReply), ago(1, byCustomer)}, true, true},
	} {
		for length, want := range map[int]bool{0: false, longText - 1: c.short, longText: c.long} {
			if got := new(Greetings).isAutoReply(51, c.earlier, line{at: written, author: byOwner, length: length}); got != want {
				t.Errorf("%d characters after %s: got %v, want %v", length, after, got, want)
			}
		}
	}
}

func TestTextThatWasQuickInThreeChatsIsAGreeting(t *testing.T) {
	now := time.Unix(1_700_000_000, 0)
	for _, c := range []struct {
		chats  string
		length int
		want   bool
	}{{"abc", minGreeting, true}, {"abab", minGreeting, false}, {"abc", minGreeting - 1, false}} {
		var g Greetings
		reply := line{at: now, author: byOwner, length: c.length, text: 1}
		for _, chat := range c.chats {
			g.observe(51, string(chat), transcript{{at: now, author: byCustomer}}, reply)
		}

		late := transcript{{at: now.Add(-time.Minute), author: byCustomer}}
		if g.isAutoReply(51, late, reply) != c.want || g.isAutoReply(51, nil, reply) != c.want {
			t.Errorf("%+v: wrong for a late text, or one without its cause", c)
		}
		if g.isAutoReply(52, late, reply) || g.isAutoReply(51, transcript{{at: now, author: byOwner}}, reply) {
			t.Errorf("%+v: automatic for another account, or after the owner's line", c)
		}
	}
}

// The owner has a few stock phrases, and her lines cross those of customers and a bot.
func TestNoPersonIsMarkedInLivelyChats(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	var g Greetings
	for chat := range 500 {
		start := time.Unix(1_700_000_000, 0)
		lines := transcript{{at: start, author: byCustomer}}
		for at := start; len(lines) < 30; at = at.Add(time.Duration(random.IntN(8)) * time.Second) {
			phrase := 1 + random.IntN(4)
			l := line{at: at, author: []author{byCustomer, byAPI, byOwner}[random.IntN(3)], length: 15 * phrase, text: uint64(phrase)}
			if l.author == byOwner && at.Sub(start) <= slowAutoReplyDelay {
				continue
			}

			if g.isAutoReply(51, lines, l) {
				t.Fatalf("%+v is automatic after %+v", l, lines)
			}
			g.observe(51, fmt.Sprint(chat), lines, l)
			lines = append(lines, l)
		}
	}
}
