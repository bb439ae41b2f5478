package session

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"session-manager/node/account"
)

// updateQuestion replaces the chat's open question after a send. The caller must hold mu.

func (acct *fakeAccount) updateQuestion(send *account.Send) {
	if !send.EndsQuestion() {
		return
	}
	for _, address := range send.Chat {
		delete(acct.questions, address)
	}
	if send.Annotations.Choices != nil {
		if acct.questions == nil {
			acct.questions = make(map[string]account.Question)
		}
		acct.questions[send.Chat[0]] = account.Question{MessageID: send.MessageID, AskedAt: time.Now()}
	}
}

func (acct *fakeAccount) Question(chat ...string) account.Question {
	acct.mu.Lock()
	defer acct.mu.Unlock()
	if at := slices.IndexFunc(chat, func(address string) bool { return acct.questions[address].MessageID != "" }); at >= 0 {
		return acct.questions[chat[at]]
	}
	return account.Question{}
}

func (acct *fakeAccount) EndQuestion(_ context.Context, chat ...string) error {
	acct.mu.Lock()
	defer acct.mu.Unlock()
	send := account.Send{EventName: account.EventSent}
	copy(send.Chat[:], chat)
	acct.updateQuestion(&send)
	return nil
}

func (acct *fakeAccount) Choices(ctx context.Context, id string) (*account.Choices, error) {
	list, err := acct.Messages(ctx, id)
	if err != nil || len(list) == 0 || !account.IsMarked(id) {
		return nil, err
	}
	var r account.Annotations
	err = json.Unmarshal(list[0].Payload, &r)
	return r.Choices, err
}

func (acct *fakeAccount) PutQuestion(_ context.Context, chat string, q account.Question) error {
	acct.update(func() { acct.questions[chat] = q })
	return nil
}

func (acct *fakeAccount) HasAsked() bool { return true }
