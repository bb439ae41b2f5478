package batches

import (
	"context"
	"slices"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

// Item is an outbox item with what became of it.
type Item struct {
	account.OutboxItem
	Content    account.Content     // zero if the item was canceled; a sent item has only CallbackData, while its event is stored
	Recipient  account.NamedPerson // zero for a group
	SentAt     time.Time           // zero until WhatsApp has accepted the message
	Ack        account.Ack         // AckPending also if the item has no MessageID
	AnsweredAt time.Time           // when the recipient first wrote within account.AnswerWindow, other than with an opt-out keyword
	OptedOutAt time.Time           // when the recipient opted out within account.AnswerWindow
	Answer     string              // the recipient's first messages from AnsweredAt on, one per line
	ReplacedBy string              // the ID of the item that took the place of this canceled one

	answers []int64    // the sequence numbers of the messages in Answer
	event   *sentEvent // nil if the message's event isn't stored
	// mayFollowUp means that the item was sent to a person who is known not to have written since, and isn't on the opt-out list.
	// account.AnswerWindow doesn't apply, because a person who answers late needs no reminder either.
	mayFollowUp bool
}

// Result is something that can happen to an item, beyond its state. The values are shown in the API.
type Result string

// The results of a message. It can have several.
const (
	Delivered Result = "delivered"
	Read      Result = "read"
	Answered  Result = "answered"
	OptedOut  Result = "opted_out"

	Undelivered Result = "undelivered"
	Unread      Result = "unread"
	Unanswered  Result = "unanswered"

	Replaced Result = "replaced"
	Current  Result = "current" // any item that wasn't replaced
)

// Results lists the results that a Summary counts.
var Results = []Result{Delivered, Read, Answered, OptedOut, Replaced}

// Uncounted lists the results that only select items. The first three find the people to write to again.
var Uncounted = []Result{Undelivered, Unread, Unanswered, Current}

// Has reports whether the item has a result.
func (i *Item) Has(r Result) bool {
	switch r {
	case Delivered:
		return i.Ack >= account.AckDevice
	case Read:
		return i.Ack >= account.AckRead
	case Answered:
		return !i.AnsweredAt.IsZero()
	case Replaced:
		return i.ReplacedBy != ""
	case Current:
		return i.ReplacedBy == ""
	case Undelivered:
		return i.mayFollowUp && !i.Has(Delivered)
	case Unread:
		return i.mayFollowUp && !i.Has(Read)
	case Unanswered:
		return i.mayFollowUp
	}
	return !i.OptedOutAt.IsZero()
}

// ErrorCode returns the code with which the item has failed or expired, or "".
func (i *Item) ErrorCode() string {
	if i.State != account.OutboxFailed && i.State != account.OutboxExpired {
		return ""
	}
	return i.Error.Code
}

// Filter selects items. Empty fields match all items.
type Filter struct {
	account.OutboxFilter
	Result    Result
	ErrorCode string
}

func (f *Filter) matches(i *Item) bool {
	return (f.Result == "" || i.Has(f.Result)) && (f.ErrorCode == "" || f.ErrorCode == i.ErrorCode())
}

// Items returns up to limit items that match a filter and were accepted after the one with the ID after, in order. next is the cursor of
// the next page, or "" if this one is the last. Any other page is short only if its messages are very large, or if few items match.
func (r *Reader) Items(ctx context.Context, c ownership.Cliente, f Filter, after string, limit int) (items []Item, next string, err error) {
	if f.ErrorCode != "" && f.States == nil {
		f.States = []account.OutboxState{account.OutboxFailed, account.OutboxExpired}
	}

	size := limit + 1 // the extra item shows whether there is another page
	for scanned := 0; len(items) <= limit; size = pageSize {
		page, err := r.page(ctx, c, f.OutboxFilter, after, size)
		if err != nil {
			return nil, "", err
		}
		for i := range page {
			if f.matches(&page[i]) {
				items = append(items, page[i])
			}
		}

		if len(page) < size {
			break
		}
		after = page[size-1].ID
		if scanned += size; scanned >= maxScanned {
			next = after
			break
		}
	}

	n, err := r.addDetails(ctx, c, items[:min(limit, len(items))])
	if err != nil {
		return nil, "", err
	}
	if n < len(items) {
		next = items[n-1].ID
	}
	return items[:n], next, nil
}

// Describe returns an item with its content and results.
func (r *Reader) Describe(ctx context.Context, c ownership.Cliente, stored account.OutboxItem) (Item, error) {
	items := []Item{{OutboxItem: stored}}
	err := r.addResults(ctx, c, items)
	if err == nil {
		_, err = r.addDetails(ctx, c, items)
	}
	return items[0], err
}

// page returns up to limit items with their results.
func (r *Reader) page(ctx context.Context, c ownership.Cliente, f account.OutboxFilter, after string, limit int) ([]Item, error) {
	stored, err := r.Outbox.Items(ctx, c, f, after, limit)
	if err != nil {
		return nil, err
	}

	items := make([]Item, len(stored))
	for i := range stored {
		items[i].OutboxItem = stored[i]
	}
	return items, r.addResults(ctx, c, items)
}

// addDetails adds what a summary doesn't need to the first n items. See addContents for n.
func (r *Reader) addDetails(ctx context.Context, c ownership.Cliente, items []Item) (n int, err error) {
	if n, err = r.addContents(ctx, c, items); err != nil || n == 0 {
		return 0, err
	}
	if err := r.addCallbackData(ctx, c, items[:n]); err != nil {
		return 0, err
	}
	if err := r.addAnswerTexts(ctx, c, items[:n]); err != nil {
		return 0, err
	}
	return n, r.addRecipients(ctx, c, items[:n])
}

// addCallbackData copies the callback data of sent items from their events, because the outbox no longer has their messages.
func (r *Reader) addCallbackData(ctx context.Context, c ownership.Cliente, items []Item) error {
	var ids []string
	var annotated []*Item
	for i := range items {
		if event := items[i].event; event != nil && account.IsMarked(event.messageID) {
			ids = append(ids, event.messageID)
			annotated = append(annotated, &items[i])
		}
	}
	if len(ids) == 0 {
		return nil
	}

	data, err := r.Log.CallbackData(ctx, c, ids)
	for i := range data {
		annotated[i].Content.CallbackData = data[i]
	}
	return err
}

// addContents sets the Content of the first n items. n is less than their number only if their messages are very large.
func (r *Reader) addContents(ctx context.Context, c ownership.Cliente, items []Item) (n int, err error) {
	hasContent := func(i Item) bool { return i.State != account.OutboxSent && i.State != account.OutboxCanceled }
	if !slices.ContainsFunc(items, hasContent) {
		return len(items), nil
	}

	ids := make([]string, len(items))
	for i := range items {
		ids[i] = items[i].ID
	}
	contents, err := r.Outbox.Contents(ctx, c, ids)
	for i, content := range contents {
		items[i].Content = content
	}
	return len(contents), err
}
