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

// Where the pictures of people and groups are. Callers ask for them again and again, so answers are kept in memory.

const (
	maxPictures = 16_384         // that a node remembers, of some 600 bytes each
	pictureLife = 24 * time.Hour // at most, since people change their pictures
	missingLife = time.Hour      // of the answer that there is none to be seen
	// linkLeft is how long a link that a caller gets can be used at least.
	linkLeft = time.Minute
)

// ReadPicture finds the picture of a person or a group. Errors are those of personNamed, ErrNoPicture, ErrPictureHidden, ErrNotInGroup,
// ErrNoAnswer and a *Refusal.
func (s *Service) ReadPicture(ctx context.Context, c *account.ReadPicture) error {
	whose, err := addr.ParseRecipient(c.Of)
	if err != nil {
		return err
	}
	if whose.Server != types.GroupServer {
		p, err := s.personNamed(ctx, c.Of)
		if err != nil {
			return err
		}
		whose = p.jid()
	}
	key := pictureKey{s.ownNumber(), whose, c.Full}
	if known, ok := s.pictures.get(key); ok {
		c.Picture = known.PictureLink
		return known.err
	}
	c.Picture, err = s.askPicture(ctx, whose, c.Full)
	s.pictures.put(key, c.Picture, err)
	return err
}

func (s *Service) askPicture(ctx context.Context, whose types.JID, full bool) (account.PictureLink, error) {
	asked := waBinary.Attrs{"query": "url", "type": "preview"}
	if full {
		asked["type"] = "image"
	}
	answer, err := s.conn.Query(ctx, conn.IQ{
		Namespace: "w:profile:picture", Type: "get", Target: whose,
		Content: []waBinary.Node{{Tag: "picture", Attrs: asked, Content: s.tokenNode(ctx, whose)}},
	})
	switch code := conn.QueryErrorCode(err); {
	case code == 404:
		return account.PictureLink{}, account.ErrNoPicture
	case (code == 401 || code == 403) && whose.Server == types.GroupServer:
		return account.PictureLink{}, account.ErrNotInGroup
	case code == 401 || code == 403:
		return account.PictureLink{}, account.ErrPictureHidden
	case err != nil:
		return account.PictureLink{}, s.conn.QueryError(err)
	}
	picture, _ := answer.GetOptionalChildByTag("picture")
	says := picture.AttrGetter()
	link := account.PictureLink{URL: says.OptionalString("url"), ID: says.OptionalString("id")}
	if link.URL == "" { // an answer without data means the same as 404
		return link, account.ErrNoPicture
	}
	link.Expires = endOf(link.URL)
	return link, nil
}

// endOf returns when a URL of WhatsApp's ends, which it says itself; zero: it doesn't.
func endOf(link string) time.Time {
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

// HandlePictureChange forgets a picture.
func (s *Service) HandlePictureChange(ctx context.Context, client *whatsmeow.Client, e *events.Picture) {
	names := []types.JID{e.JID.ToNonAD()}
	if other, err := client.Store.GetAltJID(ctx, names[0]); err == nil && !other.IsEmpty() { // it may have been asked for by either
		names = append(names, other)
	}
	for _, name := range names {
		s.InvalidatePicture(name)
	}
}

// InvalidatePicture removes the picture of a person or a group from the cache.
func (s *Service) InvalidatePicture(whose types.JID) {
	s.pictures.drop(pictureKey{s.ownNumber(), whose, false}, pictureKey{s.ownNumber(), whose, true})
}

// pictureKey is a picture as one account may see it.
type pictureKey struct {
	by   string // its phone's number
	of   types.JID
	full bool
}

type knownPicture struct {
	account.PictureLink
	err   error
	until time.Time
}

// PictureCache caches answers for all accounts of a node.
type PictureCache struct {
	mu    sync.Mutex // guards known
	known *simplelru.LRU[pictureKey, knownPicture]
}

// NewPictureCache returns an empty cache.
func NewPictureCache() *PictureCache {
	known, err := simplelru.NewLRU[pictureKey, knownPicture](maxPictures, nil)
	if err != nil { // the size is not positive
		panic(err)
	}
	return &PictureCache{known: known}
}

func (p *PictureCache) get(key pictureKey) (knownPicture, bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	known, ok := p.known.Get(key)
	return known, ok && time.Now().Before(known.until)
}

// put keeps an answer. Errors that say nothing of the picture are none.
func (p *PictureCache) put(key pictureKey, link account.PictureLink, err error) {
	now := time.Now()
	known := knownPicture{link, err, now.Add(pictureLife)}
	switch {
	case errors.Is(err, account.ErrNoPicture), errors.Is(err, account.ErrPictureHidden):
		known.until = now.Add(missingLife)
	case err != nil, link.Expires.IsZero():
		return
	case link.Expires.Add(-linkLeft).Before(known.until):
		known.until = link.Expires.Add(-linkLeft)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.known.Add(key, known)
}

func (p *PictureCache) drop(keys ...pictureKey) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, key := range keys {
		p.known.Remove(key)
	}
}

// dropAll forgets the pictures that an account has asked for. It is rare, and needs no address of the person that it is about.
func (p *PictureCache) dropAll(by string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, key := range p.known.Keys() {
		if key.by == by {
			p.known.Remove(key)
		}
	}
}
