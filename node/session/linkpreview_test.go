package session

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"image"
	"image/png"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/referee"
	"session-manager/node/account"
	"session-manager/node/lib/netguard"
	"session-manager/node/lib/syncbuffer"
	"session-manager/node/lib/testwait"
	"session-manager/node/session/internal/media"
)

// website serves pages with previews. The query parameter image names a page's picture.
type website struct {
	*httptest.Server

	mu       sync.Mutex // guards requests
	requests map[string]int
}

func startWebsite(t *testing.T) *website {
	site := &website{requests: make(map[string]int)}
	banner, icon := pngOfSize(t, 1200, 600), pngOfSize(t, 64, 64)
	site.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		site.mu.Lock()
		site.requests[r.URL.Path]++
		site.mu.Unlock()
		switch r.URL.Path {
		case "/short":
			http.Redirect(w, r, "/shop/rye?image=banner.png", http.StatusFound)
		case "/shop/rye":
			fmt.Fprintf(w, `<title>Rye</title><meta name="description" content="Fresh"><meta property="og:image" content="%s">`,
				r.FormValue("image"))
		case "/shop/banner.png":
			_, _ = w.Write(banner)
		case "/shop/icon.png":
			_, _ = w.Write(icon)
		case "/silent":
			<-r.Context().Done()
		default:
			http.NotFound(w, r)
		}
	}))
	t.Cleanup(site.Close)
	return site
}

func (site *website) count(path string) int {
	site.mu.Lock()
	defer site.mu.Unlock()
	return site.requests[path]
}

