package app

import (
	"context"
	"errors"

	"session-manager/node/account"
	"session-manager/node/cloudapi"
	"session-manager/node/ownership"
	"session-manager/node/session"
)

// File returns a message's media file. Any node can download it from WhatsApp, through the account's proxy. Errors come
// from session.Fetch or the store.
func (b *backend) File(ctx context.Context, c ownership.Cliente, of account.FileRef) (*account.ReceivedFile, error) {
	a := b.app.Load()
	if a == nil {
		return nil, errStarting
	}
	return a.file(ctx, c, of)
}

// file implements backend.File.
func (a *app) file(ctx context.Context, c ownership.Cliente, of account.FileRef) (*account.ReceivedFile, error) {
	f, err := a.fileRecord(ctx, c, of)
	if err != nil {
		return nil, err
	}
	settings, err := a.store.Settings.Settings(ctx, c)
	if err != nil {
		return nil, err
	}

	fetch := a.engine.Fetch
	if of.Transcript {
		fetch = a.engine.Transcript
	}
	file, err := fetch(ctx, c, settings, f.Message)
	if gone, ok := errors.AsType[*account.GoneError](err); ok {
		return nil, &account.GoneError{Command: account.Reupload{MessageID: f.MessageID, Sender: f.Sender, Path: gone.Command.Path}}
	}
	return file, err
}

// Thumbnail returns the preview image of a message's media file, or account.ErrNoFile.
func (b *backend) Thumbnail(ctx context.Context, c ownership.Cliente, of account.FileRef) (*account.ReceivedFile, error) {
	_, f, err := b.fileRecord(ctx, c, of)
	if err != nil {
		return nil, err
	}
	return session.Thumbnail(f.Message)
}

// Describe returns the metadata of a message's media file.
func (b *backend) Describe(ctx context.Context, c ownership.Cliente, of account.FileRef) (*account.ReceivedFile, error) {
	_, f, err := b.fileRecord(ctx, c, of)
	if err != nil {
		return nil, err
	}
	return session.Describe(f.Message)
}

// FileOf returns the message that a media ID refers to, or account.ErrNoFile.
func (b *backend) FileOf(ctx context.Context, id cloudapi.MediaID) (account.FileRef, error) {
	a := b.app.Load()
	if a == nil {
		return account.FileRef{}, errStarting
	}
	return a.store.Events.ResolveMediaID(ctx, id)
}

// Drop removes a file from this node's cache. For an upload, it also deletes the keys.
func (b *backend) Drop(ctx context.Context, id cloudapi.MediaID) error {
	of, err := b.FileOf(ctx, id)
	if err != nil {
		return err
	}
	a, f, err := b.fileRecord(ctx, id.Cliente, of)
	if err != nil {
		return err
	}
	a.engine.Drop(id.Cliente, f.Message)
	if id.IsUpload {
		return a.store.Events.DeleteUpload(ctx, id)
	}
	return nil
}

// fileRecord is like app.fileRecord, and also returns the app.
func (b *backend) fileRecord(ctx context.Context, c ownership.Cliente, of account.FileRef) (*app, account.FileRecord, error) {
	a := b.app.Load()
	if a == nil {
		return nil, account.FileRecord{}, errStarting
	}
	f, err := a.fileRecord(ctx, c, of)
	return a, f, err
}

// fileRecord returns the record that locates a message's media file. Messages that predate file records are looked up
// in the event log.
func (a *app) fileRecord(ctx context.Context, c ownership.Cliente, of account.FileRef) (account.FileRecord, error) {
	f, ok, err := a.store.Events.File(ctx, c, of.MessageID, of.Sender, of.Chat)
	switch {
	case err == nil && of.Upload && !f.Mine:
		return account.FileRecord{}, account.ErrNoFile
	case ok || err != nil:
		return f, err
	}

	e, ok, err := a.store.Events.Message(ctx, c, of.MessageID, of.Sender)
	if err != nil {
		return f, err
	}
	if !ok {
		return f, account.ErrNoFile
	}
	f, err = session.RecordOf(&e)
	if err == nil && of.Chat != "" && of.Chat != f.Chat {
		err = account.ErrNoFile
	}
	return f, err
}
