package eventlog

import (
	"cmp"
	"context"
	"errors"

	"session-manager/node/account"
	"session-manager/node/cloudapi"
	"session-manager/node/message"
	"session-manager/node/store/fence"
)

// A media ID identifies a received file by the sequence number of its event, and an upload by an ID that takes the
// place of a message ID.

// ResolveMediaID returns the message whose file a media ID refers to. It returns account.ErrNoFile if the event isn't
// in the log.
func (s *Store) ResolveMediaID(ctx context.Context, m cloudapi.MediaID) (ref account.FileRef, err error) {
	if m.IsUpload {
		return account.FileRef{MessageID: m.String(), Upload: true}, nil
	}
	list, err := s.EventsAt(ctx, m.Cliente, []int64{m.Number})
	if err != nil || len(list) == 0 {
		return ref, cmp.Or(err, account.ErrNoFile)
	}

	p := message.Parse(list[0])
	if p.ID == "" || p.Media == nil {
		return ref, account.ErrNoFile
	}
	return account.FileRef{MessageID: p.ID, Sender: p.From, Chat: p.Chat}, nil
}

// ResolveMediaID is like Store.ResolveMediaID, for the owner.
func (fs *Files) ResolveMediaID(ctx context.Context, m cloudapi.MediaID) (account.FileRef, error) {
	var ref account.FileRef
	found, err := fence.Read(ctx, fs.guard, func(ctx context.Context) (bool, error) {
		var err error
		if ref, err = fs.store.ResolveMediaID(ctx, m); errors.Is(err, account.ErrNoFile) {
			return false, nil
		}
		return true, err
	})
	if err == nil && !found {
		err = account.ErrNoFile
	}
	return ref, err
}

// DeleteUpload deletes the keys of an upload. The owner isn't notified, because nothing else refers to them.
func (s *Store) DeleteUpload(ctx context.Context, m cloudapi.MediaID) error {
	_, err := s.db.Exec(ctx, "DELETE FROM files WHERE cliente = $1 AND id = $2 AND mine", int64(m.Cliente), m.String())
	return s.db.WrapError(err)
}
