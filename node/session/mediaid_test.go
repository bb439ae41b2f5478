package session

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/samples"
	"session-manager/node/account"
	"session-manager/node/cloudapi"
	"session-manager/node/session/internal/media"
)

// An upload can be downloaded, and sent as any type that its content allows.
func TestUploadsAreSentByID(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	data := grayPNG(t)
	sum := sha256.Sum256(data)
	up := account.Upload{ID: cloudapi.NewUpload(51).String(), File: *fileOf("", data)}
	if err := s.Do(context.Background(), &up); err != nil {
		t.Fatal(err)
	}
	f, ok, err := acct.File(context.Background(), up.ID)
	if err != nil || !ok {
		t.Fatalf("%v, %v", ok, err)
	}
	info, err := media.Describe(f.Message)
	if err != nil || info.Mimetype != "image/png" || info.Size != int64(len(data)) || info.SHA256 != hex.EncodeToString(sum[:]) {
		t.Errorf("%+v, %v", info, err)
	}
	file, err := fx.engine.Fetch(context.Background(), 51, account.Settings{}, f.Message)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	if got, err := io.ReadAll(io.NewSectionReader(file, 0, file.Size)); err != nil || !bytes.Equal(got, data) {
		t.Errorf("%d bytes, %v", len(got), err)
	}
	for _, kind := range []string{"image", "document"} {
		file := account.File{Type: kind, MediaID: up.ID, Filename: "a.png"}
		got := fx.waitShown(friend, fx.mustSend(s, kind, account.Message{To: friend, Text: "look", File: &file}))
		if got.Type != kind || got.Caption != "look" || got.File == nil || got.File.Problem != "" || got.File.SHA256 != info.SHA256 ||
			kind == "document" && got.File.Filename != "a.png" {
			t.Errorf("%s: %+v, %+v", kind, got, got.File)
		}
	}
	for id, want := range map[string]error{
		up.ID: account.ErrFileUnsupported, cloudapi.NewUpload(51).String(): account.ErrNoFile, "52" + up.ID[2:]: account.ErrNoFile,
	} {
		_, err := s.Send(context.Background(), account.Message{To: friend, Key: id, File: &account.File{Type: "voice", MediaID: id}})
		if !errors.Is(err, want) {
			t.Errorf("%s as a voice note: %v, want %v", id, err, want)
		}
	}
}

// A received file can be sent by its event's sequence number, including as another type.
func TestReceivedFilesAreSentByID(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	fx.waitReadyEvent(acct) // so that the message is the last event
	before := acct.eventCount()
	voice := samples.OggOpus(100, 312)
	if _, err := fx.emu.Write(friend, phone.SendRequest{To: mine, Type: "voice", File: &phone.Attachment{Data: voice}}); err != nil {
		t.Fatal(err)
	}
	fx.waitEvent(acct, before, account.EventMessage)
	acct.mu.Lock()
	id := cloudapi.MediaID{Cliente: 51, Number: acct.log[len(acct.log)-1].Sequence}
	acct.mu.Unlock()
	for _, kind := range []string{"voice", "audio"} {
		got := fx.waitShown(friend, fx.mustSend(s, kind, account.Message{To: friend, File: &account.File{Type: kind, MediaID: id.String()}}))
		sum := sha256.Sum256(voice)
		if got.Type != kind || got.File == nil || got.File.Problem != "" || got.File.SHA256 != hex.EncodeToString(sum[:]) {
			t.Errorf("%s: %+v, %+v", kind, got, got.File)
		}
	}
}
