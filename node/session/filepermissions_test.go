package session

import (
	"context"
	"errors"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/node/account"
	"session-manager/node/cloudapi"
	"session-manager/node/session/internal/addr"
)

// A caller without read permission can reuse files that the account uploaded or sent, but not files that it received.
func TestOnlyReadersSendReceivedFiles(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	fx.waitReadyEvent(acct) // so that the message is the last event
	before := acct.eventCount()
	received, err := fx.emu.Write(friend, phone.SendRequest{To: mine, Type: "image", File: &phone.Attachment{Data: grayPNG(t)}})
	if err != nil {
		t.Fatal(err)
	}
	fx.waitEvent(acct, before, account.EventMessage)
	acct.mu.Lock()
	mediaID := cloudapi.MediaID{Cliente: 51, Number: acct.log[len(acct.log)-1].Sequence}.String()
	acct.mu.Unlock()
	sent := fx.mustSend(s, "own", account.Message{To: friend, File: fileOf("image", grayPNG(t))})
	upload := account.Upload{ID: cloudapi.NewUpload(51).String(), File: *fileOf("", grayPNG(t))}
	if err := s.Do(t.Context(), &upload); err != nil {
		t.Fatal(err)
	}
	send := func(key string, f account.File, ownOnly bool) (account.Sent, error) {
		f.OwnOnly = ownOnly
		return s.Send(context.Background(), account.Message{To: friend, Key: key, File: &f})
	}
	for name, row := range map[string]struct {
		file account.File
		want error
	}{
		"sent":                     {account.File{Type: "image", Of: &account.Reference{ID: sent}}, nil},
		"uploaded":                 {account.File{Type: "image", MediaID: upload.ID}, nil},
		"by message ID":            {account.File{Type: "image", Of: &account.Reference{ID: received}}, account.ErrReceivedFile},
		"by message ID and chat":   {account.File{Type: "image", Of: &account.Reference{ID: received}, OfChat: friend}, account.ErrReceivedFile},
		"as the wrong type":        {account.File{Type: "video", Of: &account.Reference{ID: received}}, account.ErrReceivedFile},
		"by media ID":              {account.File{Type: "image", MediaID: mediaID}, account.ErrReceivedFile},
		"by media ID, as document": {account.File{Type: "document", MediaID: mediaID}, account.ErrReceivedFile},
	} {
		if _, err := send(name, row.file, true); !errors.Is(err, row.want) {
			t.Errorf("%s: %v, want %v", name, err, row.want)
		}
	}

	file := account.File{Type: "image", MediaID: mediaID}
	first, err := send("before the upgrade", file, false)
	if err != nil {
		t.Fatal(err)
	}
	if again, err := send("before the upgrade", file, true); err != nil || !again.Replayed || again.MessageID != first.MessageID {
		t.Errorf("the retry of a delivered message: %+v, %v", again, err)
	}
}

// A group may have members who never saw a file, so a quote gives them access only if the caller has read permission.
func TestOnlyReadersQuoteReceivedFilesInGroups(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	group := fx.addFriendsGroup()
	photo := fx.receiveMessage(acct, friend, phone.SendRequest{
		To: group, Type: "image", Caption: "mine", File: &phone.Attachment{Data: grayPNG(t)},
	})
	client, err := s.conn.CurrentClient()
	if err != nil {
		t.Fatal(err)
	}
	chat, err := addr.ParseRecipient(group)
	if err != nil {
		t.Fatal(err)
	}
	for _, ownOnly := range []bool{false, true} {
		reply := account.Message{Text: "nice", ReplyTo: &account.Reference{ID: photo, OwnOnly: ownOnly}}
		built, err := s.sender.Build(t.Context(), client, chat, &reply)
		if err != nil {
			t.Fatal(err)
		}
		info := built.GetExtendedTextMessage().GetContextInfo()
		image := info.GetQuotedMessage().GetImageMessage()
		if hasAccess := len(image.GetMediaKey())+len(image.GetJPEGThumbnail()) > 0; hasAccess == ownOnly || image.GetCaption() != "mine" {
			t.Errorf("with OwnOnly %v, the quotation is %v", ownOnly, info.QuotedMessage)
		}
	}
}
