package eventlog

import (
	"context"
	"encoding/json"
	"errors"

	"session-manager/node/account"
	"session-manager/node/cloudapi"
	"session-manager/node/store/fence"
)

// Callers know a received file by the sequence of the event that it came with, and an upload by an ID that stands for a message's.

// FileOf returns the message whose file a media ID means. It fails with account.ErrNoFile if the log doesn't have its event, or no longer.
func (s *Store) FileOf(ctx context.Context, m cloudapi.MediaID) (of account.FileOf, err error) {
	if m.IsUpload {
		return account.FileOf{MessageID: m.String(), Upload: true}, nil
	}
	list, err := s.Pick(ctx, m.Cliente, []int64{m.Number})
	if err != nil {
		return of, err
	}
	var p struct {
		ID    string          `json:"id"`
		Chat  string          `json:"chat"`
		From  string          `json:"from"`
		Media json.RawMessage `json:"media"`
	}
	if len(list) == 0 || json.Unmarshal(list[0].Payload, &p) != nil || p.ID == "" || len(p.Media) == 0 || string(p.Media) == "null" {
		return of, account.ErrNoFile
	}
	return account.FileOf{MessageID: p.ID, Sender: p.From, Chat: p.Chat}, nil
}

// FileOf is Store.FileOf for the owner.
func (fs *Files) FileOf(ctx context.Context, m cloudapi.MediaID) (account.FileOf, error) {
	var of account.FileOf
	found, err := fence.Read(ctx, fs.guard, func(ctx context.Context) (bool, error) {
		var err error
		if of, err = fs.store.FileOf(ctx, m); errors.Is(err, account.ErrNoFile) {
			return false, nil
		}
		return true, err
	})
	if err == nil && !found {
		err = account.ErrNoFile
	}
	return of, err
}

// DropUpload deletes the keys of an upload. Its owner needs not know: nothing else refers to them.
func (s *Store) DropUpload(ctx context.Context, m cloudapi.MediaID) error {
	_, err := s.db.Exec(ctx, "DELETE FROM files WHERE cliente = $1 AND id = $2 AND mine", int64(m.Cliente), m.String())
	return s.db.WrapError(err)
}
