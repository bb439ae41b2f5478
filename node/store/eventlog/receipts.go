package eventlog

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/golang-lru/v2/simplelru"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
	"session-manager/node/store/fence"
)

// receiptBatcher turns the receipts of all accounts into events. A message gets an event only when it reaches a new level,
// so the 2,000 receipts for a message to a group of 1,000 become two or three events.
//
// WhatsApp doesn't repeat a receipt that was acknowledged, so a session calls Log.WaitForReceipts first.
type receiptBatcher struct {
	*database.Batcher
	db *database.Client

	mu      sync.Mutex // guards the fields below
	pending map[*Log]map[string]*pendingReceipt
	known   *simplelru.LRU[messageKey, account.Ack] // the log has at least this level for the message
	waiters map[*Log][]chan struct{}                // closed after the next write that leaves none of the log's receipts behind
	retried map[*Log]bool                           // the current write has queued some of the log's receipts again
}

// messageKey identifies a message under one ownership. Other ownerships don't share it, because a stale owner may be
// wrong about what is stored.
type messageKey struct {
	logID int64 // Log.id
	id    string
}

// pendingReceipt is the highest level that a message has reached according to receipts that aren't stored yet.
type pendingReceipt struct {
	account.Receipt
	by           map[string]struct{} // the people who have sent this level; nil while Receipt.By is the only one
	callbackData string              // see account.Annotations; read before the event is stored
}

const (
	// receiptDelay is how long receipts are collected before a write.
	receiptDelay = 50 * time.Millisecond
	// maxPending is how many messages of one account may have a pending receipt. While the database is down, receipts
	// for further messages are dropped.
	maxPending = 1000
	// maxKnown is the number of messages whose level this node remembers, in some 10 MB.
	maxKnown = 1 << 16
)

func startReceiptBatcher(db *database.Client) *receiptBatcher {
	known, err := simplelru.NewLRU[messageKey, account.Ack](maxKnown, nil)
	if err != nil {
		panic(err) // the size is a constant above 0
	}
	b := &receiptBatcher{
		db: db, pending: make(map[*Log]map[string]*pendingReceipt), known: known,
		waiters: make(map[*Log][]chan struct{}), retried: make(map[*Log]bool),
	}
	b.Batcher = database.StartBatcher(receiptDelay, b.write)
	return b
}

// RecordReceipt schedules an event for each message that has reached a new level.
func (l *Log) RecordReceipt(r account.Receipt) {
	if l.guard.Hold.Context().Err() != nil {
		return
	}
	for _, id := range r.MessageIDs {
		l.store.receipts.add(l, id, &pendingReceipt{Receipt: r})
	}
}

// WaitForReceipts returns nil once the receipts that were recorded before the call are stored.
func (l *Log) WaitForReceipts(ctx context.Context) error {
	b := l.store.receipts
	stored := make(chan struct{})
	b.mu.Lock()
	b.waiters[l] = append(b.waiters[l], stored)
	b.mu.Unlock()
	b.Schedule()

	select {
	case <-stored:
		return l.guard.Hold.Context().Err() // the receipts of an ownership that has ended are dropped
	case <-ctx.Done():
		return ctx.Err()
	}
}

// retry queues a receipt again that the current write couldn't store, unless its ownership has ended.
func (b *receiptBatcher) retry(l *Log, id string, n *pendingReceipt) {
	if l.guard.Hold.Context().Err() != nil {
		return
	}
	b.add(l, id, n)

	b.mu.Lock()
	defer b.mu.Unlock()
	b.retried[l] = true
}

// release ends the waits that began before the write that has just ended, or extends them to the next one.
func (b *receiptBatcher) release(waiters map[*Log][]chan struct{}) {
	b.mu.Lock()
	defer b.mu.Unlock()

	for l, list := range waiters {
		if b.retried[l] {
			b.waiters[l] = append(b.waiters[l], list...)
			b.Schedule()
			continue
		}
		for _, stored := range list {
			close(stored)
		}
	}
	clear(b.retried)
}

// add queues a receipt for a message, and merges it with the one that is already pending.
func (b *receiptBatcher) add(l *Log, id string, n *pendingReceipt) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if ack, ok := b.known.Get(messageKey{l.id, id}); ok && ack >= n.Ack {
		return
	}
	byMessage := b.pending[l]
	if byMessage == nil {
		byMessage = make(map[string]*pendingReceipt)
		b.pending[l] = byMessage
		l.guard.BeginWrite() // counts as a write in progress
	}
	switch queued := byMessage[id]; {
	case queued == nil && len(byMessage) == maxPending, queued != nil && queued.Ack > n.Ack:
		return
	case queued != nil && queued.Ack == n.Ack && n.by == nil:
		queued.by[n.By] = struct{}{}
	case queued != nil && queued.Ack == n.Ack:
		maps.Copy(queued.by, n.by)
	default:
		if n.by == nil {
			n.by = map[string]struct{}{n.By: {}}
		}
		byMessage[id] = n
	}
	b.Schedule()
}

// setKnown records the level that the log has for a message.
func (b *receiptBatcher) setKnown(l *Log, id string, ack account.Ack) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.known.Add(messageKey{l.id, id}, ack)
}

