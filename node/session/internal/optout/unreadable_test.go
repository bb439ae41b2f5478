package optout

import (
	"errors"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/sendrules"
)

func TestUnreadableMessageStopsItemsUntilTheConversationContinues(t *testing.T) {
	now := time.Now()
	ago := func(written, stored time.Duration, reason string) account.LiveMessage {
		return account.LiveMessage{
			WrittenAt: now.Add(-written * time.Minute), StoredAt: now.Add(-stored * time.Minute), Payload: []byte(`{"reason":"` + reason + `"}`),
		}
	}
	type messages = []account.LiveMessage
	old := ago(300, 61, ReasonNotDecrypted)

	for name, test := range map[string]struct {
		recent messages
		want   error
	}{
		"no message":                   {nil, nil},
		"a readable message":           {messages{ago(0, 0, "")}, nil},
		"a tap on an ad":               {messages{ago(0, 0, "the message was not sent to this device")}, nil},
		"within the hour":              {messages{ago(300, 59, ReasonNotDecrypted), old}, sendrules.ErrAwaitingCopy},
		"after the hour":               {messages{old}, sendrules.ErrNoCopy},
		"the copy of another message":  {messages{ago(299, 30, ""), old}, sendrules.ErrNoCopy},
		"the phone has just come back": {messages{ago(0, 0, ""), old}, sendrules.ErrAwaitingCopy},
		"the person has continued":     {messages{ago(2, 2, ""), old}, nil},
	} {
		if got := checkUnreadable(test.recent, now); !errors.Is(got, test.want) {
			t.Errorf("%s: got %v, want %v", name, got, test.want)
		}
	}
}
