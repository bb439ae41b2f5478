package session

import (
	"context"

	"session-manager/node/account"
	"session-manager/node/media/cache"
	"session-manager/node/ownership"
	"session-manager/node/session/internal/media"
)

// Fetch downloads the file of a protobuf-encoded message. It needs no session. Its errors are ErrNoFile, a *GoneError,
// ErrFileGone, ErrFileTooLarge, ErrFetchFailed and ErrMediaBusy.
func (e *Engine) Fetch(ctx context.Context, c ownership.Cliente, settings account.Settings, message []byte) (*account.ReceivedFile, error) {
	return e.media.Fetch(ctx, c, settings, message)
}

// Transcript is like Fetch, but returns the words of a voice note as a text file. It also has the errors of transcription.
func (e *Engine) Transcript(ctx context.Context, c ownership.Cliente, set account.Settings, message []byte) (*account.ReceivedFile, error) {
	return e.media.Transcript(ctx, c, set, message)
}

// Drop removes the file of a protobuf-encoded message from the cache.
func (e *Engine) Drop(c ownership.Cliente, message []byte) { e.media.Drop(c, message) }

// DropFilesOf removes all files of the accounts from the cache.
func (e *Engine) DropFilesOf(accounts []ownership.Cliente) { e.media.DropFilesOf(accounts) }

// HasCachedFiles reports whether any file is cached or being downloaded.
func (e *Engine) HasCachedFiles() bool { return e.media.HasCachedFiles() }

// FileCache returns the cache of downloaded files.
func (e *Engine) FileCache() *cache.Cache { return e.media.Cache() }

// Describe returns the metadata of the file in a protobuf-encoded message, or ErrNoFile.
func Describe(message []byte) (*account.ReceivedFile, error) { return media.Describe(message) }

// Thumbnail returns the thumbnail of the file in a protobuf-encoded message, or ErrNoFile.
func Thumbnail(message []byte) (*account.ReceivedFile, error) { return media.Thumbnail(message) }

// RecordOf builds the file record for an event that was stored without one. It returns ErrNoFile if the event has no
// file.
func RecordOf(e *account.Event) (account.FileRecord, error) { return media.RecordOf(e) }