// write stores all pending receipts.
func (b *receiptBatcher) write() {
	b.mu.Lock()
	pending := b.pending
	b.pending = make(map[*Log]map[string]*pendingReceipt)
	defer b.release(b.waiters)
	b.waiters = make(map[*Log][]chan struct{})
	b.mu.Unlock()

	logs := slices.SortedFunc(maps.Keys(pending), func(x, y *Log) int {
		return cmp.Compare(x.guard.Hold.Cliente(), y.guard.Hold.Cliente())
	})
	for len(logs) > 0 {
		n, messages := 0, 0
		for n < len(logs) && (n == 0 || messages+len(pending[logs[n]]) <= maxAcks) {
			messages += len(pending[logs[n]])
			n++
		}
		b.readCallbackData(logs[:n], pending)
		b.addAcks(logs[:n], pending)
		for _, l := range logs[:n] {
			l.guard.EndWrite()
		}
		logs = logs[n:]
	}
}

// event returns the message.ack event for the receipt.
func (n *pendingReceipt) event(id string) account.Event {
	const layout = "2006-01-02T15:04:05.000Z07:00"
	payload := struct {
		ID    string  `json:"id"`
		Chat  string  `json:"chat"`
		Own   string  `json:"account_phone"`
		Phone *string `json:"phone"`
		LID   *string `json:"lid"`
		Group bool    `json:"is_group"`
		Ack   int     `json:"ack"`
		Name  string  `json:"ack_name"`
		By    *string `json:"by"`              // null for WhatsApp itself, or for several people
		Count int     `json:"count,omitempty"` // how many members of a group, so far
		Code  int     `json:"whatsapp_code,omitempty"`
		Until string  `json:"until,omitempty"` // the end of the limit on new chats that caused the rejection
		At    string  `json:"timestamp"`
		Data  string  `json:"callback_data,omitempty"`
	}{ID: id, Chat: n.Chat, Own: n.Own, Phone: orNull(n.Phone), LID: orNull(n.LID), Group: n.Group, Ack: int(n.Ack), Name: n.Ack.String(),
		Code: n.Code, At: n.At.UTC().Format(layout), Data: n.callbackData}
	if !n.Until.IsZero() {
		payload.Until = n.Until.UTC().Format(layout)
	}
	if len(n.by) == 1 {
		payload.By = orNull(n.By)
	}
	if n.Group && n.Ack >= account.AckDevice {
		payload.Count = len(n.by)
	}
	text, err := json.Marshal(payload)
	if err != nil {
		panic(err) // none of these fields fails to marshal
	}
	return account.Event{Name: account.EventAck, At: database.FromMicros(database.Micros(n.At)), Payload: text}
}

func orNull(text string) *string {
	if text == "" {
		return nil
	}
	return &text
}

// lockTimeout is how long addAcks waits in total for logs that are locked. A lock is held for one statement.
const lockTimeout = 20 * time.Millisecond

// addAcks stores the pending receipts of these logs in one statement. logs must be sorted by account. Receipts that
// cannot be stored yet are queued again.
func (b *receiptBatcher) addAcks(logs []*Log, pending map[*Log]map[string]*pendingReceipt) {
	ctx, cancel := context.WithTimeout(context.Background(), lockTimeout)
	defer cancel()
	var busy, free []*Log // wait for busy logs first, so that the free ones stay available to others
	for _, l := range logs {
		if len(l.sem) > 0 {
			busy = append(busy, l)
		} else {
			free = append(free, l)
		}
	}
	ready := make(map[*ownership.Hold]*Log)
	for _, l := range append(busy, free...) {
		if l.tryLock(ctx) {
			ready[l.guard.Hold] = l
			defer l.unlock()
		} else {
			for id, n := range pending[l] {
				b.retry(l, id, n)
			}
		}
	}
	owners, release := fence.PinTokens(ready)
	defer release()
	var list []*ackEvent
	for _, o := range owners {
		l := ready[o.Hold]
		for _, id := range slices.SortedFunc(maps.Keys(pending[l]), func(x, y string) int { return pending[l][x].At.Compare(pending[l][y].At) }) {
			n, now := pending[l][id], time.Now()
			e := n.event(id)
			e.ID, e.StoredAt, e.Node, e.Epoch = newEventID(now), database.FromMicros(database.Micros(now)), b.db.Process.Node, o.Pinned.String()
			e.Sequence = l.last + 1
			if last := len(list) - 1; last >= 0 && list[last].log == l {
				e.Sequence = list[last].event.Sequence + 1
			}
			list = append(list, &ackEvent{log: l, token: o.Pinned, messageID: id, receipt: n, event: e})
		}
	}
	if len(list) > 0 {
		_ = b.insertAcks(list)
	}
	for _, e := range list {
		e.log.recordAck(e)
	}
}

// tryLock acquires the log's lock, unless ctx ends first or the highest sequence is unknown.
func (l *Log) tryLock(ctx context.Context) bool {
	select {
	case l.sem <- struct{}{}:
	case <-ctx.Done():
		return false
	}
	if l.known {
		return true
	}
	l.reread(1)
	l.unlock()
	return false
}

// recordAck publishes a stored event, or queues its receipt again if the outcome is unknown. The caller holds the lock.
func (l *Log) recordAck(e *ackEvent) {
	switch {
	case e.uncertain:
		l.markUncertain()
		l.store.receipts.retry(l, e.messageID, e.receipt)
		return
	case e.stored:
		l.last = e.event.Sequence
		if l.listener != nil {
			l.listener.Publish(e.event)
		}
	}
	l.store.receipts.setKnown(l, e.messageID, e.receipt.Ack) // if not stored now, it was there already or was rejected
}
