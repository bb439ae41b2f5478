package contacts

import (
	"context"
	"errors"
	"net/url"
	"strconv"
	"sync"
	"time"

	"github.com/hashicorp/golang-lru/v2/simplelru"
	"go.mau.fi/whatsmeow"
	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/node/account"
	"session-manager/node/session/internal/addr"
	"session-manager/node/session/internal/conn"
)

// Callers request the same pictures repeatedly, so the node caches their URLs.

const (
	maxPictures = 16_384         // cache entries per node, about 600 bytes each
	pictureTTL  = 24 * time.Hour // upper bound, because people change their pictures
	missingTTL  = time.Hour      // for a missing or hidden picture
	// minLinkValidity is how long a cached link must remain valid to be returned.
	minLinkValidity = time.Minute
)

// ReadPicture finds the picture of a person or a group. It returns the errors of resolvePerson, ErrNoPicture,
// ErrPictureHidden, ErrNotInGroup, ErrNoResponse or an *account.RejectedError.
func (s *Service) ReadPicture(ctx context.Context, c *account.ReadPicture) error {
	subject, err := addr.ParseRecipient(c.Of)
	if err != nil {
		return err
	}
	if subject.Server != types.GroupServer {
		p, err := s.resolvePerson(ctx, c.Of)
		if err != nil {
			return err
		}
		subject = p.jid()
	}
	key := pictureKey{s.ownNumber(), subject, c.Full}
	if entry, ok := s.pictures.get(key); ok {
		c.Picture = entry.PictureLink
		return entry.err
	}
	c.Picture, err = s.queryPicture(ctx, subject, c.Full)
	s.pictures.put(key, c.Picture, err)
	return err
}

func (s *Service) queryPicture(ctx context.Context, subject types.JID, full bool) (account.PictureLink, error) {
	params := waBinary.Attrs{"query": "url", "type": "preview"}
	if full {
		params["type"] = "image"
	}
	resp, err := s.conn.Query(ctx, conn.IQ{
		Namespace: "w:profile:picture", Type: "get", Target: subject,
		Content: []waBinary.Node{{Tag: "picture", Attrs: params, Content: s.tokenNode(ctx, subject)}},
	})
	switch code := conn.QueryErrorCode(err); {
	case code == 404:
		return account.PictureLink{}, account.ErrNoPicture
	case (code == 401 || code == 403) && subject.Server == types.GroupServer:
		return account.PictureLink{}, account.ErrNotInGroup
	case code == 401 || code == 403:
		return account.PictureLink{}, account.ErrPictureHidden
	case err != nil:
		return account.PictureLink{}, s.conn.QueryError(err)
	}
	picture, _ := resp.GetOptionalChildByTag("picture")
	attrs := picture.AttrGetter()
	link := account.PictureLink{URL: attrs.OptionalString("url"), ID: attrs.OptionalString("id")}
	if link.URL == "" { // a response without a URL means the same as 404
		return link, account.ErrNoPicture
	}
	link.Expires = linkExpiry(link.URL)
	return link, nil
}

// linkExpiry returns the expiry that is encoded in one of WhatsApp's URLs, or the zero time if there is none.
func linkExpiry(link string) time.Time {
	u, err := url.Parse(link)
	if err != nil {
		return time.Time{}
	}
	end, err := strconv.ParseInt(u.Query().Get("oe"), 16, 64)
	if err != nil {
		return time.Time{}
	}
	return time.Unix(end, 0)
}

// ownNumber returns the number of the account's phone.
func (s *Service) ownNumber() string {
	own := s.conn.Current().Own
	if len(own) == 0 {
		return ""
	}
	return own[0].User
}

// HandlePictureChange removes a changed picture from the cache.
func (s *Service) HandlePictureChange(ctx context.Context, client *whatsmeow.Client, e *events.Picture) {
	names := []types.JID{e.JID.ToNonAD()}
	if other, err := client.Store.GetAltJID(ctx, names[0]); err == nil && !other.IsEmpty() { // it may be cached under either address
		names = append(names, other)
	}
	for _, name := range names {
		s.InvalidatePicture(name)
	}
}

// InvalidatePicture removes the picture of a person or a group from the cache.
func (s *Service) InvalidatePicture(subject types.JID) {
	s.pictures.drop(pictureKey{s.ownNumber(), subject, false}, pictureKey{s.ownNumber(), subject, true})
}

// pictureKey identifies a picture as one account sees it.
type pictureKey struct {
	viewer  string // the account's phone number
	subject types.JID
	full    bool
}

type pictureEntry struct {
	account.PictureLink
	err     error
	expires time.Time
}

// PictureCache caches picture links for all accounts of a node. It is safe for concurrent use.
type PictureCache struct {
	mu      sync.Mutex // guards entries
	entries *simplelru.LRU[pictureKey, pictureEntry]
}

// NewPictureCache returns an empty cache.
func NewPictureCache() *PictureCache {
	entries, err := simplelru.NewLRU[pictureKey, pictureEntry](maxPictures, nil)
	if err != nil { // only for a size that isn't positive
		panic(err)
	}
	return &PictureCache{entries: entries}
}

func (p *PictureCache) get(key pictureKey) (pictureEntry, bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	entry, ok := p.entries.Get(key)
	return entry, ok && time.Now().Before(entry.expires)
}

// put caches the result of a query. It ignores other errors than a missing or hidden picture, and links without an
// expiry.
func (p *PictureCache) put(key pictureKey, link account.PictureLink, err error) {
	now := time.Now()
	entry := pictureEntry{link, err, now.Add(pictureTTL)}
	switch {
	case errors.Is(err, account.ErrNoPicture), errors.Is(err, account.ErrPictureHidden):
		entry.expires = now.Add(missingTTL)
	case err != nil, link.Expires.IsZero():
		return
	case link.Expires.Add(-minLinkValidity).Before(entry.expires):
		entry.expires = link.Expires.Add(-minLinkValidity)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.entries.Add(key, entry)
}

func (p *PictureCache) drop(keys ...pictureKey) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, key := range keys {
		p.entries.Remove(key)
	}
}

// dropAll removes all pictures that an account has requested. It is rarely needed, and saves the caller from finding
// every address of a person.
func (p *PictureCache) dropAll(viewer string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, key := range p.entries.Keys() {
		if key.viewer == viewer {
			p.entries.Remove(key)
		}
	}
}
