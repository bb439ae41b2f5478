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

func grey(t *testing.T, side int) []byte {
	t.Helper()
	var b bytes.Buffer
	if err := jpeg.Encode(&b, image.NewGray(image.Rect(0, 0, side, side)), nil); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func (w *world) show(number string, p server.Profile) {
	w.t.Helper()
	if err := w.emu.SetProfile(number, p); err != nil {
		w.t.Fatal(err)
	}
}

// lookAt returns what a caller gets who asks for a picture.
func (s *Session) lookAt(t *testing.T, of string) (account.PictureLink, error) {
	t.Helper()
	c := account.ReadPicture{Of: of}
	err := s.Do(t.Context(), &c)
	return c.Picture, err
}

// refuseQueries has WhatsApp refuse all queries of a namespace from now on, so that an answer is one from memory.
func (w *world) refuseQueries(space string) {
	w.t.Helper()
	w.fault(fault.Fault{Kind: fault.IQ, XMLNS: space, Code: 503})
}

// A picture that there isn't, and one that is hidden, are told apart, and the second caller asks nobody. Nor does one for a link that still
// works.
func TestPicturesAreAskedForOnce(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	const hidden, shown = "5491100000003", "5491100000004"
	w.show(addPhone(t, w, hidden), server.Profile{Picture: grey(t, 200), For: "nobody"})
	w.show(addPhone(t, w, shown), server.Profile{Picture: grey(t, 200)})
	check := func() {
		t.Helper()
		if _, err := s.lookAt(t, friend); !errors.Is(err, account.ErrNoPicture) {
			t.Errorf("without a picture: %v", err)
		}
		if _, err := s.lookAt(t, "+"+hidden); !errors.Is(err, account.ErrPictureHidden) {
			t.Errorf("hidden: %v", err)
		}
		found, err := s.lookAt(t, shown)
		if left := time.Until(found.Expires); err != nil || found.ID == "" || left < time.Hour || len(w.stored(found.URL)) == 0 {
			t.Errorf("%+v %v", found, err)
		}
	}
	check()
	w.refuseQueries("w:profile:picture")
	w.refuseQueries("usync")
	check()
}

// stored returns the file behind a link.
func (w *world) stored(link string) []byte {
	w.t.Helper()
	u, err := url.Parse(link)
	if err != nil {
		w.t.Fatal(err)
	}
	f, err := w.emu.Media.Open(u.RequestURI())
	if err != nil {
		w.t.Fatal(err)
	}
	defer f.Close()
	data, err := io.ReadAll(f)
	if err != nil {
		w.t.Fatal(err)
	}
	return data
}

// A person changes the picture, and callers get the new one.
func TestAChangedPictureIsAskedForAgain(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	w.show(friend, server.Profile{Picture: grey(t, 200)})
	first, err := s.lookAt(t, friend)
	if err != nil {
		t.Fatal(err)
	}
	w.show(friend, server.Profile{Picture: grey(t, 300)})
	w.eventually("the new picture", func() bool {
		now, err := s.lookAt(t, friend)
		return err == nil && now.ID != first.ID
	})
}

// Where the picture of somebody is who was forgotten is forgotten, too.
func TestForgettingAPersonForgetsThePicture(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	w.show(friend, server.Profile{Picture: grey(t, 200)})
	if _, err := s.lookAt(t, friend); err != nil {
		t.Fatal(err)
	}
	w.refuseQueries("w:profile:picture")
	if err := s.Do(t.Context(), &account.ForgetPerson{Who: server.LIDOf(friend) + "@lid"}); err != nil {
		t.Fatal(err)
	}
	if found, err := s.lookAt(t, friend); err == nil {
		t.Errorf("still known: %+v", found)
	}
}

// WhatsApp doesn't answer a query about somebody without their privacy token, nor one about oneself with a token. Callers are answered
// within 10 s, and the tokens go where they belong.
func TestPicturesAndPrivacyTokens(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	w.show(friend, server.Profile{Picture: grey(t, 200), For: "trusted"})
	w.show(mine, server.Profile{Picture: grey(t, 200)})
	w.engine.node.QueryTimeout.Set(shortTimeout)
	if _, err := s.lookAt(t, friend); !errors.Is(err, account.ErrNoAnswer) {
		t.Errorf("without a token: got %v, want %v", err, account.ErrNoAnswer)
	}
	w.engine.node.QueryTimeout.Set(testwait.Timeout)
	if _, err := w.emu.SendMessage(friend, mine, "hola"); err != nil { // which gives the account a token
		t.Fatal(err)
	}
	tokens := s.client.Store.PrivacyTokens
	for _, who := range w.emu.Acquaintances(types.NewJID(mine, types.DefaultUserServer)) { // as the history has them
		for _, whose := range []types.JID{who.LID, s.client.Store.GetLID().ToNonAD()} {
			if err := tokens.PutPrivacyTokens(t.Context(), wastore.PrivacyToken{User: whose, Token: who.Token, Timestamp: who.TokenAt}); err != nil {
				t.Fatal(err)
			}
		}
	}
	for _, whose := range []string{friend, mine} {
		if found, err := s.lookAt(t, whose); err != nil || found.URL == "" {
			t.Errorf("%s: %v", whose, err)
		}
	}
}

// The picture of a group comes from a caller's file or from a URL, and is sent as WhatsApp takes it. Members and others learn why they may
// not change it.
func TestPicturesOfGroups(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	from := httptest.NewServer(http.HandlerFunc(func(rw http.ResponseWriter, _ *http.Request) { _, _ = rw.Write(picture(t)) }))
	defer from.Close()
	group := w.ofTwo()
	set := func(f *account.File) (string, error) {
		c := account.SetPicture{ID: group, File: f}
		err := s.Do(t.Context(), &c)
		return c.PictureID, err
	}
	if _, err := s.lookAt(t, group); !errors.Is(err, account.ErrNoPicture) {
		t.Error(err)
	}
	for name, f := range map[string]*account.File{"a PNG": fileOf("image", picture(t)), "a URL": {URL: from.URL}} {
		id, err := set(f)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		found, err := s.lookAt(t, group)
		if err != nil || found.ID != id {
			t.Fatalf("%s: %+v %v, want %s", name, found, err, id)
		}
		if m, err := jpeg.Decode(bytes.NewReader(w.stored(found.URL))); err != nil || m.Bounds().Dx() != media.GroupPictureSize {
			t.Errorf("%s: %v", name, err)
		}
	}
	if _, err := set(nil); err != nil {
		t.Fatal(err)
	}
	if _, err := s.lookAt(t, group); !errors.Is(err, account.ErrNoPicture) {
		t.Errorf("removed: %v", err)
	}
	if _, err := set(fileOf("image", []byte("hola"))); !errors.Is(err, account.ErrFileUnsupported) {
		t.Errorf("a text: %v", err)
	}
	yes := true
	w.change(group, server.GroupChange{Locked: &yes})
	if _, err := set(fileOf("image", picture(t))); !errors.Is(err, account.ErrNotAdmin) {
		t.Errorf("as a member: %v", err)
	}
	w.change(group, server.GroupChange{Remove: []string{mine}})
	if _, err := set(fileOf("image", picture(t))); !errors.Is(err, account.ErrNotInGroup) {
		t.Errorf("as somebody else: %v", err)
	}
	if err := s.Do(t.Context(), &account.SetPicture{ID: friend}); !errors.Is(err, account.ErrInvalidRecipient) {
		t.Errorf("a person: %v", err)
	}
}

// If WhatsApp doesn't answer a change, it may have been made. Without time for an answer, nothing is asked.
func TestAChangeWithoutAnAnswerHasAnUnknownOutcome(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	w.fault(fault.Fault{Kind: fault.IQ, XMLNS: "blocklist"})
	if err := s.Do(short(t), &account.Block{Who: friend}); !errors.Is(err, account.ErrNoAnswer) || errors.Is(err, errUnknown) {
		t.Errorf("without time: %v", err)
	}
	if err := s.Do(w.until(referee.KindUnheard), &account.Block{Who: friend}); !errors.Is(err, errUnknown) {
		t.Errorf("%v", err)
	}
	if err := s.Do(short(t), new(account.ListBlocked)); !errors.Is(err, account.ErrNoAnswer) {
		t.Errorf("%v", err)
	}
}
