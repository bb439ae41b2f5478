package receive

import (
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
		"a word between the owner's lines":   {transcript{ago(5, byOwner), ago(1, byCustomer)}, false, true},
	} {
		for length, want := range map[int]bool{0: false, longText - 1: c.short, longText: c.long} {
			if got := isAutoReply(c.earlier, line{at: written, author: byOwner, length: length}); got != want {
				t.Errorf("%d characters after %s: got %v, want %v", length, after, got, want)
			}
		}
	}
}
