package conversations

import (
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"time"

	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/measure/testbed"
	"session-manager/bench/testkit"
	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/payload"
)

// Each log starts with a chat that is silent afterwards. Its first message has the rare words.
const (
	oldChat         = 0
	oldChatMessages = 60
	rareMessageID   = "3A000000000000000001"
	rareWord        = "zanahoria"
	rareChineseWord = "胡萝卜"

	// A log must be long enough to give each chat a message.
	minEvents, minEventsPerChat = 500, 8

	// Words are drawn from the vocabulary with Zipf's distribution, as in natural language.
	vocabulary = 50_000
	minWords   = 3
	maxWords   = 20
)

// log describes the events of an account.
type log struct {
	account       ownership.Cliente
	events, chats int
	messages      int // set by write

	last   int64 // sequence number
	random *rand.Rand
	words  *rand.Zipf
}

// event is a row of the table events.
type event struct {
	name, identity string
	payload        []byte
}

func phoneOf(chat int) string { return fmt.Sprintf("54944%08d", chat) }

func lidOf(chat int) string { return fmt.Sprintf("9000%011d", chat) }

// seed creates the accounts, and adds their events while the node is stopped, as if an earlier release had run.
func seed(ctx context.Context, tb *testbed.Testbed, db *sql.DB, logs ...*log) error {
	if err := tb.SeedAccounts(ctx, 1, len(logs)); err != nil {
		return err
	}
	if err := tb.AwaitReady(ctx, len(logs)); err != nil {
		return err
	}
	if err := tb.Drain(ctx); err != nil {
		return err
	}
	for _, l := range logs {
		if err := l.write(ctx, db); err != nil {
			return err
		}
	}
	return tb.StartAgain(ctx)
}

// write inserts the events. They are 100 ms apart, and end now.
func (l *log) write(ctx context.Context, db *sql.DB) error {
	const batch, spacing = 100, 100 * time.Millisecond
	l.random = rand.New(rand.NewPCG(uint64(l.account), 0))
	l.words = rand.NewZipf(l.random, 1.1, 2, vocabulary)
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	const lastSQL = "SELECT COALESCE(MAX(sequence), 0) FROM events WHERE cliente = $1"
	if err := tx.QueryRowContext(ctx, lastSQL, int64(l.account)).Scan(&l.last); err != nil {
		return err
	}
	if err := l.writeAddresses(ctx, tx); err != nil {
		return err
	}
	at := time.Now().Add(-time.Duration(l.events) * spacing)
	for written := 0; written < l.events; {
		var rows []string
		for len(rows) < batch && written < l.events {
			for _, e := range l.next(at) {
				l.last, written, at = l.last+1, written+1, at.Add(spacing)
				rows = append(rows, fmt.Sprintf("(%d, %d, 'evt_%026d', '%s', '%s', %d, '%s', 'old', 1, 1, %[6]d)",
					l.account, l.last, l.last, e.name, e.identity, at.UnixMicro(), e.payload)) // no value has an apostrophe
			}
		}
		_, err := tx.ExecContext(ctx, `INSERT INTO events
			(cliente, sequence, id, event, identity, happened_at, payload, node, generation, revision, created_at)
			VALUES `+strings.Join(rows, ", "))
		if err != nil {
			return err
		}
	}
	return tx.Commit()
}

// writeAddresses stores the phone number and the LID of each chat, as receiving a message does.
func (l *log) writeAddresses(ctx context.Context, tx *sql.Tx) error {
	const (
		pairSQL  = "INSERT INTO whatsmeow_lid_map (lid, pn) VALUES ($1, $2) ON CONFLICT DO NOTHING"
		knownSQL = "INSERT INTO known_numbers (cliente, lid, pn) VALUES ($1, $2, $3)"
	)
	for chat := range l.chats {
		if _, err := tx.ExecContext(ctx, pairSQL, lidOf(chat), phoneOf(chat)); err != nil {
			return err
		}
		if _, err := tx.ExecContext(ctx, knownSQL, int64(l.account), lidOf(chat), phoneOf(chat)); err != nil {
			return err
		}
	}
	return nil
}

