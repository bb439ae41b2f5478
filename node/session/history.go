package session

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"runtime/debug"
	"sync"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"

	"session-manager/node/account"
	"session-manager/node/session/internal/history"
)

// A phone announces each piece of the account's history in a message. WhatsApp considers the message delivered before a
// handler has seen it, so the announcement is stored first. This owner or a later one imports the piece in the background.

const (
	// pieceTimeout bounds the import of one piece. Downloads of other accounts wait for it.
	pieceTimeout = 30 * time.Minute
	// minPiecePause and maxPiecePause bound the pause after a failed download, which doubles each time.
	minPiecePause, maxPiecePause = 10 * time.Second, 10 * time.Minute
)

// pieces is the state of a session's history import.
type pieces struct {
	work sync.WaitGroup // the goroutine that imports

	more chan struct{} // capacity 1: there is a new piece

	mu     sync.Mutex // guards what follows; taken before the session's
	wanted bool       // the store may have pieces
	taking bool       // a goroutine is importing
	ended  bool       // no more imports start
}

// found records whether the store has pieces.
func (p *pieces) found(some bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.wanted = p.wanted || some
}

// pieceOrder lists the kinds of pieces that are imported, and their order. The latest chats come first.
var pieceOrder = map[waE2E.HistorySyncType]byte{
	waE2E.HistorySyncType_INITIAL_BOOTSTRAP: 1, waE2E.HistorySyncType_NON_BLOCKING_DATA: 2,
	waE2E.HistorySyncType_PUSH_NAME: 3, waE2E.HistorySyncType_RECENT: 4,
}

// announced stores the announcement of a piece, and starts the import. It returns false if WhatsApp must deliver the
// announcement again.
func (s *Session) announced(link context.Context, info *types.MessageInfo, piece *waE2E.HistorySyncNotification) bool {
	turn, isTaken := pieceOrder[piece.GetSyncType()]
	if !isTaken {
		return true
	}
	text, err := proto.Marshal(piece)
	if err != nil {
		s.log.Error("a piece of history cannot be written down", "err", err) // impossible, as it was just unmarshalled
		return true
	}
	if !s.stored(func() error {
		return s.stores.History.PutPiece(link, account.Piece{ID: info.ID, Turn: turn, Announcement: text})
	}) {
		return false
	}
	s.takePieces(true)
	return true
}

// takePieces starts to import the stored pieces, unless an import is running. found means that there is a new one.
func (s *Session) takePieces(found bool) {
	p := &s.pieces
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.wanted = p.wanted || found; found {
		select {
		case p.more <- struct{}{}:
		default:
		}
	}
	if p.wanted && !p.taking && !p.ended {
		p.taking = true
		p.work.Go(s.keepTaking)
	}
}

// keepTaking imports pieces until the store has none or the connection ends. The next connection continues.
func (s *Session) keepTaking() {
	p := &s.pieces
	for pause := minPiecePause; ; {
		p.mu.Lock()
		s.mu.Lock()
		link, client := s.link, s.sender
		s.mu.Unlock()
		if !p.wanted || client == nil || link.Err() != nil {
			p.taking = false
			p.mu.Unlock()
			return
		}
		p.wanted = false
		p.mu.Unlock()
		if s.takeAll(link, client) {
			pause = minPiecePause
			continue
		}
		p.mu.Lock()
		p.wanted = true
		p.mu.Unlock()
		select {
		case <-link.Done():
		case <-p.more:
		case <-time.After(pause):
		}
		pause = min(2*pause, maxPiecePause)
	}
}

// endPieces waits for the import to stop. The session's context has ended.
func (s *Session) endPieces() {
	s.pieces.mu.Lock()
	s.pieces.ended = true
	s.pieces.mu.Unlock()
	s.pieces.work.Wait()
}

// takeAll imports the stored pieces one by one. It returns false if some must be retried.
func (s *Session) takeAll(link context.Context, client *whatsmeow.Client) bool {
	complete := true
	for last := []byte(nil); ; {
		key, text, err := s.stores.History.NextPiece(link, last)
		if err != nil {
			return false // the store has logged it
		}
		if key == nil {
			return complete
		}
		last = key
		var piece waE2E.HistorySyncNotification
		if err = proto.Unmarshal(text, &piece); err == nil {
			err = s.takePiece(link, client, &piece)
		}
		if link.Err() != nil {
			return false
		}
		kind := piece.GetSyncType().String()
		if err != nil && !isFinal(err) {
			s.news.Log(s.log, slog.LevelWarn, "a piece of the account's history was not downloaded, trying again", err, "piece", kind)
			complete = false
			continue
		}
		if err != nil {
			s.log.Warn("a piece of the account's history was not taken, or not all of it", "piece", kind, "err", err)
		}
		if err := s.stores.History.TookPiece(link, key); err != nil {
			return false
		}
	}
}

// errPiece means that a piece was downloaded but can't be read to its end. A retry wouldn't help.
var errPiece = errors.New("it cannot be read")

func isFinal(err error) bool { return errors.Is(err, errPiece) || errors.Is(err, history.ErrGone) }

// takePiece downloads a piece and stores its content.
func (s *Session) takePiece(link context.Context, client *whatsmeow.Client, piece *waE2E.HistorySyncNotification) (err error) {
	defer func() {
		if r := recover(); r != nil {
			s.engine.metrics.panics.Inc()
			err = fmt.Errorf("%w: panic: %v\n%s", errPiece, r, debug.Stack())
		}
	}()
	within := piece.GetInitialHistBootstrapInlinePayload()
	if within == nil {
		release, err := acquire(link, s.engine.downloads)
		if err != nil {
			return err
		}
		defer release()
	}
	ctx, cancel := context.WithTimeout(link, pieceTimeout)
	defer cancel()
	var in io.Reader = bytes.NewReader(within)
	if within == nil {
		file, err := s.download(ctx, client, piece)
		if err != nil {
			return err
		}
		defer file.Close()
		in = file
	}
	release, err := acquire(ctx, s.engine.readings)
	if err != nil {
		return err
	}
	defer release()
	return s.readPiece(ctx, client, piece, in)
}

// acquire takes the semaphore. The caller must call release.
func acquire(ctx context.Context, sem chan struct{}) (release func(), err error) {
	select {
	case sem <- struct{}{}:
		return func() { <-sem }, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func (s *Session) download(ctx context.Context, client *whatsmeow.Client, piece *waE2E.HistorySyncNotification) (io.ReadCloser, error) {
	//lint:ignore SA1019 whatsmeow names the media hosts in no other way
	conn, err := client.DangerousInternals().RefreshMediaConn(ctx, false)
	if err != nil {
		return nil, err
	}
	var hosts []string
	for _, host := range conn.Hosts {
		hosts = append(hosts, host.Hostname)
	}
	return history.Download(ctx, s.http, hosts, piece, s.engine.cfg.Dir)
}

// limitBody limits the answers of media hosts, because whatsmeow reads the files that it downloads itself into memory.
type limitBody struct{ http.RoundTripper }

// maxBlob is the size of the largest app state file that whatsmeow may download, in bytes.
const maxBlob = 4 << 20

// RoundTrip sends a request and limits the size of the answer.
func (b limitBody) RoundTrip(r *http.Request) (*http.Response, error) {
	answer, err := b.RoundTripper.RoundTrip(r)
	if err == nil {
		answer.Body = http.MaxBytesReader(nil, answer.Body, maxBlob+1024) // the file is encrypted and has a MAC
	}
	return answer, err
}
