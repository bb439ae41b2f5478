package usage

import (
	"context"
	_ "embed"
	"math"

	"session-manager/node/store/fence"
)

var (
	//go:embed statements/fenced/evict_events.sql
	evictEventsSQL string
	//go:embed statements/fenced/evict_texts.sql
	evictTextsSQL string
	//go:embed statements/fenced/evict_files.sql
	evictFilesSQL string
	//go:embed statements/fenced/evict_failed_items.sql
	evictFailedItemsSQL string
)

// maxBatchBytes limits what one statement deletes, because on SQLite all other writes wait for it.
const maxBatchBytes = 4 << 20

// pruning deletes the rows of one account until it has freed enough.
type pruning struct {
	*measurement
	guard *fence.Guard
	want  int64 // bytes that remain to be freed
	err   error // once it is set, nothing more is deleted
}

// prune deletes about want bytes of the account's oldest data, or less if the rest must be kept. It returns how much it has deleted.
func (m *measurement) prune(ctx context.Context, guard *fence.Guard, want int64) (freed int64, _ error) {
	p := &pruning{measurement: m, guard: guard, want: want}
	// File references outlive their events, so they are the oldest data.
	p.pruneFiles(ctx)
	// The outbox must not evict conversations, even with the messages that it couldn't send.
	evict(ctx, p, m.failedItemTable(), p.want, evictFailedItemsSQL)
	// Texts and events shrink in proportion, so that both reach back about equally far.
	textShare := int64(float64(p.want) * float64(m.texts) / float64(max(m.texts+m.events, 1)))
	evict(ctx, p, m.textTable(), textShare, evictTextsSQL, m.device)
	if m.events > 0 {
		evict(ctx, p, m.eventTable(), min(p.want, m.events), evictEventsSQL)
	}
	if p.want > 0 {
		p.pruneFiles(ctx)
	}
	return want - p.want, p.err
}

// pruneFiles deletes all file references that are older than the log. Their table has no index by account and age that would allow less.
func (p *pruning) pruneFiles(ctx context.Context) {
	if p.err != nil {
		return
	}
	files, cutoff, err := p.fileTable(ctx, 0)
	p.err = err
	evict(ctx, p, files, math.MaxInt64, evictFilesSQL, cutoff)
}

// evict deletes the first rows of a table that need not be kept, until they add up to want bytes. statement gets their keys and then args.
func evict[K any](ctx context.Context, p *pruning, t *table[K], want int64, statement string, args ...any) {
	for p.err == nil && want > 0 && !t.done {
		var keys []K
		var bytes int64
		p.err = t.page(ctx, p.measurement, func(key K, size int64) bool {
			if !t.isKept(key) {
				keys, bytes = append(keys, key), bytes+size
			}
			return bytes < min(want, maxBatchBytes)
		})
		if p.err != nil || len(keys) == 0 {
			continue
		}
		p.err = p.tracker.inTurn(ctx, func(ctx context.Context) error {
			_, err := p.guard.ExecChecked(ctx, statement, append([]any{keys}, args...)...)
			return err
		})
		if p.err == nil {
			want, p.want = want-bytes, p.want-bytes
		}
	}
}
