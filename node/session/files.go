package session

import (
	"context"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/session/internal/media"
)

// Fetch returns the file of an account's message, which is given as protobuf. It needs no session. Its errors are ErrNoFile, a
// *GoneError, ErrFileGone, ErrFileTooLarge, ErrFetchFailed and ErrMediaBusy.
func (e *Engine) Fetch(ctx context.Context, c ownership.Cliente, set account.Settings, message []byte) (*account.Received, error) {
	return e.media.Fetch(ctx, c, set, message)
}

// Drop removes the file of a message, which is given as protobuf, from the cache.
func (e *Engine) Drop(message []byte) { e.media.Drop(message) }

// Describe returns the file of a message, which is given as protobuf, without its content, or ErrNoFile.
func Describe(message []byte) (*account.Received, error) { return media.Describe(message) }

// Thumbnail returns the thumbnail of the file of a message, which is given as protobuf, or ErrNoFile.
func Thumbnail(message []byte) (*account.Received, error) { return media.Thumbnail(message) }

// RecordOf returns the file record of an event that was stored without one, or ErrNoFile.
func RecordOf(e *account.Event) (account.FileRecord, error) { return media.RecordOf(e) }
