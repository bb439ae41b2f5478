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

// A file is downloaded through the account's own proxy, whichever node downloads it.
func TestDownloadsUseAccountProxy(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	fx.pair(acct)
	f := fx.receiveDocument(acct, mine, phone.Attachment{Data: []byte("hola"), Filename: "a"})
	p, err := proxy.Start("", "ana", "secret")
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close()
	got, err := fx.engine.Fetch(t.Context(), 51, account.Settings{Proxy: "http://ana:secret@" + p.Addr(), ProxyTrusted: true}, f.Message)
	if err != nil {
		t.Fatal(err)
	}
	_ = got.Close()
	if p.Opened() != 1 {
		t.Errorf("got %d connections through the proxy, want 1", p.Opened())
	}
}

// Each failure has its own error. The error for a failing media host includes the host and its status.
func TestDownloadErrors(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	fx.pair(acct)
	f := fx.receiveDocument(acct, mine, phone.Attachment{Data: bytes.Repeat([]byte("a"), 3<<20), Filename: "a"})
	maxSize, space := fx.engine.media.Config.MaxSize, fx.engine.media.Config.Spool
	fx.engine.media.Config.Spool = spool.New(t.TempDir(), 1<<20)
	if _, err := fx.fetchFile(f); !errors.Is(err, account.ErrMediaBusy) {
		t.Errorf("on a full disk: %v", err)
	}
	fx.engine.media.Config.Spool, fx.engine.media.Config.MaxSize = space, 1<<20
	if _, err := fx.fetchFile(f); !errors.Is(err, account.ErrFileTooLarge) {
		t.Errorf("above the size limit: %v", err)
	}
	fx.engine.media.Config.MaxSize = maxSize
	if err := fx.emu.SetFault(fault.Fault{Kind: fault.Media, Method: http.MethodGet, Status: http.StatusServiceUnavailable}); err != nil {
		t.Fatal(err)
	}
	if _, err := fx.fetchFile(f); !errors.Is(err, account.ErrFetchFailed) ||
		!strings.HasSuffix(account.Sanitize(err.Error()), ".whatsapp.net returned 503") {
		t.Errorf("all hosts are down: %v", err)
	}
	if taken := space.Reserved(); taken != 0 {
		t.Errorf("failed downloads still hold %d bytes", taken)
	}
}
