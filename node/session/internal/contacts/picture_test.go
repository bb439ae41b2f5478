package contacts

import (
	"testing"
	"time"

	"session-manager/node/account"
)

func TestPicturesAreCachedUntilLinksExpire(t *testing.T) {
	now := time.Now()
	for name, c := range map[string]struct {
		link account.PictureLink
		err  error
		ttl  time.Duration
	}{
		"expires in an hour": {account.PictureLink{Expires: now.Add(time.Hour)}, nil, time.Hour - minLinkValidity},
		"expires in a week":  {account.PictureLink{Expires: now.Add(7 * 24 * time.Hour)}, nil, pictureTTL},
		"about to expire":    {account.PictureLink{Expires: now.Add(minLinkValidity / 2)}, nil, 0},
		"no expiry":          {account.PictureLink{}, nil, 0},
		"none":               {account.PictureLink{}, account.ErrNoPicture, missingTTL},
		"hidden":             {account.PictureLink{}, account.ErrPictureHidden, missingTTL},
		"no response":        {account.PictureLink{}, account.ErrNoResponse, 0},
	} {
		p := NewPictureCache()
		p.put(pictureKey{}, c.link, c.err)
		entry, ok := p.get(pictureKey{})
		if ok != (c.ttl > 0) || ok && entry.expires.Sub(now).Round(time.Second) != c.ttl {
			t.Errorf("%s: cached = %v until %v, want a TTL of %v", name, ok, entry.expires, c.ttl)
		}
	}
	if got := linkExpiry("https://pps.whatsapp.net/v/t61/1.jpg?ccb=11-4&oe=6A0B0C0D&x=1"); got.Unix() != 0x6A0B0C0D {
		t.Errorf("wrong link expiry %v", got)
	}
}
