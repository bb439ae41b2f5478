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

// WhatsApp deletes files after a few weeks. The account's phone keeps them, and uploads one again on request.

// phoneTimeout is how long the phone has to upload a file.
const phoneTimeout = 30 * time.Second

// reuploads tracks the pending requests to the phone.
type reuploads struct {
	requests singleflight.Group // keyed by sender and message ID

	mu      sync.Mutex // guards pending
	pending map[types.MessageID][]*pendingReupload
}

// pendingReupload is a request that the phone hasn't responded to yet.
type pendingReupload struct {
	mine     bool
	author   []string // the user parts of the author's phone number and LID
	response chan *events.MediaRetry
}

// matches reports whether a response concerns this author's message.
func (p *pendingReupload) matches(e *events.MediaRetry) bool {
	return p.mine == e.FromMe && (p.mine || slices.Contains(p.author, cmp.Or(e.SenderID.User, e.ChatID.User)))
}

// Reupload asks the phone to upload a file again, and stores the new path. Concurrent calls share one request. It fails
// with ErrPhoneOffline, ErrFileGone, ErrNoFile or a store error.
func (s *Service) Reupload(ctx context.Context, c *account.Reupload) error {
	done := s.reuploads.requests.DoChan(c.Sender+" "+c.MessageID, func() (any, error) { return nil, s.reupload(c) })
	select {
	case result := <-done:
		return result.Err
	case <-ctx.Done():
		return account.ErrPhoneOffline
	}
}

func (s *Service) reupload(c *account.Reupload) error {
	ctx, cancel := context.WithTimeout(s.conn.Context(), phoneTimeout)
	defer cancel()
	f, err := s.findRecord(ctx, c.MessageID, c.Sender)
	if err != nil {
		return err
	}
	var m waE2E.Message
	if err := proto.Unmarshal(f.Message, &m); err != nil {
		return account.ErrNoFile
	}
	att := attachmentOf(&m)
	switch {
	case att == nil:
		return account.ErrNoFile
	case att.GetDirectPath() != c.Path: // the phone has uploaded it since the caller looked
		return nil
	}
	path, err := s.pathFromPhone(ctx, f, att.GetMediaKey())
	if err != nil {
		return err
	}
	setPath(att, path)
	if f.Message, err = proto.Marshal(&m); err != nil {
		return err
	}
	return s.store.PutFile(ctx, f)
}

// findRecord returns the file record of a message, falling back to its event.
func (s *Service) findRecord(ctx context.Context, id, sender string) (account.FileRecord, error) {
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

// pathFromPhone asks the phone to upload a file, and returns its new path.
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
		return "", fmt.Errorf("%w: %v", account.ErrPhoneOffline, err)
	}
	people := addr.People(ctx, client)
	response, unregister := s.reuploads.register(f.MessageID, f.Mine,
		addr.Convert(people, sender, true).User, addr.Convert(people, sender, false).User)
	defer unregister()
	info := &types.MessageInfo{ID: f.MessageID, MessageSource: types.MessageSource{
		// Without IsGroup, the receipt omits the sender.
		Chat: chat, Sender: sender, IsFromMe: f.Mine, IsGroup: chat.Server == types.GroupServer,
	}}
	if err := s.conn.SafeCall(func() error { return client.SendMediaRetryReceipt(ctx, info, key) }); err != nil {
		return "", fmt.Errorf("%w: %v", account.ErrPhoneOffline, err)
	}
	select {
	case <-ctx.Done():
		return "", account.ErrPhoneOffline
	case e := <-response:
		var notification *waMmsRetry.MediaRetryNotification
		err := s.conn.SafeCall(func() (err error) { // whatsmeow panics on some responses
			notification, err = whatsmeow.DecryptMediaRetryNotification(e, key)
			return err
		})
		if notification.GetDirectPath() != "" { // a path may come together with an error
			return notification.GetDirectPath(), nil
		}
		return "", fmt.Errorf("%w: the phone responded with %v, %v", account.ErrFileGone, notification.GetResult(), err)
	}
}

// register returns a channel for the phone's response about a message. Call it before sending the request, and call
// unregister afterwards.
func (r *reuploads) register(id types.MessageID, mine bool, author ...string) (response <-chan *events.MediaRetry, unregister func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.pending == nil {
		r.pending = make(map[types.MessageID][]*pendingReupload)
	}
	p := &pendingReupload{mine, author, make(chan *events.MediaRetry, 1)}
	r.pending[id] = append(r.pending[id], p)
	return p.response, func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.pending[id] = slices.DeleteFunc(r.pending[id], func(other *pendingReupload) bool { return other == p })
		if len(r.pending[id]) == 0 {
			delete(r.pending, id)
		}
	}
}

// deliver passes the phone's response to the request that waits for it. If several messages share the ID, the author
// decides.
func (r *reuploads) deliver(e *events.MediaRetry) {
	r.mu.Lock()
	defer r.mu.Unlock()
	pending := r.pending[e.MessageID]
	for _, p := range pending {
		if len(pending) > 1 && !p.matches(e) {
			continue
		}
		select {
		case p.response <- e:
		default: // the phone has already responded
		}
	}
}

// setPath sets the direct path of an attachment.
func setPath(att attachment, path string) {
	m := att.(proto.Message).ProtoReflect()
	m.Set(m.Descriptor().Fields().ByName("directPath"), protoreflect.ValueOfString(path))
}

// HandleReupload passes the phone's response to the Reupload that waits for it.
func (s *Service) HandleReupload(e *events.MediaRetry) { s.reuploads.deliver(e) }
