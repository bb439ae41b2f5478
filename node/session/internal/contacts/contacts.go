package contacts

import (
	"context"
	"time"

	"golang.org/x/sync/singleflight"

	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/resolve"
)

// AddressBookStore reads the contacts that the account's phone has shared.
type AddressBookStore interface {
	// HasAddressBook reports whether there are contacts with a name from the phone's address book.
	HasAddressBook(ctx context.Context) (bool, error)
}

// PurgeStore deletes a person's data.
type PurgeStore interface {
	// ErasePerson deletes the stored data of a person, identified by the first of these JIDs that WhatsApp knows. It
	// calls file with the protobuf of each deleted message, or part of one, that may have a file.
	ErasePerson(ctx context.Context, names []string, file func(message []byte)) error
}

// Config holds the dependencies of a Service.
type Config struct {
	AddressBook AddressBookStore
	Purge       PurgeStore
	Recipients  *resolve.Recipients
	Pictures    *PictureCache // shared by all accounts of a node
	SyncDelay   time.Duration // overrides the constant SyncDelay in tests

	// DropFile removes the file of a deleted message, given as protobuf, from the node's cache.
	DropFile func(message []byte)
	// ReloadSettings makes the session read and apply its settings.
	ReloadSettings func(context.Context) error
}

// Service runs one account's commands about people. It is safe for concurrent use.
type Service struct {
	conn           *conn.Conn
	addressBook    AddressBookStore
	purge          PurgeStore
	recipients     *resolve.Recipients
	pictures       *PictureCache
	syncDelay      time.Duration
	dropFile       func(message []byte)
	reloadSettings func(context.Context) error

	deletions singleflight.Group // deletions in flight, keyed by JID
}

// New returns the Service of an account.
func New(c *conn.Conn, cfg Config) *Service {
	return &Service{
		conn: c, addressBook: cfg.AddressBook, purge: cfg.Purge, recipients: cfg.Recipients, pictures: cfg.Pictures,
		syncDelay: cfg.SyncDelay, dropFile: cfg.DropFile, reloadSettings: cfg.ReloadSettings,
	}
}
