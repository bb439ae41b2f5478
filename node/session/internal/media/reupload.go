package media

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/proto/waMmsRetry"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"
	"golang.org/x/sync/singleflight"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"session-manager/node/account"
	"session-manager/node/session/internal/addr"
)

// WhatsApp deletes files after some weeks. The account's phone keeps them, and uploads one again if it is asked to.

// phoneTimeout is how long the phone has to upload a file.
const phoneTimeout = 30 * time.Second

// reuploads are the files that the phone was asked for.
type reuploads struct {
	asking singleflight.Group // by message

	mu      sync.Mutex // guards what follows
	waiting map[types.MessageID][]*awaitedUpload
}

// awaitedUpload is a request to the phone that has no answer yet.
type awaitedUpload struct {
	mine   bool
	author []string // the user parts of the author's phone number and LID
	answer chan *events.MediaRetry
}

// matches reports whether an answer concerns this author's message.
func (a *awaitedUpload) matches(e *events.MediaRetry) bool {
	return a.mine == e.FromMe && (a.mine || slices.Contains(a.author, cmp.Or(e.SenderID.User, e.ChatID.User)))
}

// Reupload has the phone upload a file again, and stores where it is then. Concurrent calls share one request. Its errors are ErrPhoneAway,
// ErrFileGone, ErrNoFile and those of the store.
func (s *Service) Reupload(ctx context.Context, c *account.Reupload) error {
	answer := s.reuploads.asking.DoChan(c.Sender+" "+c.MessageID, func() (any, error) { return nil, s.askPhone(c) })
	select {
	case a := <-answer:
		return a.Err
	case <-ctx.Done():
		return account.ErrPhoneAway
	}
}

func (s *Service) askPhone(c *account.Reupload) error {
	ctx, cancel := context.WithTimeout(s.conn.Context(), phoneTimeout)
	defer cancel()
	f, err := s.recorded(ctx, c.MessageID, c.Sender)
	if err != nil {
		return err
	}
	var m waE2E.Message
	if err := proto.Unmarshal(f.Message, &m); err != nil {
		return account.ErrNoFile
	}
	from := attached(&m)
	switch {
	case from == nil:
		return account.ErrNoFile
	case from.GetDirectPath() != c.Path: // the phone has uploaded it since the caller looked
		return nil
	}
	path, err := s.pathFromPhone(ctx, f, from.GetMediaKey())
	if err != nil {
		return err
	}
	setPath(from, path)
	if f.Message, err = proto.Marshal(&m); err != nil {
		return err
	}
	return s.store.PutFile(ctx, f)
}

// recorded returns where the file of a message is.
func (s *Service) recorded(ctx context.Context, id, sender string) (account.FileRecord, error) {
	f, ok, err := s.store.File(ctx, id, sender)
	if ok || err != nil {
		return f, err
	}
	found, err := s.store.Messages(ctx, id, sender)
	if err != nil {
		return f, err
	}
	for i := range found {
		if f, err := RecordOf(&found[i]); sender == "" || f.Sender == sender {
			return f, err
		}
	}
	return f, account.ErrNoFile
}

// pathFromPhone asks the phone to upload a file, and returns the path that it has then.
func (s *Service) pathFromPhone(ctx context.Context, f account.FileRecord, key []byte) (string, error) {
	chat, err := types.ParseJID(f.Chat)
	if err != nil {
		return "", err
	}
	sender, err := types.ParseJID(f.Sender)
	if err != nil {
		return "", err
	}
	client, err := s.conn.CurrentClient()
	if err != nil {
		return "", fmt.Errorf("%w: %v", account.ErrPhoneAway, err)
	}
	who := addr.People(ctx, client)
	answer, forget := s.reuploads.await(f.MessageID, f.Mine, addr.Convert(who, sender, true).User, addr.Convert(who, sender, false).User)
	defer forget()
	about := &types.MessageInfo{ID: f.MessageID, MessageSource: types.MessageSource{
		Chat: chat, Sender: sender, IsFromMe: f.Mine, IsGroup: chat.Server == types.GroupServer, // else the phone isn't told the sender
	}}
	if err := s.conn.SafeCall(func() error { return client.SendMediaRetryReceipt(ctx, about, key) }); err != nil {
		return "", fmt.Errorf("%w: %v", account.ErrPhoneAway, err)
	}
	select {
	case <-ctx.Done():
		return "", account.ErrPhoneAway
	case e := <-answer:
		var said *waMmsRetry.MediaRetryNotification
		err := s.conn.SafeCall(func() (err error) { // it panics at some answers
			said, err = whatsmeow.DecryptMediaRetryNotification(e, key)
			return err
		})
		if said.GetDirectPath() != "" { // it may say that there was an error as well
			return said.GetDirectPath(), nil
		}
		return "", fmt.Errorf("%w: the phone answers %v, %v", account.ErrFileGone, said.GetResult(), err)
	}
}

// await returns a channel for the phone's answer about a message. Call it before the phone is asked, and forget once there is no more to
// wait for.
func (u *reuploads) await(id types.MessageID, mine bool, author ...string) (answer <-chan *events.MediaRetry, forget func()) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.waiting == nil {
		u.waiting = make(map[types.MessageID][]*awaitedUpload)
	}
	a := &awaitedUpload{mine, author, make(chan *events.MediaRetry, 1)}
	u.waiting[id] = append(u.waiting[id], a)
	return a.answer, func() {
		u.mu.Lock()
		defer u.mu.Unlock()
		u.waiting[id] = slices.DeleteFunc(u.waiting[id], func(other *awaitedUpload) bool { return other == a })
		if len(u.waiting[id]) == 0 {
			delete(u.waiting, id)
		}
	}
}

// answer delivers the phone's answer to the request that waits for it. If several messages share the ID, the author decides.
func (u *reuploads) answer(e *events.MediaRetry) {
	u.mu.Lock()
	defer u.mu.Unlock()
	waiting := u.waiting[e.MessageID]
	for _, a := range waiting {
		if len(waiting) > 1 && !a.matches(e) {
			continue
		}
		select {
		case a.answer <- e:
		default: // the phone has answered before
		}
	}
}

// setPath changes where a file is.
func setPath(from attachment, path string) {
	m := from.(proto.Message).ProtoReflect()
	m.Set(m.Descriptor().Fields().ByName("directPath"), protoreflect.ValueOfString(path))
}

// HandleReupload passes the phone's response to the Reupload that waits for it.
func (s *Service) HandleReupload(e *events.MediaRetry) { s.reuploads.answer(e) }
