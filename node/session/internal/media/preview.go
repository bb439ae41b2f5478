package media

import (
	"cmp"
	"context"
	"crypto/sha256"
	"regexp"
	"strings"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"

	"session-manager/node/account"
	"session-manager/node/lib/fair"
	"session-manager/node/media/linkpreview"
	"session-manager/node/session/internal/conn"
)

const (
	previewTimeout        = 7 * time.Second // as long as WhatsApp Web waits
	maxPreviews           = 32              // pages and pictures that a node loads concurrently
	maxPreviewsPerAccount = 8
)

// Previews holds what the link previews of all accounts of a node share.
type Previews struct {
	Timeout conn.TimeoutOverride // replaces previewTimeout in tests

	slots *fair.Pool // separate from those of uploads, so that slow sites don't delay files
	// Pictures are cached apart from pages, because personalized links often share a picture.
	pages    *previewCache[linkpreview.Page]
	pictures *previewCache[previewPicture]
}

func newPreviews() *Previews {
	return &Previews{
		slots: fair.NewPool(maxPreviews).WithAccountLimit(maxPreviewsPerAccount),
		pages: newPreviewCache[linkpreview.Page](), pictures: newPreviewCache[previewPicture](),
	}
}

// AddPreview adds the preview of a link to a text. It never fails: if the page can't be read in time, m is left unchanged, and if only
// the picture can't, the preview has none.
func (s *Service) AddPreview(ctx context.Context, client *whatsmeow.Client, p *account.LinkPreview, m *waE2E.ExtendedTextMessage) {
	link := cmp.Or(p.URL, linkpreview.First(m.GetText()))
	if link == "" || !strings.Contains(m.GetText(), link) { // phones show a preview only for a link in the text
		return
	}
	ctx, stop := s.conn.UntilStop(withAccount(ctx, s.conn.Hold.Cliente()))
	defer stop()
	ctx, cancel := context.WithTimeout(ctx, previewTime(ctx, s.shared.Previews.Timeout.Or(previewTimeout)))
	defer cancel()

	title, description, image := p.Title, p.Description, p.Image
	if title == "" {
		page, err := s.previewPage(ctx, linkpreview.URL(link))
		if err != nil {
			s.conn.Log.Debug("sending a link without a preview", "reason", withoutAddresses(err))
			return
		}
		if title, description = page.Title, page.Description; page.Image != "" {
			image = &account.File{URL: page.Image}
		}
	}
	m.MatchedText, m.Title, m.Description = &link, &title, stringOrNil(description)
	m.PreviewType = waE2E.ExtendedTextMessage_NONE.Enum()
	if image == nil {
		return
	}
	picture, err := s.previewPicture(ctx, client, image)
	if err != nil {
		s.conn.Log.Debug("sending a link preview without its full picture", "reason", withoutAddresses(err))
	}
	picture.addTo(m)
}

// previewTime returns how long a preview may take: at most limit, and at most half of the time that the send can spare.
func previewTime(ctx context.Context, limit time.Duration) time.Duration {
	if deadline, ok := ctx.Deadline(); ok {
		return min(limit, (time.Until(deadline)-conn.MinAttempt-conn.ResponseTime)/2)
	}
	return limit
}

// previewPage returns the page at a URL, from the cache if possible.
func (s *Service) previewPage(ctx context.Context, rawURL string) (linkpreview.Page, error) {
	previews, cliente := s.shared.Previews, s.conn.Hold.Cliente()
	return previews.pages.do(ctx, previewKey{cliente, sha256.Sum256([]byte(rawURL))}, func() (linkpreview.Page, error) {
		release, err := acquire(ctx, previews.slots)
		if err != nil {
			return linkpreview.Page{}, err
		}
		defer release()
		return s.shared.fetchPage(ctx, rawURL)
	})
}

func (sh *Shared) fetchPage(ctx context.Context, rawURL string) (linkpreview.Page, error) {
	u, err := account.ParseURL(rawURL)
	if err != nil {
		return linkpreview.Page{}, err
	}
	response, err := sh.get(ctx, u, "text/html, */*;q=0.8")
	if err != nil {
		return linkpreview.Page{}, err
	}
	defer response.Body.Close()
	return linkpreview.Read(response.Body, response.Header.Get("Content-Type"), response.Request.URL)
}

var addressPattern = regexp.MustCompile(`\S*[./]\S+`)

// withoutAddresses returns an error's message without host names and URLs. A link is part of a message, which must not be logged.
func withoutAddresses(err error) string { return addressPattern.ReplaceAllString(err.Error(), "...") }
