package contacts

import (
	"context"
	"time"

	"golang.org/x/sync/singleflight"

	"session-manager/node/address"
	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/resolve"
)

// PurgeStore deletes a person's data.
type PurgeStore interface {
	// ErasePerson deletes the stored data of a person, identified by the first of these JIDs that WhatsApp knows. It
	// calls file with the protobuf of each deleted message, or part of one, that may have a file.
	ErasePerson(ctx context.Context, names address.Chat, file func(message []byte)) error
	// CaughtUp notes that at this time, the account had handled all messages that WhatsApp had queued. It completes pending erasures.
	CaughtUp(ctx context.Context, at time.Time) error
}

// Config holds the dependencies of a Service.
type Config struct {
	Purge      PurgeStore
	Recipients *resolve.Recipients
	Pictures   *PictureCache // shared by all accounts of a node

	// DropFile removes the file of a deleted message, given as protobuf, from the node's cache.
	DropFile func(message []byte)
	// ReloadSettings makes the session read and apply its settings.
	ReloadSettings func(context.Context) error
}

// Service runs one account's commands about people. It is safe for concurrent use.
type Service struct {
	conn           *conn.Conn
	purge          PurgeStore
	recipients     *resolve.Recipients
	pictures       *PictureCache
	dropFile       func(message []byte)
	reloadSettings func(context.Context) error

	deletions singleflight.Group // deletions in flight, keyed by JID
}

// New returns the Service of an account.
func New(c *conn.Conn, cfg Config) *Service {
	return &Service{
		conn: c, purge: cfg.Purge, recipients: cfg.Recipients, pictures: cfg.Pictures,
		dropFile: cfg.DropFile, reloadSettings: cfg.ReloadSettings,
	}
}
