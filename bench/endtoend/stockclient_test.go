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

// stockClient is another gateway: whatsmeow with its own store, set up as in its README.
type stockClient struct {
	*whatsmeow.Client
	db   *sql.DB
	http *http.Transport

	mu     sync.Mutex // guards the fields below
	chunks int        // number of history chunks received
	texts  map[string]bool
}

// startStockClient starts a client that keeps its account in a SQLite file. If the file has no account, it pairs with
// the phone of number.
func (f *fixture) startStockClient(file, number string) *stockClient {
	f.t.Helper()
	ctx := testCtx(f.t)
	about, err := f.Emulator.About(ctx)
	f.must(err)
	key, err := hex.DecodeString(about.RootKey)
	f.must(err)
	whatsmeow.WACertPubKey = [32]byte(key)
	endpoint, err := url.Parse(about.Endpoint)
	f.must(err)

	db, err := sql.Open("sqlite", "file:"+file+"?_pragma=foreign_keys(1)&_pragma=journal_mode(WAL)&_pragma=busy_timeout(5000)")
	f.must(err)
	f.t.Cleanup(func() { testwait.CloseDB(f.t, db) })
	db.SetMaxOpenConns(1)
	container := sqlstore.NewWithDB(db, "sqlite", nil)
	f.must(container.Upgrade(ctx))
	device, err := container.GetFirstDevice(ctx)
	f.must(err)
	s := &stockClient{Client: whatsmeow.NewClient(device, nil), db: db, texts: make(map[string]bool)}
	// whatsmeow's URL is a constant, so redirect its connections to the emulator, without TLS.
	s.http = &http.Transport{DialTLSContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "tcp", endpoint.Host)
	}}
	s.SetWebsocketHTTPClient(&http.Client{Transport: s.http})
	s.SetPreLoginHTTPClient(&http.Client{Transport: s.http})
	s.SetMediaHTTPClient(&http.Client{Transport: s.http})
	s.AddEventHandler(s.handle)
	f.t.Cleanup(s.stop)
	if device.ID != nil {
		f.must(s.Connect())
		return s
	}
	codes, err := s.GetQRChannel(waitCtx(f.t))
	f.must(err)
	f.must(s.Connect())
	for code := range codes {
		if code.Event == whatsmeow.QRChannelEventCode {
			_, err := f.Emulator.Scan(ctx, number, code.Code)
			f.must(err)
		}
	}
	// Until the history is complete, whatsmeow may roll back the ratchet that it shares with the account's own phone.
	testwait.Eventually(f.t, "the history of the new device", func() bool {
		s.mu.Lock()
		defer s.mu.Unlock()
		return s.chunks >= 3 && s.IsLoggedIn()
	})
	return s
}

func (s *stockClient) handle(event any) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch e := event.(type) {
	case *events.HistorySync:
		s.chunks++
	case *events.Message:
		s.texts[e.Message.GetConversation()+e.Message.GetExtendedTextMessage().GetText()] = true
	}
}

func (s *stockClient) write(ctx context.Context, to, text string) error {
	jid := types.NewJID(to, types.DefaultUserServer)
	if parsed, err := types.ParseJID(to); err == nil && parsed.User != "" {
		jid = parsed
	}
	_, err := s.SendMessage(ctx, jid, &waE2E.Message{Conversation: &text})
	return err
}

// stop stops the client without logging out. It may be called more than once.
func (s *stockClient) stop() {
	s.Disconnect()
	s.http.CloseIdleConnections()
	_ = s.db.Close()
	ctx, cancel := context.WithTimeout(context.Background(), testwait.Timeout)
	defer cancel()
	// An import rejects a database that is open, so wait for any handler to finish its transaction.
	_ = testkit.Await(ctx, "the database to close", func(context.Context) (bool, string, error) {
		return s.db.Stats().OpenConnections == 0, "", nil
	})
}
