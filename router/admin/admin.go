// Package admin answers what any node can answer from the store and from etcd, without the account's owner: lists of accounts, settings,
// API keys, webhooks, the audit, the operator's orders, and pages.
package admin

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"slices"
	"strconv"
	"sync"
	"time"

	"session-manager/node/account"
	"session-manager/node/cloudapi"
	"session-manager/node/codes"
	"session-manager/node/events/chats"
	"session-manager/node/lib/netguard"
	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/keys"
)

// Config is what a Desk is made of. What is a function returns nil while this node is starting.
type Config struct {
	Node     string
	Version  string
	Operator Operator
	Orders   Orders
	Sessions func() Sessions
	Books    func() Books
	Webhooks func() (Webhooks, Deliveries)
	Sends    func() Sends
	Chats    func() chats.Log
	Gate     netguard.Gate // where a tenant's proxies may be
	Keys     *keys.File    // of the public port; nil: none are asked for
	// Person returns the JID of a person whom a path names by a number or a JID, or account.ErrInvalidRecipient.
	Person func(text string) (jid string, err error)
	// Chat returns the JIDs that a path may mean by a number or a JID, likely ones first, or account.ErrInvalidRecipient.
	Chat func(text string) (jids []string, err error)
	// Ask has the account's owner answer.
	Ask   func(q *call.Call) call.Answer
	Files Files
	// Reupload has the account's owner ask the phone to upload a file again. The answer is 204, or 410 if there is none to be had.
	Reupload func(q *call.Call, what *account.Reupload) call.Answer
	// Upload has the account's owner upload the file of a call. The answer is an api.Uploaded.
	Upload func(q *call.Call) call.Answer
	// IsOwned reports whether an account has an owner.
	IsOwned func(c ownership.Cliente) bool
	// Apply has the account's owner read its settings, and reports whether it has.
	Apply   func(q *call.Call) bool
	Entries int           // of the audit, on their way to the store at a time
	Look    time.Duration // that a call to the store may take
	Log     *slog.Logger
}

// Desk answers.
type Desk struct {
	cfg      Config
	entries  sync.WaitGroup // of the audit, on their way to the store
	entering chan struct{}  // has one for each
}

// New returns a desk. Wait for it before the process ends.
func New(c Config) *Desk { return &Desk{cfg: c, entering: make(chan struct{}, c.Entries)} }

// Wait returns once the audit's entries are stored, or have failed.
func (d *Desk) Wait() { d.entries.Wait() }

// refuse refuses what the store did not carry out, or was not asked for.
func (d *Desk) refuse(q *call.Call, err error) call.Answer {
	if scope, ok := errors.AsType[scopeError](err); ok {
		return q.RefuseScope(scope.lacks, scope.Error())
	}
	switch {
	case errors.Is(err, errStarting):
		return q.Refuse(codes.NotReady)
	case errors.Is(err, account.ErrInvalidWebhook):
		return q.Refuse(codes.InvalidWebhook, err.Error())
	case errors.Is(err, errInvalid), errors.Is(err, errInvalidKey), errors.Is(err, keys.ErrInvalidName):
		return q.Refuse(codes.InvalidRequest, err.Error())
	case errors.Is(err, account.ErrInvalidSetting):
		return q.Refuse(codes.InvalidSetting, err.Error())
	case errors.Is(err, account.ErrUnverified):
		return q.Refuse(codes.WebhookUnverified, err.Error())
	case errors.Is(err, account.ErrNoWebhook):
		return q.Refuse(codes.WebhookNotFound)
	case errors.Is(err, errPast):
		return q.Refuse(codes.AlreadyExpired)
	case errors.Is(err, account.ErrNameTaken):
		return q.Refuse(codes.KeyExists)
	case errors.Is(err, account.ErrDeleted):
		return q.Refuse(codes.SessionBusy, "What is stored of the deleted account is still being deleted - retry")
	}
	d.cfg.Log.Warn("the store did not carry out a request", "err", err, "request_id", q.RequestID)
	return q.Refuse(codes.StoreUnavailable)
}

var (
	errStarting = errors.New("this node is starting")
	errInvalid  = errors.New("invalid parameter")
)

// invalid is an error whose text is for the caller.
type invalid string

func (i invalid) Error() string        { return string(i) }
func (i invalid) Is(target error) bool { return target == errInvalid }

// page reads limit and cursor of a list. isNumbered: the cursor is a number.
func page(q *call.Call, isNumbered bool) (limit int, cursor int64, err error) {
	limit = 50
	if slices.ContainsFunc(q.Args, func(a call.Arg) bool { return a.Name == "limit" }) {
		limit, err = strconv.Atoi(q.Arg("limit"))
	}
	if err != nil || limit < 1 || limit > 500 {
		return 0, 0, invalid("limit must be 1 to 500")
	}
	if !isNumbered {
		return limit, 0, nil
	}
	cursor, err = strconv.ParseInt(cmp.Or(q.Arg("cursor"), "0"), 10, 64)
	if err != nil || cursor < 0 {
		return 0, 0, invalid("cursor must be the next_cursor of an answer")
	}
	return limit, cursor, nil
}

// orNull returns nil for "".
func orNull(text string) *string {
	if text == "" {
		return nil
	}
	return &text
}

func moment(t time.Time) string { return t.UTC().Format("2006-01-02T15:04:05.000Z") }

// Files are those of messages. Errors are account.ErrNoFile, ErrFileTooLarge, ErrFetchFailed, ErrMediaBusy, ErrFileGone, a
// *account.GoneError and those of the store.
type Files interface {
	File(ctx context.Context, c ownership.Cliente, of account.FileOf) (*account.Received, error)
	Thumbnail(ctx context.Context, c ownership.Cliente, of account.FileOf) (*account.Received, error)
	// FileOf returns the message whose file a media ID means.
	FileOf(ctx context.Context, id cloudapi.MediaID) (account.FileOf, error)
	// Describe returns a file without its content, as its message describes it.
	Describe(ctx context.Context, c ownership.Cliente, of account.FileOf) (*account.Received, error)
	// Drop deletes what this node has cached of a file and, where it is an upload, its keys.
	Drop(ctx context.Context, id cloudapi.MediaID) error
}

// Books hold the API keys of the whole cluster, what is set for accounts, and who has ordered what.
type Books interface {
	SettingsBook
	Contacts
	LIDBook
	Keys(ctx context.Context) ([]account.Key, error)
	PutKey(ctx context.Context, k account.Key) error // account.ErrNameTaken
	DeleteKey(ctx context.Context, name string) (bool, error)
	PutAct(ctx context.Context, act account.Act) error
	Acts(ctx context.Context, before string, limit int) ([]account.Act, error)
}
