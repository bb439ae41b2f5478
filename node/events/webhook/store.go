package webhook

import (
	"context"
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/ownership"
)

// Store stores the webhooks.
type Store interface {
	// Webhooks returns all webhooks of the given accounts and those with the given IDs, including disabled and paused ones. Account 0
	// has the webhooks for all accounts.
	Webhooks(ctx context.Context, accounts []ownership.Cliente, ids []string) ([]account.Webhook, error)
	// ListWebhooks returns up to limit webhooks of one account, ordered by ID, after skipping offset of them.
	ListWebhooks(ctx context.Context, c ownership.Cliente, offset int64, limit int) ([]account.Webhook, error)
	// Webhook returns one webhook, or account.ErrNoWebhook.
	Webhook(ctx context.Context, id string) (account.Webhook, error)
	// PutWebhook stores a new webhook. Delivery starts after the current end of each account's log, or at the position
	// given by from; the cursors are created in the same transaction. An account without a cursor hasn't delivered
	// anything to the webhook yet. If the account has account.MaxWebhooks already, the error is account.ErrTooManyWebhooks.
	PutWebhook(ctx context.Context, w account.Webhook, from account.StartPoint) error
	// ChangeWebhook applies change to the stored webhook under a lock and returns the result. If change fails, nothing is stored
	// and its error is returned. A missing webhook is account.ErrNoWebhook.
	ChangeWebhook(ctx context.Context, id string, change func(*account.Webhook) error) (account.Webhook, error)
	// DeleteWebhook deletes a webhook with its cursors, or returns account.ErrNoWebhook. Its dead letters are deleted later.
	DeleteWebhook(ctx context.Context, id string) error
	// ReportWebhook stores since when a webhook has been failing and its last response, or zero values once it accepts
	// events again. A webhook that was already failing keeps its start time.
	ReportWebhook(ctx context.Context, id string, since time.Time, response string) error
	// HoldAccount records a 410 for an account's event. inARow is the number of holds that have begun since the last ReleaseAccount, or 0
	// if this isn't one of them. isAll means that every account is held.
	HoldAccount(ctx context.Context, id string, c ownership.Cliente) (inARow int, isAll bool, err error)
	// ReleaseAccount ends an account's hold, if it has one, and restarts the count of holds in a row.
	ReleaseAccount(ctx context.Context, id string, c ownership.Cliente) error
	// CountGone returns, for each account, how many of its webhooks are disabled because their endpoint is gone.
	CountGone(ctx context.Context) (map[ownership.Cliente]int, error)
	// CountWebhooks sets Waiting and Dead of webhooks.
	CountWebhooks(ctx context.Context, webhooks []account.Webhook) error
}

// DeadLetterStore gives API callers access to the stored dead letters.
type DeadLetterStore interface {
	// DeadLetters returns up to limit dead letters of a webhook, latest first. cliente 0 means all accounts. before is
	// the Number of the last one on the previous page, or 0 to start with the latest.
	DeadLetters(ctx context.Context, webhook string, cliente, before int64, limit int) ([]account.Delivery, error)
	// LastDeadLetter returns the highest Number of a webhook's dead letters, or 0 if it has none.
	LastDeadLetter(ctx context.Context, webhook string) (int64, error)
	// Redrive queues the dead letters among a webhook's first deliveries with a Number in (after, upTo] again. cliente 0 means all
	// accounts. It returns their count, and the Number at which to continue, which is 0 if there are no more.
	Redrive(ctx context.Context, webhook string, cliente, after, upTo int64) (n int, last int64, err error)
}

// DeliveryStore stores the delivery state that owners report. Each write covers many accounts. An entry
// takes effect only if the account's fence holds the token of its Hold (Hold.PinToken), even if the Hold has already
// ended: the last write of an ownership comes after the session has ended and before the ownership key is deleted.
type DeliveryStore interface {
	// Cursors returns the delivery positions of all webhooks for the given accounts. Events stored by an earlier release count as
	// delivered.
	Cursors(ctx context.Context, accounts []ownership.Cliente) (map[ownership.Cliente][]account.Cursor, error)
	// Save advances or creates cursors, stores deliveries and deletes those that are done, all in one commit. It never moves a cursor back,
	// replaces a delivery with the same webhook and first event, and ignores deleted webhooks.
	Save(ctx context.Context, cursors map[*ownership.Hold][]account.Cursor, deliveries map[*ownership.Hold][]account.Delivery) error
	// WithPending returns the webhooks that have pending deliveries of each account.
	WithPending(ctx context.Context, accounts []ownership.Cliente) (map[ownership.Cliente][]string, error)
	// Pending returns up to limit of these deliveries for one webhook and account, in order, after a sequence.
	Pending(ctx context.Context, c ownership.Cliente, webhook string, after int64, limit int) ([]account.Delivery, error)
}

// BotPauses reads where the bots of an account are paused.
type BotPauses interface {
	// PauseEnds returns the end of the latest pause in each chat, or the zero time. A chat is given by its JIDs.
	PauseEnds(ctx context.Context, c ownership.Cliente, chats []address.Chat) ([]time.Time, error)
}

// Messages reads messages as they are now, after edits and deletions.
type Messages interface {
	// DisplayTexts returns the display_text of each message event.
	DisplayTexts(ctx context.Context, c ownership.Cliente, events []account.Event) ([]string, error)
	// Unanswered returns those of a chat's incoming events after which no person has written in it for the account.
	Unanswered(ctx context.Context, c ownership.Cliente, chat address.Chat, events []account.Event) ([]account.Event, error)
}
