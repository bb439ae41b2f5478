package batches

import (
	"context"
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/events/chats"
	"session-manager/node/ownership"
)

// Outbox holds the items of all accounts. Package node/store/outbox documents the methods.
type Outbox interface {
	Items(ctx context.Context, c ownership.Cliente, f account.OutboxFilter, after string, limit int) ([]account.OutboxItem, error)
	Contents(ctx context.Context, c ownership.Cliente, ids []string) ([]account.Content, error)
	Batches(ctx context.Context, c ownership.Cliente, before string, limit int) ([]account.BatchRef, error)
	IsPaused(ctx context.Context, c ownership.Cliente, tag string) (bool, error)
	Backlog(ctx context.Context, c ownership.Cliente, at time.Time) (account.OutboxBacklog, error)
	CountScheduled(ctx context.Context, c ownership.Cliente, from, to time.Time, held bool, limit int) (int, error)
}

// Log holds the events of all accounts, and their index.
type Log interface {
	chats.Log
	// SentMessages returns the places and chats of the messages that an account has sent with these IDs, by ID.
	SentMessages(ctx context.Context, c ownership.Cliente, ids []string) (map[string]account.IndexedMessage, error)
	// FirstAlbumItems returns the message ID of the first item of each album among the messages with these IDs, by the album's ID.
	FirstAlbumItems(ctx context.Context, c ownership.Cliente, ids []string) (map[string]string, error)
	// CallbackData returns the callback data of the messages that an account has sent with these IDs, in the same order.
	CallbackData(ctx context.Context, c ownership.Cliente, ids []string) ([]string, error)
	// IncomingAfter returns the Sequence and Payload of up to limit incoming messages of a chat that follow a position, oldest first.
	IncomingAfter(ctx context.Context, c ownership.Cliente, chat string, position int64, limit int) ([]account.Event, error)
	// FirstEventTime returns when the oldest event was stored, or the zero time if there is none.
	FirstEventTime(ctx context.Context, c ownership.Cliente) (time.Time, error)
}

// OptOuts holds the opt-out lists of all accounts.
type OptOuts interface {
	// Entries returns the entry of each person, given their addresses. It is zero for a person who isn't listed.
	Entries(ctx context.Context, c ownership.Cliente, addresses []address.Chat) ([]account.OptOut, error)
}

// Settings holds the settings of all accounts.
type Settings interface {
	Settings(ctx context.Context, c ownership.Cliente) (account.Settings, error)
}

// Reader reads items with their results. It is safe for concurrent use.
type Reader struct {
	Outbox   Outbox
	Log      Log
	OptOuts  OptOuts
	Settings Settings
	LastGap  func(ctx context.Context, c ownership.Cliente) (account.Gap, error)
	// HaveTokens returns the set of those JIDs from which an account has a privacy token.
	HaveTokens func(ctx context.Context, c ownership.Cliente, jids []string) (map[string]bool, error)
	// ParseChat returns the JIDs that a phone number or JID may mean, the likeliest first.
	ParseChat func(text string) (address.Chat, error)
}

// pageSize is the number of items whose results are read together.
const pageSize = 500

// maxScanned limits the items that are read for one page of a list. The page is then short, and the next one continues the scan.
const maxScanned = 20_000
