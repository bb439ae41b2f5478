package session

import (
	"bytes"
	"errors"
	"image"
	"image/jpeg"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"testing"
	"time"

	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/server"
	"session-manager/node/account"
	"session-manager/node/lib/testwait"
	"session-manager/node/session/internal/media"
)

func grayJPEG(t *testing.T, side int) []byte {
	t.Helper()
	var b bytes.Buffer
	if err := jpeg.Encode(&b, image.NewGray(image.Rect(0, 0, side, side)), nil); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func (fx *fixture) setProfile(number string, p server.Profile) {
	fx.t.Helper()
	if err := fx.emu.SetProfile(number, p); err != nil {
		fx.t.Fatal(err)
	}
}

// readPicture runs a ReadPicture command.
func (s *Session) readPicture(t *testing.T, of string) (account.PictureLink, error) {
	t.Helper()
	c := account.ReadPicture{Of: of}
	err := s.Do(t.Context(), &c)
	return c.Picture, err
}

// rejectQueries makes WhatsApp reject all further queries in a namespace, so that a result can only come from a cache.
func (fx *fixture) rejectQueries(namespace string) {
	fx.t.Helper()
	fx.setFault(fault.Fault{Kind: fault.IQ, XMLNS: namespace, Code: 503})
}

// A missing picture and a hidden one have different errors. Both are cached, and so is a link until it expires.
func TestPicturesAreCached(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	const hidden, shown = "5491100000003", "5491100000004"
	fx.setProfile(addPhone(t, fx, hidden), server.Profile{Picture: grayJPEG(t, 200), For: "nobody"})
	fx.setProfile(addPhone(t, fx, shown), server.Profile{Picture: grayJPEG(t, 200)})
	check := func() {
		t.Helper()
		if _, err := s.readPicture(t, friend); !errors.Is(err, account.ErrNoPicture) {
			t.Errorf("without a picture: %v", err)
		}
		if _, err := s.readPicture(t, "+"+hidden); !errors.Is(err, account.ErrPictureHidden) {
			t.Errorf("hidden: %v", err)
		}
		found, err := s.readPicture(t, shown)
		if left := time.Until(found.Expires); err != nil || found.ID == "" || left < time.Hour || len(fx.download(found.URL)) == 0 {
			t.Errorf("%+v %v", found, err)
		}
	}
	check()
	fx.rejectQueries("w:profile:picture")
	fx.rejectQueries("usync")
	check()
}

// download returns the file at a link.
func (fx *fixture) download(link string) []byte {
	fx.t.Helper()
	u, err := url.Parse(link)
	if err != nil {
		fx.t.Fatal(err)
	}
	f, err := fx.emu.Media.Open(u.RequestURI())
	if err != nil {
		fx.t.Fatal(err)
	}
	defer f.Close()
	data, err := io.ReadAll(f)
	if err != nil {
		fx.t.Fatal(err)
	}
	return data
}

func TestPictureChangeInvalidatesCache(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	fx.setProfile(friend, server.Profile{Picture: grayJPEG(t, 200)})
	first, err := s.readPicture(t, friend)
	if err != nil {
		t.Fatal(err)
	}
	fx.setProfile(friend, server.Profile{Picture: grayJPEG(t, 300)})
	fx.eventually("the new picture", func() bool {
		now, err := s.readPicture(t, friend)
		return err == nil && now.ID != first.ID
	})
}

func TestForgetPersonDropsCachedPicture(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	fx.setProfile(friend, server.Profile{Picture: grayJPEG(t, 200)})
	if _, err := s.readPicture(t, friend); err != nil {
		t.Fatal(err)
	}
	fx.rejectQueries("w:profile:picture")
	if err := s.Do(t.Context(), &account.ForgetPerson{Who: server.LIDOf(friend) + "@lid"}); err != nil {
		t.Fatal(err)
	}
	if found, err := s.readPicture(t, friend); err == nil {
		t.Errorf("the picture is still cached: %+v", found)
	}
}

// WhatsApp doesn't respond to a query about a person without that person's privacy token, or to one about the account
// itself with a token. The query times out in the first case, and tokens are sent only where they are needed.
func TestPicturesAndPrivacyTokens(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	fx.setProfile(friend, server.Profile{Picture: grayJPEG(t, 200), For: "trusted"})
	fx.setProfile(mine, server.Profile{Picture: grayJPEG(t, 200)})
	fx.engine.node.QueryTimeout.Set(shortTimeout)
	ctx := testContext(t) // ends before whatsmeow's own timeout, which gives the same error
	if err := s.Do(ctx, &account.ReadPicture{Of: friend}); !errors.Is(err, account.ErrNoResponse) || ctx.Err() != nil {
		t.Errorf("without a token: got %v, want %v before the request's deadline", err, account.ErrNoResponse)
	}
	fx.engine.node.QueryTimeout.Set(testwait.Timeout)
	if _, err := fx.emu.SendMessage(friend, mine, "hola"); err != nil { // gives the account a token
		t.Fatal(err)
	}
	tokens := s.client.Store.PrivacyTokens
	for _, who := range fx.emu.Contacts(types.NewJID(mine, types.DefaultUserServer)) { // as a history sync would store them
		for _, owner := range []types.JID{who.LID, s.client.Store.GetLID().ToNonAD()} {
			if err := tokens.PutPrivacyTokens(t.Context(), wastore.PrivacyToken{User: owner, Token: who.Token, Timestamp: who.TokenAt}); err != nil {
				t.Fatal(err)
			}
		}
	}
	for _, owner := range []string{friend, mine} {
		if found, err := s.readPicture(t, owner); err != nil || found.URL == "" {
			t.Errorf("%s: %v", owner, err)
		}
	}
}

// A group's picture comes from a file or a URL, and is converted to WhatsApp's format. Members and non-members get
// different errors if they may not change it.
func TestSetGroupPicture(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	origin := httptest.NewServer(http.HandlerFunc(func(rw http.ResponseWriter, _ *http.Request) { _, _ = rw.Write(grayPNG(t)) }))
	defer origin.Close()
	group := fx.addFriendsGroup()
	set := func(f *account.File) (string, error) {
		c := account.SetPicture{ID: group, File: f}
		err := s.Do(t.Context(), &c)
		return c.PictureID, err
	}
	if _, err := s.readPicture(t, group); !errors.Is(err, account.ErrNoPicture) {
		t.Error(err)
	}
	for name, f := range map[string]*account.File{"a PNG": fileOf("image", grayPNG(t)), "a URL": {URL: origin.URL}} {
		id, err := set(f)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		found, err := s.readPicture(t, group)
		if err != nil || found.ID != id {
			t.Fatalf("%s: %+v %v, want %s", name, found, err, id)
		}
		if m, err := jpeg.Decode(bytes.NewReader(fx.download(found.URL))); err != nil || m.Bounds().Dx() != media.GroupPictureSize {
			t.Errorf("%s: %v", name, err)
		}
	}
	if _, err := set(nil); err != nil {
		t.Fatal(err)
	}
	if _, err := s.readPicture(t, group); !errors.Is(err, account.ErrNoPicture) {
		t.Errorf("removed: %v", err)
	}
	if _, err := set(fileOf("image", []byte("hola"))); !errors.Is(err, account.ErrFileUnsupported) {
		t.Errorf("a text: %v", err)
	}
	yes := true
	fx.changeGroup(group, server.GroupChange{Locked: &yes})
	if _, err := set(fileOf("image", grayPNG(t))); !errors.Is(err, account.ErrNotAdmin) {
		t.Errorf("as a member: %v", err)
	}
	fx.changeGroup(group, server.GroupChange{Remove: []string{mine}})
	if _, err := set(fileOf("image", grayPNG(t))); !errors.Is(err, account.ErrNotInGroup) {
		t.Errorf("as a non-member: %v", err)
	}
	if err := s.Do(t.Context(), &account.SetPicture{ID: friend}); !errors.Is(err, account.ErrInvalidRecipient) {
		t.Errorf("a person: %v", err)
	}
}

// If WhatsApp doesn't respond to a change, the change may have been made. No query is sent if too little time is left
// for a response.
func TestUnansweredBlockHasUnknownOutcome(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	fx.must(s.Do(t.Context(), &account.CheckNumbers{Numbers: []string{friend}})) // the short deadline must not interrupt a lookup
	fx.setFault(fault.Fault{Kind: fault.IQ, XMLNS: "blocklist"})
	if err := s.Do(shortContext(t), &account.Block{Who: friend}); !errors.Is(err, account.ErrNoResponse) || errors.Is(err, errUnknown) {
		t.Errorf("too little time: got %v, want ErrNoResponse", err)
	}
	if err := s.Do(fx.cancelAfter(referee.KindUnheard), &account.Block{Who: friend}); !errors.Is(err, errUnknown) {
		t.Errorf("%v", err)
	}
	if err := s.Do(shortContext(t), new(account.ListBlocked)); !errors.Is(err, account.ErrNoResponse) {
		t.Errorf("%v", err)
	}
}
