package session

import (
	"bytes"
	"errors"
	"net/http"
	"strings"
	"testing"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/proxy"
	"session-manager/node/account"
	"session-manager/node/media/spool"
)

// A file is fetched through the account's own proxy, whichever node fetches it.
func TestFilesComeThroughTheProxy(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	w.pair(m)
	f := w.brought(m, mine, phone.Attachment{Data: []byte("hola"), Filename: "a"})
	p, err := proxy.Start("", "ana", "secret")
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close()
	got, err := w.engine.Fetch(t.Context(), 51, account.Settings{Proxy: "http://ana:secret@" + p.Addr(), ProxyTrusted: true}, f.Message)
	if err != nil {
		t.Fatal(err)
	}
	_ = got.Close()
	if p.Opened() != 1 {
		t.Errorf("%d connections came by the proxy", p.Opened())
	}
}

// Each failure has its own answer, and one of WhatsApp's hosts is named with what it says.
func TestFilesThatDoNotCome(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	w.pair(m)
	f := w.brought(m, mine, phone.Attachment{Data: bytes.Repeat([]byte("a"), 3<<20), Filename: "a"})
	largest, space := w.engine.media.Config.MaxSize, w.engine.media.Config.Spool
	w.engine.media.Config.Spool = spool.New(t.TempDir(), 1<<20)
	if _, err := w.fetched(f); !errors.Is(err, account.ErrMediaBusy) {
		t.Errorf("on a full disk: %v", err)
	}
	w.engine.media.Config.Spool, w.engine.media.Config.MaxSize = space, 1<<20
	if _, err := w.fetched(f); !errors.Is(err, account.ErrFileTooLarge) {
		t.Errorf("larger than the node takes: %v", err)
	}
	w.engine.media.Config.MaxSize = largest
	if err := w.emu.SetFault(fault.Fault{Kind: fault.Media, Method: http.MethodGet, Status: http.StatusServiceUnavailable}); err != nil {
		t.Fatal(err)
	}
	if _, err := w.fetched(f); !errors.Is(err, account.ErrFetchFailed) ||
		!strings.HasSuffix(account.Discreet(err.Error()), ".whatsapp.net answered 503") {
		t.Errorf("the hosts are out of order: %v", err)
	}
	if taken := space.Taken(); taken != 0 {
		t.Errorf("%d bytes are taken by files that did not come", taken)
	}
}
