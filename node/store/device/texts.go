package device

import (
	"context"
	_ "embed"
	"math"
	"sync/atomic"
	"time"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/store/fence"
	"session-manager/node/store/seal"
)

// Sent texts are kept in full, because a recipient that cannot decrypt a message requests it again, perhaps days
// later. They are deleted when they are old (purge.Pruner.PruneTexts). If the texts of one account exceed MaxTextBytes,
// the oldest are deleted earlier. The owner measures them whenever it has added TrimThreshold bytes.

var (
	//go:embed statements/fenced/put_text.sql
	putTextSQL string
	//go:embed statements/fenced/trim_texts.sql
	trimTextsSQL string
)

func (b *eventBuffer) GetOutgoingEvent(
	ctx context.Context, chat, altChat types.JID, id types.MessageID,
) (format string, plaintext []byte, err error) {
	plaintext, err = readSecret(ctx, b.guard, TextColumn, func(ctx context.Context) (plaintext []byte, err error) {
		format, plaintext, err = b.inner.GetOutgoingEvent(ctx, chat, altChat, id)
		return plaintext, err
	})
	return format, plaintext, err
}

// outgoing is a message in the form kept for retry receipts.
type outgoing struct {
	chat, id, format string
	plaintext        []byte
}

// args returns the arguments of put_text.sql.
func (e *outgoing) args(w seal.Write, device string) []any {
	return []any{device, e.chat, e.id, e.format, w.Seal(TextColumn, e.plaintext), time.Now().UnixMilli()}
}

// AddOutgoingEvent keeps a message for retry receipts. During a send, the message is stored later, together with its
// ratchets.
func (b *eventBuffer) AddOutgoingEvent(ctx context.Context, chat types.JID, id types.MessageID, format string, plaintext []byte) error {
	plaintext = withoutThumbnails(format, plaintext)
	e := outgoing{chat: chat.String(), id: id, format: format, plaintext: plaintext}
	if sending := sendingOf(ctx); sending != nil {
		sending.mu.Lock()
		defer sending.mu.Unlock()
		sending.event = &e
		return b.guard.Check()
	}
	err := withSealing(ctx, b.guard, func(w seal.Write) error {
		_, err := b.guard.ExecChecked(ctx, putTextSQL, e.args(w, b.inner.JID)...)
		return err
	})
	if err == nil {
		b.countText(plaintext)
	}
	return err
}

// DeleteOldOutgoingEvents does nothing during a send, for which whatsmeow always calls it. Old texts are deleted
// by TrimTexts and by package purge.
func (b *eventBuffer) DeleteOldOutgoingEvents(ctx context.Context) error {
	if sendingOf(ctx) != nil {
		return b.guard.Check()
	}
	return b.guard.Transact(ctx, b.inner.DeleteOldOutgoingEvents)
}

const (
	MaxTextBytes = 64 << 20 // bytes per account
	// textOverhead is the size of a row besides its text, without indexes, in bytes.
	textOverhead = 200
	// TrimThreshold is how many bytes the owner adds before it measures the texts again.
	TrimThreshold = MaxTextBytes / 4
	// TextPageSize is the number of rows that one statement measures. That takes the database some milliseconds.
	TextPageSize = 2000
	// trimBatchSize is the number of rows that one statement deletes. On SQLite, sends wait for it.
	trimBatchSize = 500
)

// textCounter counts the bytes of texts that an account stores.
type textCounter struct {
	added    atomic.Int64 // bytes added since the last trim
	trimming atomic.Bool
}

// countText counts a stored text, and starts a trim in the background if one is due.
func (b *eventBuffer) countText(text []byte) {
	if b.texts.added.Add(int64(len(text))+textOverhead) < TrimThreshold || !b.texts.trimming.CompareAndSwap(false, true) {
		return
	}
	b.texts.added.Store(0)
	b.guard.BeginWrite()
	go func() { // Quiesce waits for it
		defer b.guard.EndWrite()
		defer b.texts.trimming.Store(false)
		_ = b.TrimTexts(b.guard.Hold.Context()) // errors are logged, and the next trim does the rest
	}()
}

// TrimTexts deletes the account's oldest texts if the total exceeds MaxTextBytes.
func (b *eventBuffer) TrimTexts(ctx context.Context) error {
	cutoff, err := b.trimCutoff(ctx)
	for n := int64(trimBatchSize); err == nil && cutoff > 0 && n == trimBatchSize; {
		n, err = b.guard.Exec(ctx, trimTextsSQL, b.inner.JID, cutoff, trimBatchSize)
	}
	return err
}

// trimCutoff returns the time of the newest text that must be deleted, in Unix milliseconds, or 0 if all texts fit.
func (b *eventBuffer) trimCutoff(ctx context.Context) (int64, error) {
	var total int64
	for before := int64(math.MaxInt64); ; {
		page, err := fence.Read(ctx, b.guard, func(ctx context.Context) ([][2]int64, error) { return b.measureTexts(ctx, before) })
		if err != nil || len(page) == 0 {
			return 0, err
		}
		for _, text := range page {
			before = text[0]
			if total += text[1] + textOverhead; total > MaxTextBytes {
				return before, nil
			}
		}
		if len(page) < TextPageSize {
			return 0, nil
		}
	}
}

const measureTextsSQL = `SELECT timestamp, LENGTH(plaintext) FROM whatsmeow_retry_buffer
	WHERE our_jid = $1 AND timestamp < $2 ORDER BY timestamp DESC LIMIT $3`

// measureTexts returns the time and length of the latest texts older than before.
func (b *eventBuffer) measureTexts(ctx context.Context, before int64) (page [][2]int64, err error) {
	rows, err := b.guard.DB.Query(ctx, measureTextsSQL, b.inner.JID, before, TextPageSize)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	for rows.Next() {
		var text [2]int64
		if err := rows.Scan(&text[0], &text[1]); err != nil {
			return nil, err
		}
		page = append(page, text)
	}
	return page, rows.Err()
}
