package eventlog

import (
	"context"
	_ "embed"
	"encoding/json"
	"sync"
	"time"

	"session-manager/node/account"
	"session-manager/node/store/database"
	"session-manager/node/store/fence"
)

// A text may be the answer to the last message that the account has written in its chat. To know without a query which chats have a
// question there, an account's questions are read with its device and cached. Most accounts never ask one.

var (
	//go:embed statements/fenced/end_question.sql
	endQuestionSQL string
	//go:embed statements/fenced/put_question.sql
	putQuestionSQL string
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

// Clear empties the cache, after all rows of the account were deleted.
func (qs *Questions) Clear() {
	qs.mu.Lock()
	defer qs.mu.Unlock()
	qs.questions = nil
}

// MaxQuestions is the maximum number of questions cached per account, some 150 bytes each. The latest ones are kept.
const MaxQuestions = 10_000

// KeepQuestions is how long a question waits for an answer that doesn't quote it.
const KeepQuestions = 7 * 24 * time.Hour

// Question returns the question in a chat, given all its addresses. If several have one, the latest counts. It returns the zero Question if
// the last message there is none, as far as this account knows.
func (qs *Questions) Question(chat ...string) (latest account.Question) {
	qs.mu.Lock()
	defer qs.mu.Unlock()
	for _, address := range chat {
		if q := qs.questions[address]; q.AskedAt.After(latest.AskedAt) {
			latest = q
		}
	}
	if time.Since(latest.AskedAt) > KeepQuestions {
		return account.Question{}
	}
	return latest
}

// EndQuestion stores that the account has written in a chat, given all its addresses, so that a question there isn't its last message any
// more. It fails with ErrStoreUnavailable.
func (qs *Questions) EndQuestion(ctx context.Context, chat ...string) error {
	if !qs.mayAsk(chat) {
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

// mayAsk reports whether a chat may have a stored question.
func (qs *Questions) mayAsk(chat []string) bool {
	qs.mu.Lock()
	defer qs.mu.Unlock()
	for _, address := range chat {
		if _, ok := qs.questions[address]; ok {
			return true
		}
	}
	return len(qs.questions) >= MaxQuestions // some may be stored that are not cached
}

// RecordSend stores what a message that is about to leave means for its chat.
func (qs *Questions) RecordSend(ctx context.Context, send *account.Send) error {
	if send.Chat[0] == "" || send.EventName != account.EventSent {
		return nil
	}
	if err := qs.EndQuestion(ctx, send.Chat[:]...); err != nil || send.Remarks.Choices == nil {
		return err
	}
	q := account.Question{MessageID: send.MessageID, AskedAt: time.Now()}
	if _, err := qs.guard.ExecChecked(ctx, putQuestionSQL, send.Chat[0], q.MessageID, database.Micros(q.AskedAt)); err != nil {
		return err
	}
	qs.mu.Lock()
	defer qs.mu.Unlock()
	if qs.questions == nil {
		qs.questions = make(map[string]account.Question)
	}
	qs.questions[send.Chat[0]] = q
	if len(qs.questions) > MaxQuestions {
		oldest, since := send.Chat[0], q.AskedAt
		for address, other := range qs.questions {
			if other.AskedAt.Before(since) {
				oldest, since = address, other.AskedAt
			}
		}
		delete(qs.questions, oldest)
	}
	return nil
}

// Restore keeps the questions that were read with the device, as JSON.
func (qs *Questions) Restore(found []byte) error {
	var rows [][3]any
	if len(found) > 0 {
		if err := json.Unmarshal(found, &rows); err != nil {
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
