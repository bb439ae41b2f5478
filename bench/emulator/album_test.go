package emulator

import (
	"testing"

	"go.mau.fi/whatsmeow/proto/waCommon"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/samples"
)

func albumOf(images, videos uint32) *waE2E.Message {
	return &waE2E.Message{AlbumMessage: &waE2E.AlbumMessage{ExpectedImageCount: &images, ExpectedVideoCount: &videos}}
}

func inAlbum(m *waE2E.Message, parent *waCommon.MessageKey) *waE2E.Message {
	m.MessageContextInfo = &waE2E.MessageContextInfo{MessageAssociation: &waE2E.MessageAssociation{
		AssociationType: waE2E.MessageAssociation_MEDIA_ALBUM.Enum(), ParentMessageKey: parent,
	}}
	return m
}

func TestAlbumMustHaveTheItemsThatItAnnounces(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"direct", "group"} {
		c := startChat(t)
		if name == "group" {
			group, err := c.e.AddGroup("both", []string{ana, beto})
			if err != nil {
				t.Fatal(err)
			}
			c.to, _ = types.ParseJID(group)
		}
		id := c.send(albumOf(1, 1))
		key := c.client.BuildMessageKey(c.to, types.EmptyJID, id)
		item := c.shown(c.send(inAlbum(c.image(thumbnail(t), thumbnail(t)), key)))
		if item.Album != id || item.Problem != "" {
			t.Errorf("%s: got item %+v", name, item)
		}
		checkProblem(t, name, c.shown(id).Problem, "1 images and 0 videos that announces 1 and 1")

		c.send(inAlbum(c.video(samples.MP4(64, 64, 1000)), key))
		want := phone.AlbumItems{ExpectedImages: 1, ExpectedVideos: 1, Images: 1, Videos: 1}
		for _, got := range []phone.Content{c.shown(id).Content, awaitSentCopy(t, c.e, ana, id, nil).Content} {
			if got.Type != "album" || *got.AlbumItems != want || got.Problem != "" {
				t.Errorf("%s: got album %s", name, toJSON(t, got))
			}
		}

		c.send(inAlbum(c.image(thumbnail(t), thumbnail(t)), key))
		checkProblem(t, name, c.shown(id).Problem, "2 images and 1 videos")
	}
}

func TestAlbumItemNeedsTheKeyOfItsAlbum(t *testing.T) {
	t.Parallel()
	c := startChat(t)
	id, text := c.send(albumOf(2, 0)), c.send(textMessage("Hello"))
	for name, k := range map[string]struct {
		key     *waCommon.MessageKey
		problem string
	}{
		"no key":       {nil, "parentMessageKey"},
		"other author": {c.client.BuildMessageKey(c.to, c.to, id), "parentMessageKey"},
		"other chat":   {c.client.BuildMessageKey(userJID(ana), types.EmptyJID, id), "parentMessageKey"},
		"unknown ID":   {c.client.BuildMessageKey(c.to, types.EmptyJID, "UNKNOWN"), "an album that the phone doesn't have"},
		"a text":       {c.client.BuildMessageKey(c.to, types.EmptyJID, text), "an album that the phone doesn't have"},
	} {
		checkProblem(t, name, c.shown(c.send(inAlbum(c.image(thumbnail(t), thumbnail(t)), k.key))).Problem, k.problem)
	}
	if got := c.shown(id).AlbumItems; got.Images != 0 {
		t.Errorf("got %+v, want no items", got)
	}
}
