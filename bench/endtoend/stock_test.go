package endtoend_test

import (
	"context"
	"database/sql"
	"encoding/hex"
	"net"
	"net/http"
	"net/url"
	"sync"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/store/sqlstore"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"
	_ "modernc.org/sqlite" // the stock program's database

	"session-manager/bench/testkit"
	"session-manager/node/lib/testwait"
)

// stock is another gateway: whatsmeow with its own store, as its README shows it.
type stock struct {
	*whatsmeow.Client
	db   *sql.DB
	http *http.Transport

	mu     sync.Mutex // guards what follows
	pieces int        // of history
	texts  map[string]bool
}

// startStock starts a program that keeps its account in a SQLite file. Without one, it has the phone of number scan its code.
func (w *world) startStock(file, number string) *stock {
	w.t.Helper()
	ctx := testCtx(w.t)
	about, err := w.Emulator.About(ctx)
	w.must(err)
	key, err := hex.DecodeString(about.RootKey)
	w.must(err)
	whatsmeow.WACertPubKey = [32]byte(key)
	endpoint, err := url.Parse(about.Endpoint)
	w.must(err)

	db, err := sql.Open("sqlite", "file:"+file+"?_pragma=foreign_keys(1)&_pragma=journal_mode(WAL)&_pragma=busy_timeout(5000)")
	w.must(err)
	db.SetMaxOpenConns(1)
	container := sqlstore.NewWithDB(db, "sqlite", nil)
	w.must(container.Upgrade(ctx))
	device, err := container.GetFirstDevice(ctx)
	w.must(err)
	s := &stock{Client: whatsmeow.NewClient(device, nil), db: db, texts: make(map[string]bool)}
	// whatsmeow's URL is a constant, so its connections are led elsewhere, without TLS.
	s.http = &http.Transport{DialTLSContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "tcp", endpoint.Host)
	}}
	s.SetWebsocketHTTPClient(&http.Client{Transport: s.http})
	s.SetPreLoginHTTPClient(&http.Client{Transport: s.http})
	s.SetMediaHTTPClient(&http.Client{Transport: s.http})
	s.AddEventHandler(s.handle)
	w.t.Cleanup(s.stop)
	if device.ID != nil {
		w.must(s.Connect())
		return s
	}
	codes, err := s.GetQRChannel(waitCtx(w.t))
	w.must(err)
	w.must(s.Connect())
	for code := range codes {
		if code.Event == whatsmeow.QRChannelEventCode {
			_, err := w.Emulator.Scan(ctx, number, code.Code)
			w.must(err)
		}
	}
	// Before its history is complete, whatsmeow may set back the ratchet to the account's own phone.
	testwait.Eventually(w.t, "the history of the new device", func() bool {
		s.mu.Lock()
		defer s.mu.Unlock()
		return s.pieces >= 3 && s.IsLoggedIn()
	})
	return s
}

func (s *stock) handle(event any) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch e := event.(type) {
	case *events.HistorySync:
		s.pieces++
	case *events.Message:
		s.texts[e.Message.GetConversation()+e.Message.GetExtendedTextMessage().GetText()] = true
	}
}

func (s *stock) write(ctx context.Context, to, text string) error {
	jid := types.NewJID(to, types.DefaultUserServer)
	if parsed, err := types.ParseJID(to); err == nil && parsed.User != "" {
		jid = parsed
	}
	_, err := s.SendMessage(ctx, jid, &waE2E.Message{Conversation: &text})
	return err
}

// stop ends the program without logging out. It may be called again.
func (s *stock) stop() {
	s.Disconnect()
	s.http.CloseIdleConnections()
	_ = s.db.Close()
	ctx, cancel := context.WithTimeout(context.Background(), testwait.Timeout)
	defer cancel()
	// An import refuses a file that is open, and says so: this only waits for a handler's transaction.
	_ = testkit.Await(ctx, "the database is closed", func(context.Context) (bool, string, error) {
		return s.db.Stats().OpenConnections == 0, "", nil
	})
}
