package session

import (
	"errors"
	"slices"
	"sync"
	"testing"

	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/phone"
	"session-manager/node/account"
	"session-manager/node/cloudapi"
)

// lastFile returns the file record that was stored last.
func (acct *fakeAccount) lastFile() account.FileRecord {
	acct.mu.Lock()
	defer acct.mu.Unlock()
	return acct.files[len(acct.files)-1]
}

func documentWithID(id, content string) phone.SendRequest {
	return phone.SendRequest{To: mine, ID: id, Type: "document", File: &phone.Attachment{Data: []byte(content), Filename: content}}
}

// Two files with one message ID can be requested from the phone at the same time.
func TestReuploadsOfFilesWithOneID(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	fx.addNeighbor()
	var files []account.FileRecord
	for _, from := range []string{friend, neighbor} {
		fx.receiveMessage(acct, from, documentWithID("SAME", from))
		files = append(files, acct.lastFile())
		if !acct.lastFile().KeepFirst {
			t.Error("KeepFirst is false, so a received file could replace an earlier one")
		}
	}
	fx.eventually("the phone's copies", func() bool {
		return len(slices.DeleteFunc(fx.inbox(mine), func(m phone.Message) bool { return m.ID != "SAME" || m.File == nil })) == 2
	})
	fx.emu.Media.Drop("")
	if err := fx.emu.SetReuploadPolicy(mine, phone.ReuploadPolicy{Available: proto.Bool(false)}); err != nil {
		t.Fatal(err)
	}
	var all sync.WaitGroup
	for _, f := range files {
		reupload := fx.waitGone(f)
		all.Go(func() {
			if err := s.Do(t.Context(), reupload); err != nil {
				t.Errorf("the file of %s: %v", f.Sender, err)
			}
		})
	}
	fx.eventually("both requests", func() bool { return fx.reuploadRequests("SAME") == 2 })
	if err := fx.emu.SetReuploadPolicy(mine, phone.ReuploadPolicy{}); err != nil {
		t.Fatal(err)
	}
	all.Wait()
}

// An upload's media ID never resolves to a received file, and the chat selects among files with the same message ID.
func TestSendingFilesWithReusedIDs(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	fx.addNeighbor()
	upload := cloudapi.NewUpload(51).String()
	fx.receiveMessage(acct, friend, documentWithID(upload, "planted"))
	_, err := s.Send(t.Context(), account.Message{To: friend, Key: "upload", File: &account.File{Type: "document", MediaID: upload}})
	if !errors.Is(err, account.ErrNoFile) {
		t.Errorf("a deleted upload: %v", err)
	}
	for _, from := range []string{friend, neighbor} {
		fx.receiveMessage(acct, from, documentWithID("SAME", from))
	}
	for _, chat := range []string{friend, neighbor} {
		file := &account.File{Type: "document", Of: &account.Reference{ID: "SAME"}, OfChat: chat}
		got := fx.waitShown(friend, fx.mustSend(s, chat, account.Message{To: friend, File: file}))
		if got.File == nil || got.File.Filename != chat+".txt" {
			t.Errorf("the file of chat %s: %+v", chat, got.File)
		}
	}
}