func pngOfSize(t *testing.T, width, height int) []byte {
	t.Helper()
	picture := image.NewGray(image.Rect(0, 0, width, height))
	for i := range picture.Pix {
		picture.Pix[i] = byte(i % width)
	}
	var b bytes.Buffer
	if err := png.Encode(&b, picture); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

// pairForPreviews returns a session whose previews don't time out on a busy machine.
func (fx *fixture) pairForPreviews(acct *fakeAccount) *Session {
	fx.engine.media.Previews.Timeout.Set(testwait.Timeout)
	return fx.pair(acct)
}

// wantPreview sends a text and checks the preview that the phone shows, in the form of describePreview.
func (fx *fixture) wantPreview(s *Session, text string, p account.LinkPreview, want string) {
	fx.t.Helper()
	key := fmt.Sprint("preview-", len(fx.inbox(friend)))
	got := fx.waitShown(friend, fx.mustSend(s, key, account.Message{To: friend, Text: text, LinkPreview: &p}))
	if preview := describePreview(got.Content); got.Text != text || preview != want || got.Problem != "" {
		fx.t.Errorf("%q arrived as %q with the preview %q and the problem %q, want %q", text, got.Text, preview, got.Problem, want)
	}
}

func describePreview(c phone.Content) string {
	p := c.LinkPreview
	if p == nil {
		return "none"
	}
	parts := []string{p.URL, p.Title, p.Description}
	if c.Thumbnail != nil {
		parts = append(parts, "thumbnail")
	}
	if p.Image != nil {
		parts = append(parts, fmt.Sprintf("%dx%d%s", p.Image.Width, p.Image.Height, p.Image.Problem))
	}
	return strings.Join(parts, "|")
}

func TestLinksGetThePreviewOfTheirPage(t *testing.T) {
	t.Parallel()
	fx, site := newFixture(t), startWebsite(t)
	s := fx.pairForPreviews(newFakeAccount(t))
	for path, want := range map[string]string{
		"/short":                      "|Rye|Fresh|thumbnail|1024x512",
		"/shop/rye?image=icon.png":    "|Rye|Fresh|thumbnail",
		"/shop/rye?image=missing.png": "|Rye|Fresh",
		"/shop/rye?image=rye":         "|Rye|Fresh", // not a picture
		"/shop/banner.png":            "|127.0.0.1||thumbnail|1024x512",
	} {
		link := site.URL + path
		fx.wantPreview(s, "Look (*"+link+"*) or "+site.URL+"/other", account.LinkPreview{}, link+want)
	}
	second := site.URL + "/shop/rye"
	fx.wantPreview(s, site.URL+"/other "+second, account.LinkPreview{URL: second}, second+"|Rye|Fresh")
	fx.wantPreview(s, "No link", account.LinkPreview{}, "none")
	fx.wantPreview(s, "No link", account.LinkPreview{URL: second}, "none")
}

func TestCustomPreviewsFetchNoPage(t *testing.T) {
	t.Parallel()
	fx, site := newFixture(t), startWebsite(t)
	s, link, data := fx.pairForPreviews(newFakeAccount(t)), site.URL+"/short", pngOfSize(t, 400, 300)
	for picture, want := range map[*account.File]string{
		nil:                                  "",
		{URL: site.URL + "/shop/banner.png"}: "|thumbnail|1024x512",
		{Content: bytes.NewReader(data), Size: int64(len(data)), SHA256: sha256.Sum256(data)}: "|thumbnail|400x300",
	} {
		fx.wantPreview(s, link, account.LinkPreview{Title: "Sale", Description: "Today", Image: picture}, link+"|Sale|Today"+want)
	}
	if n := site.count("/short"); n != 0 {
		t.Errorf("the page was requested %d times", n)
	}
}

func TestLinkForManyPeopleIsFetchedAndUploadedOnce(t *testing.T) {
	t.Parallel()
	fx, site := newFixture(t), startWebsite(t)
	s := fx.pairForPreviews(newFakeAccount(t))
	for i := range 3 {
		for _, link := range []string{site.URL + "/short", fmt.Sprint(site.URL, "/shop/rye?image=banner.png&customer=", i)} {
			fx.wantPreview(s, link, account.LinkPreview{}, link+"|Rye|Fresh|thumbnail|1024x512")
		}
		fx.wantPreview(s, site.URL+"/dead", account.LinkPreview{}, "none")
	}
	for _, path := range []string{"/short", "/shop/banner.png", "/dead"} {
		if n := site.count(path); n != 1 {
			t.Errorf("%s was requested %d times", path, n)
		}
	}
	uploads := 0
	for _, e := range fx.emu.Events(0) {
		if e.Kind == referee.KindMedia && strings.HasPrefix(e.Detail, "POST") {
			uploads++
		}
	}
	if uploads != 1 {
		t.Errorf("%d uploads, want 1", uploads)
	}
}

func TestSilentWebsiteDoesNotFailTheSend(t *testing.T) {
	t.Parallel()
	fx, site := newFixture(t), startWebsite(t)
	s, link := fx.pair(newFakeAccount(t)), site.URL+"/silent"
	fx.engine.media.Previews.Timeout.Set(shortTimeout)
	fx.wantPreview(s, link, account.LinkPreview{}, "none")
	fx.wantPreview(s, link, account.LinkPreview{Title: "Sale", Image: &account.File{URL: link}}, link+"|Sale|")
}

func TestPreviewsFollowTheAddressRulesAndLogNoLink(t *testing.T) {
	t.Parallel()
	var log syncbuffer.Buffer
	fx, site := newFixtureWithLog(t, slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelDebug}))), startWebsite(t)
	fx.engine.media.Fetcher = media.NewFetcher(netguard.New(false))
	s, link := fx.pairForPreviews(newFakeAccount(t)), site.URL+"/short"
	fx.wantPreview(s, link, account.LinkPreview{}, "none")
	fx.wantPreview(s, link, account.LinkPreview{Title: "Sale", Image: &account.File{URL: site.URL + "/shop/icon.png"}}, link+"|Sale|")
	if n := site.count("/short") + site.count("/shop/icon.png"); n != 0 {
		t.Errorf("a private address got %d requests", n)
	}
	if got := log.String(); !strings.Contains(got, "without a preview") || strings.Contains(got, site.URL) {
		t.Errorf("got the log:\n%s", got)
	}
}

func TestOptionalPreviewsNeedTheSetting(t *testing.T) {
	t.Parallel()
	fx, site, acct := newFixture(t), startWebsite(t), newFakeAccount(t)
	s, link := fx.pairForPreviews(acct), site.URL+"/shop/rye"
	fx.wantPreview(s, link, account.LinkPreview{IfEnabled: true}, "none")
	if n := site.count("/shop/rye"); n != 0 {
		t.Errorf("the page was requested %d times", n)
	}
	acct.mu.Lock()
	acct.settings.LinkPreviews = true
	acct.mu.Unlock()
	fx.wantPreview(s, link, account.LinkPreview{IfEnabled: true}, link+"|Rye|Fresh")
}
