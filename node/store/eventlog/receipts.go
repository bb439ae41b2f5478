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
// WhatsApp doesn't repeat every receipt, so some are lost if the process dies.
type receiptBatcher struct {
	*database.Batcher
	db *database.Client

	mu      sync.Mutex // guards what follows
	waiting map[*Log]map[string]*news
	known   *simplelru.LRU[messageOf, account.Ack] // the level that the log has for a message, at least
}

// messageOf identifies a message under one ownership. Other ownerships don't share it, because a stale owner may be
// wrong about what is stored.
type messageOf struct {
	ownership int64 // Account.number
	id        string
}

// news is the highest level that a message has reached according to recent receipts.
type news struct {
	account.Receipt
	by           map[string]struct{} // the people who have sent this level; nil while Receipt.By is the only one
	callbackData string              // see account.Remarks; read before the event is stored
}

const (
	// receiptsEvery is how long receipts are collected before a write.
	receiptsEvery = 50 * time.Millisecond
	// maxWaiting is how many messages of one account may have unwritten news. While the database is down, news of
	// further messages is lost.
	maxWaiting = 1000
	// maxKnown is the number of messages whose level this node remembers, in some 10 MB.
	maxKnown = 1 << 16
)

func startReceiptBatcher(db *database.Client) *receiptBatcher {
	known, err := simplelru.NewLRU[messageOf, account.Ack](maxKnown, nil)
	if err != nil {
		panic(err) // the size is a constant above 0
	}
	l := &receiptBatcher{db: db, waiting: make(map[*Log]map[string]*news), known: known}
	l.Batcher = database.StartBatcher(receiptsEvery, l.write)
	return l
}

// Receipt schedules an event for each message that has reached a new level.
func (l *Log) Receipt(r account.Receipt) {
	if l.guard.Hold.Context().Err() != nil {
		return
	}
	for _, id := range r.MessageIDs {
		l.store.receipts.add(l, id, &news{Receipt: r})
	}
}

// add queues news of a message, and merges it with what is already waiting.
func (b *receiptBatcher) add(l *Log, id string, n *news) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if ack, ok := b.known.Get(messageOf{l.number, id}); ok && ack >= n.Ack {
		return
	}
	of := b.waiting[l]
	if of == nil {
		of = make(map[string]*news)
		b.waiting[l] = of
		l.guard.BeginWrite() // counts as a write in progress
	}
	switch there := of[id]; {
	case there == nil && len(of) == maxWaiting, there != nil && there.Ack > n.Ack:
		return
	case there != nil && there.Ack == n.Ack && n.by == nil:
		there.by[n.By] = struct{}{}
	case there != nil && there.Ack == n.Ack:
		maps.Copy(there.by, n.by)
	default:
		if n.by == nil {
			n.by = map[string]struct{}{n.By: {}}
		}
		of[id] = n
	}
	b.Schedule()
}

// learn records the level that the log has for a message.
func (b *receiptBatcher) learn(l *Log, id string, ack account.Ack) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.known.Add(messageOf{l.number, id}, ack)
}

// write writes all waiting news.
func (b *receiptBatcher) write() {
	b.mu.Lock()
	waiting := b.waiting
	b.waiting = make(map[*Log]map[string]*news)
	b.mu.Unlock()
	accounts := slices.SortedFunc(maps.Keys(waiting), func(x, y *Log) int {
		return cmp.Compare(x.guard.Hold.Cliente(), y.guard.Hold.Cliente())
	})
	for len(accounts) > 0 {
		n, messages := 0, 0
		for n < len(accounts) && (n == 0 || messages+len(waiting[accounts[n]]) <= maxAcks) {
			messages += len(waiting[accounts[n]])
			n++
		}
		b.readCallbackData(accounts[:n], waiting)
		b.addAcks(accounts[:n], waiting)
		for _, l := range accounts[:n] {
			l.guard.EndWrite()
		}
		accounts = accounts[n:]
	}
}

// event returns the message.ack event for the news.
func (n *news) event(id string) account.Event {
	const layout = "2006-01-02T15:04:05.000Z07:00"
	payload := struct {
		ID      string  `json:"id"`
		Chat    string  `json:"chat"`
		Own     string  `json:"account_phone"`
		Phone   *string `json:"phone"`
		LID     *string `json:"lid"`
		Group   bool    `json:"is_group"`
		Ack     int     `json:"ack"`
		Name    string  `json:"ack_name"`
		By      *string `json:"by"`              // null for WhatsApp itself, or for several people
		Count   int     `json:"count,omitempty"` // how many members of a group, so far
		Refusal int     `json:"whatsapp_code,omitempty"`
		Until   string  `json:"until,omitempty"` // the end of the limit on new chats that caused the refusal
		At      string  `json:"timestamp"`
		Data    string  `json:"callback_data,omitempty"`
	}{ID: id, Chat: n.Chat, Own: n.Own, Phone: orNull(n.Phone), LID: orNull(n.LID), Group: n.Group, Ack: int(n.Ack), Name: n.Ack.String(),
		Refusal: n.Code, At: n.At.UTC().Format(layout), Data: n.callbackData}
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

// turnPatience is how long addAcks waits for logs whose turn is taken, in total. A turn lasts for one statement.
const turnPatience = 20 * time.Millisecond

// addAcks stores the events of these accounts' news in one statement. accounts must be sorted by cliente. News that
// cannot be stored now is queued again.
func (b *receiptBatcher) addAcks(accounts []*Log, waiting map[*Log]map[string]*news) {
	ctx, cancel := context.WithTimeout(context.Background(), turnPatience)
	defer cancel()
	var busy, free []*Log // wait for busy logs first, so that the free ones stay available to others
	for _, l := range accounts {
		if len(l.turn) > 0 {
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
		} else if l.guard.Hold.Context().Err() == nil {
			for id, n := range waiting[l] {
				b.add(l, id, n)
			}
		}
	}
	owners, release := fence.PinTokens(ready)
	defer release()
	var list []*ackEvent
	for _, o := range owners {
		l := ready[o.Hold]
		for _, id := range slices.SortedFunc(maps.Keys(waiting[l]), func(x, y string) int { return waiting[l][x].At.Compare(waiting[l][y].At) }) {
			n, now := waiting[l][id], time.Now()
			e := n.event(id)
			e.ID, e.StoredAt, e.Node, e.Epoch = newEventID(now), database.FromMicros(database.Micros(now)), b.db.Process.Node, o.Pinned.String()
			e.Sequence = l.last + 1
			if last := len(list) - 1; last >= 0 && list[last].log == l {
				e.Sequence = list[last].event.Sequence + 1
			}
			list = append(list, &ackEvent{log: l, token: o.Pinned, message: id, news: n, event: e})
		}
	}
	if len(list) > 0 {
		_ = b.insertAcks(list)
	}
	for _, e := range list {
		e.log.recordAck(e)
	}
}

// tryLock takes the turn of a log if its highest sequence is known.
func (l *Log) tryLock(ctx context.Context) bool {
	select {
	case l.turn <- struct{}{}:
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

// recordAck publishes a stored event, or queues its news again if the outcome is unknown. The caller holds the turn.
func (l *Log) recordAck(e *ackEvent) {
	switch {
	case e.lost:
		l.outcomeUnknown()
		if l.guard.Hold.Context().Err() == nil {
			l.store.receipts.add(l, e.message, e.news)
		}
		return
	case e.stored:
		l.last = e.event.Sequence
		if l.listener != nil {
			l.listener.Publish(e.event)
		}
	}
	l.store.receipts.learn(l, e.message, e.news.Ack) // if not stored now, it was there already or was refused
}
