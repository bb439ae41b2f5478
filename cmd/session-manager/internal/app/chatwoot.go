package app

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/events/chats"
	"session-manager/node/ownership"
)

// subjectTimeout limits asking WhatsApp for a group's subject, because a message waits meanwhile.
const subjectTimeout = 3 * time.Second

// bridgedAccounts implements chatwoot.Accounts.
type bridgedAccounts struct {
	chats.Reader
	app *app
}

func (b bridgedAccounts) File(ctx context.Context, c ownership.Cliente, of account.FileRef) (*account.ReceivedFile, error) {
	return b.app.file(ctx, c, of)
}

func (b bridgedAccounts) Name(ctx context.Context, c ownership.Cliente, chat string) (string, error) {
	list, _, err := b.Chats(ctx, c, chats.Filter{Names: []string{chat}}, "", 1)
	switch {
	case len(list) > 0 && list[0].Name != nil:
		return *list[0].Name, err
	case err != nil, !address.IsGroup(chat):
		return "", err
	}

	ctx, cancel := context.WithTimeout(ctx, subjectTimeout)
	defer cancel()
	read := account.ReadGroup{ID: chat}
	if b.Do(ctx, c, &read) != nil { // the bridge asks again at the group's next message
		return "", nil
	}
	return read.Group.Subject, nil
}

func (b bridgedAccounts) MessagesBefore(
	ctx context.Context, c ownership.Cliente, chat address.Chat, e *account.Event, limit int,
) ([]json.RawMessage, error) {
	place := account.Place{Position: e.StoredAt.UnixMicro(), Sequence: e.Sequence}
	list, _, err := b.Messages(ctx, c, chat, chats.FormatCursor(place), limit)
	return list, err
}

func (b bridgedAccounts) WaitOf(ctx context.Context, c ownership.Cliente, id string) (account.WaitReason, error) {
	item, err := b.app.store.Outbox.Item(ctx, c, id)
	switch {
	case errors.Is(err, account.ErrNoOutboxItem):
		return "", nil
	case err != nil:
		return "", err
	}

	var snapshot account.Snapshot
	if s, _, isRunning := b.app.directory.Running(c); isRunning {
		snapshot = s.Snapshot()
	}
	conditions, err := b.app.batches.Conditions(ctx, c, snapshot)
	return conditions.WaitOf(&item), err
}

func (b bridgedAccounts) Do(ctx context.Context, c ownership.Cliente, command account.Command) error {
	s, _, isRunning := b.app.directory.Running(c)
	if !isRunning {
		return account.ErrNotReady
	}
	return s.Do(ctx, command)
}
