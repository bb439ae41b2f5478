package eventlog

import (
	"context"
	_ "embed"
	"encoding/json"
	"sync"
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/store/database"
	"session-manager/node/store/fence"
)

// A question is a sent message that offers choices. An incoming text may answer it if it is the account's last message
// in the chat. An account's questions are read with its device and cached, so that checking for one needs no query.
// Most accounts have none.

var (
	//go:embed statements/fenced/end_question.sql
	endQuestionSQL string
	//go:embed statements/fenced/put_question.sql
	putQuestionSQL string
	//go:embed statements/questions.sql
	questionsSQL string
)

// Questions stores and caches the open question in each chat of one account.
type Questions struct {
	guard *fence.Guard

	mu        sync.Mutex                  // guards questions
	questions map[string]account.Question // by chat
}

// NewQuestions returns the questions of guard's account. The cache is empty until Restore fills it.
func NewQuestions(guard *fence.Guard) *Questions { return &Questions{guard: guard} }

// Evict removes the questions of these chats from the cache, after their rows were deleted.
func (qs *Questions) Evict(chats ...string) {
	qs.mu.Lock()
	defer qs.mu.Unlock()
	for _, chat := range chats {
		delete(qs.questions, chat)
	}
}

// MaxQuestions is the maximum number of questions cached per account, some 150 bytes each. The latest ones are kept.
const MaxQuestions = 10_000

// Question returns the open question in a chat, given all of the chat's addresses. If several addresses have one, the
// latest wins. It returns the zero Question if there is none.
func (qs *Questions) Question(chat ...string) (latest account.Question) {
	qs.mu.Lock()
	defer qs.mu.Unlock()
	for _, address := range chat {
		if q := qs.questions[address]; q.AskedAt.After(latest.AskedAt) {
			latest = q
		}
	}
	if time.Since(latest.AskedAt) > account.QuestionTTL {
		return account.Question{}
	}
	return latest
}

// HasAsked reports whether any chat has had an open question since Restore.
func (qs *Questions) HasAsked() bool {
	qs.mu.Lock()
	defer qs.mu.Unlock()
	return qs.questions != nil
}

// EndQuestion closes the open question in a chat, given all of the chat's addresses, because the account has sent a
// later message there. It fails with ErrStoreUnavailable.
func (qs *Questions) EndQuestion(ctx context.Context, chat ...string) error {
	if !qs.mayHaveQuestion(chat) {
		return nil
	}
	if _, err := qs.guard.ExecChecked(ctx, endQuestionSQL, chat); err != nil {
		return err
	}
	qs.mu.Lock()
	defer qs.mu.Unlock()
	for _, address := range chat {
		delete(qs.questions, address)
	}
	return nil
}

// mayHaveQuestion reports whether a chat may have a stored question.
func (qs *Questions) mayHaveQuestion(chat address.Chat) bool {
	qs.mu.Lock()
	defer qs.mu.Unlock()
	for _, address := range chat {
		if _, ok := qs.questions[address]; ok {
			return true
		}
	}
	return len(qs.questions) >= MaxQuestions // some may be stored that are not cached
}

// RecordSend updates a chat's question for a message that is about to be sent: it closes the old one, and opens a new
// one if the message offers choices.
func (qs *Questions) RecordSend(ctx context.Context, send *account.Send) error {
	if send.Chat[0] == "" || !send.EndsQuestion() {
		return nil
	}
	if err := qs.EndQuestion(ctx, send.Chat[:]...); err != nil || send.Annotations.Choices == nil {
		return err
	}
	return qs.PutQuestion(ctx, send.Chat[0], account.Question{MessageID: send.MessageID, AskedAt: time.Now()})
}

// PutQuestion makes q the open question in a chat.
func (qs *Questions) PutQuestion(ctx context.Context, chat string, q account.Question) error {
	if _, err := qs.guard.ExecChecked(ctx, putQuestionSQL, chat, q.MessageID, database.Micros(q.AskedAt)); err != nil {
		return err
	}
	qs.mu.Lock()
	defer qs.mu.Unlock()
	if qs.questions == nil {
		qs.questions = make(map[string]account.Question)
	}
	qs.questions[chat] = q
	if len(qs.questions) > MaxQuestions {
		oldest, since := chat, q.AskedAt
		for address, other := range qs.questions {
			if other.AskedAt.Before(since) {
				oldest, since = address, other.AskedAt
			}
		}
		delete(qs.questions, oldest)
	}
	return nil
}

// Read returns the stored questions as JSON for Restore. It returns errors untranslated.
func (qs *Questions) Read(ctx context.Context) (data []byte, err error) {
	err = qs.guard.DB.QueryRow(ctx, questionsSQL, int64(qs.guard.Hold.Cliente()), MaxQuestions).Scan(&data)
	return data, err
}

// Restore fills the cache from the JSON that was read with the device.
func (qs *Questions) Restore(data []byte) error {
	var rows [][3]any
	if len(data) > 0 {
		if err := json.Unmarshal(data, &rows); err != nil {
			return err
		}
	}
	var questions map[string]account.Question
	if len(rows) > 0 {
		questions = make(map[string]account.Question, len(rows))
	}
	for _, row := range rows {
		chat, _ := row[0].(string)
		message, _ := row[1].(string)
		at, _ := row[2].(float64) // exact up to the year 2255
		questions[chat] = account.Question{MessageID: message, AskedAt: database.FromMicros(int64(at))}
	}
	qs.mu.Lock()
	defer qs.mu.Unlock()
	qs.questions = questions
	return nil
}
