package contacts

import (
	"testing"
	"time"

	"session-manager/node/account"
)

// A link that ends soon is not given to the next caller.
func TestPicturesAreKeptUntilTheirLinksEnd(t *testing.T) {
	now := time.Now()
	for name, c := range map[string]struct {
		link account.PictureLink
		err  error
		kept time.Duration
	}{
		"ends in an hour": {account.PictureLink{Expires: now.Add(time.Hour)}, nil, time.Hour - linkLeft},
		"ends in a week":  {account.PictureLink{Expires: now.Add(7 * 24 * time.Hour)}, nil, pictureLife},
		"ends at once":    {account.PictureLink{Expires: now.Add(linkLeft / 2)}, nil, 0},
		"says no end":     {account.PictureLink{}, nil, 0},
		"none":            {account.PictureLink{}, account.ErrNoPicture, missingLife},
		"hidden":          {account.PictureLink{}, account.ErrPictureHidden, missingLife},
		"no answer":       {account.PictureLink{}, account.ErrNoAnswer, 0},
	} {
		p := NewPictureCache()
		p.put(pictureKey{}, c.link, c.err)
		known, ok := p.get(pictureKey{})
		if ok != (c.kept > 0) || ok && known.until.Sub(now).Round(time.Second) != c.kept {
			t.Errorf("%s: %v until %v, want %v", name, ok, known.until, c.kept)
		}
	}
	if got := endOf("https://pps.whatsapp.net/v/t61/1.jpg?ccb=11-4&oe=6A0B0C0D&x=1"); got.Unix() != 0x6A0B0C0D {
		t.Errorf("the link ends at %v", got)
	}
}
