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

const neighbor = "5491100000003"

// addNeighbor adds a second person who can write to the account.
func (w *world) addNeighbor() {
	w.t.Helper()
	if _, err := w.emu.AddPhone(neighbor, "Eva"); err != nil {
		w.t.Fatal(err)
	}
}

// receives has a phone write a message, waits for its event, and returns its ID.
func (w *world) receives(m *memory, from string, writing phone.Writing) string {
	w.t.Helper()
	before := m.events()
	id, err := w.emu.Write(from, writing)
	if err != nil {
		w.t.Fatal(err)
	}
	w.happened(m, before, account.EventMessage)
	return id
}

// lastFile returns the file record that was stored last.
func (m *memory) lastFile() account.FileRecord {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.files[len(m.files)-1]
}

func documentWithID(id, content string) phone.Writing {
	return phone.Writing{To: mine, ID: id, Type: "document", File: &phone.Attachment{Data: []byte(content), Filename: content}}
}

// Two files with one message ID can be requested from the phone at the same time.
func TestReuploadsOfFilesWithOneID(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	w.addNeighbor()
	var files []account.FileRecord
	for _, from := range []string{friend, neighbor} {
		w.receives(m, from, documentWithID("SAME", from))
		files = append(files, m.lastFile())
		if !m.lastFile().KeepFirst {
			t.Error("a received file may replace an earlier one")
		}
	}
	w.eventually("the phone's copies", func() bool {
		return len(slices.DeleteFunc(w.inbox(mine), func(m phone.Message) bool { return m.ID != "SAME" || m.File == nil })) == 2
	})
	w.emu.Media.Drop("")
	if err := w.emu.SetReuploads(mine, phone.Reuploads{Available: proto.Bool(false)}); err != nil {
		t.Fatal(err)
	}
	var all sync.WaitGroup
	for _, f := range files {
		ask := w.gone(f)
		all.Go(func() {
			if err := s.Do(t.Context(), ask); err != nil {
				t.Errorf("the file of %s: %v", f.Sender, err)
			}
		})
	}
	w.eventually("both requests", func() bool { return w.asks("SAME") == 2 })
	if err := w.emu.SetReuploads(mine, phone.Reuploads{}); err != nil {
		t.Fatal(err)
	}
	all.Wait()
}

// The media ID of an upload never leads to a received file, and a chat selects among files with one message ID.
func TestSendingFilesWithReusedIDs(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	w.addNeighbor()
	upload := cloudapi.NewUpload(51).String()
	w.receives(m, friend, documentWithID(upload, "planted"))
	_, err := s.Send(t.Context(), account.Message{To: friend, Key: "upload", File: &account.File{Type: "document", MediaID: upload}})
	if !errors.Is(err, account.ErrNoFile) {
		t.Errorf("a deleted upload: %v", err)
	}
	for _, from := range []string{friend, neighbor} {
		w.receives(m, from, documentWithID("SAME", from))
	}
	for _, chat := range []string{friend, neighbor} {
		file := &account.File{Type: "document", Of: &account.Reference{ID: "SAME"}, OfChat: chat}
		got := w.shown(friend, w.kind(s, chat, account.Message{To: friend, File: file}))
		if got.File == nil || got.File.Filename != chat+".txt" {
			t.Errorf("the file of chat %s: %+v", chat, got.File)
		}
	}
}