// next returns the events of the next message. Every third one is outgoing, and has two receipts.
func (l *log) next(at time.Time) []event {
	l.messages++
	chat := oldChat
	if n := l.messages - oldChatMessages; n > 0 && n < l.chats {
		chat = n
	} else if n > 0 && l.chats > 1 {
		chat = 1 + l.random.IntN(l.chats-1)
	}
	own := types.NewJID(testbed.ProductNumber(l.account), types.DefaultUserServer)
	phone, lid := types.NewJID(phoneOf(chat), types.DefaultUserServer), types.NewJID(lidOf(chat), types.HiddenUserServer)
	info := types.MessageInfo{ID: fmt.Sprintf("3A%018d", l.messages), Timestamp: at, PushName: fmt.Sprint("Customer ", chat)}
	if info.Chat, info.IsFromMe = lid, l.messages%3 == 0; info.IsFromMe {
		info.Sender, info.RecipientAlt, info.PushName = own, phone, ""
	} else {
		info.Sender, info.SenderAlt = lid, phone
	}
	m := payload.NewMessage(&info, payload.People{Own: own}, false)
	m.Type, m.Text = "text", new(l.text())
	if !info.IsFromMe {
		return []event{{account.EventMessage, lid.String() + "/" + m.ID, m.JSON()}}
	}
	m.Source = payload.SourceAPI
	events := []event{{account.EventSent, "sent:" + m.ID, m.JSON()}}
	for _, ack := range []account.Ack{account.AckServer, account.AckDevice} {
		receipt, _ := json.Marshal(map[string]any{"id": m.ID, "chat": m.Chat, "ack": ack, "ack_name": ack.String(), "timestamp": m.At})
		events = append(events, event{account.EventAck, fmt.Sprintf("ack:%s:%d", m.ID, ack), receipt})
	}
	return events
}

// text returns the text of the current message. Every tenth one is Chinese.
func (l *log) text() string {
	if l.messages == 1 {
		return "Quiero una " + rareWord + ". 我要买" + rareChineseWord + "和土豆"
	}
	var text strings.Builder
	for range minWords + l.random.IntN(maxWords-minWords+1) {
		n := l.words.Uint64()
		if l.messages%10 == 0 {
			text.WriteString(string([]rune{'一' + rune(n%3000), '一' + rune(n/17)}))
			continue
		}
		for _, digit := range strconv.FormatUint(n, 26) + "a" {
			text.WriteByte("abcdefghijklmnopqrstuvwxyz"[strings.IndexRune("0123456789abcdefghijklmnop", digit)])
		}
		text.WriteByte(' ')
	}
	return text.String()
}

// awaitIndexes returns how long the node takes to index all messages, and all complete blocks for search. It watches the database, because
// a request would speed the work up.
func awaitIndexes(ctx context.Context, tb *testbed.Testbed, db *sql.DB, logs ...*log) (listed, searchable time.Duration, err error) {
	start := time.Now()
	awaitZero := func(what, query string, args ...any) error {
		ctx, cancel := context.WithTimeout(ctx, 30*time.Minute)
		defer cancel()
		return testkit.AwaitEvery(ctx, 200*time.Millisecond, "waiting for "+what, func(ctx context.Context) (bool, string, error) {
			var left int64
			err := db.QueryRowContext(ctx, query, args...).Scan(&left)
			return left <= 0, fmt.Sprintf("%d left", left), err
		})
	}
	if err := awaitZero("the backfill", "SELECT COUNT(*) FROM unindexed_events"); err != nil {
		return 0, 0, err
	}
	listed = time.Since(start)
	for _, l := range logs {
		err := awaitZero("the search index", `SELECT (SELECT MAX(sequence) FROM messages WHERE cliente = $1) / $2
			- (SELECT COUNT(*) FROM search_terms WHERE cliente = $1 AND bucket = 0)`, int64(l.account), account.SearchBlockSize)
		if err != nil {
			return 0, 0, err
		}
	}
	return listed, time.Since(start), tb.AwaitReady(ctx, len(logs))
}
