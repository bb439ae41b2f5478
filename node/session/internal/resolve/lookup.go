package resolve

import (
	"context"
	"errors"
	"strconv"
	"time"

	"go.mau.fi/whatsmeow"
	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/lookup"
)

// lookupSource implements lookup.Source.
type lookupSource struct{ recipients *Recipients }

// Query asks WhatsApp for the accounts of numbers.
func (l lookupSource) Query(ctx context.Context, numbers []string) (results map[string]lookup.Result, err error) {
	client, err := l.recipients.conn.CurrentClient()
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(l.recipients.conn.Context(), cancel)()
	err = l.recipients.conn.SafeCall(func() error {
		// whatsmeow's own lookup misses errors inside a result.
		resp, err := conn.SendIQ(ctx, client, conn.IQ{
			Namespace: "usync", Type: "get", To: types.ServerJID, NoRetry: true, Content: lookup.Query(conn.NewRequestID(client), numbers),
		})
		if err != nil {
			return translateRateLimit(err)
		}
		results, err = lookup.Read(resp, numbers)
		return err
	})
	l.reportThrottling(results, err)
	return results, err
}

// reportThrottling tells the session if WhatsApp has throttled a query, or one of its numbers.
func (l lookupSource) reportThrottling(results map[string]lookup.Result, err error) {
	errs := []error{err}
	for _, result := range results {
		errs = append(errs, result.Err)
	}
	for _, err := range errs {
		if rejected, ok := errors.AsType[*lookup.RejectedError](err); ok && rejected.Code == conn.CodeRateOverLimit {
			l.recipients.throttled(rejected.Backoff)
			return
		}
	}
}

// translateRateLimit turns a 429 for the whole query into a *lookup.RejectedError, and returns other errors unchanged.
func translateRateLimit(err error) error {
	var query *whatsmeow.IQError
	if !errors.As(err, &query) || query.Code != conn.CodeRateOverLimit {
		return err
	}
	r := &lookup.RejectedError{Code: query.Code, Text: query.Text}
	if query.ErrorNode != nil {
		seconds, _ := strconv.Atoi(conn.BackoffAttr(query.ErrorNode))
		r.Backoff = time.Duration(max(seconds, 0)) * time.Second
	}
	return r
}

// Save stores the LIDs of the accounts, so that messages to them need no query, and the forms of their numbers.
func (l lookupSource) Save(ctx context.Context, found map[string]lookup.Registration) error {
	client, err := l.recipients.conn.CurrentClient()
	if err != nil {
		return err
	}
	var pairs []wastore.LIDMapping
	for _, p := range found {
		if p.LID != "" {
			pairs = append(pairs, wastore.LIDMapping{
				LID: types.NewJID(p.LID, types.HiddenUserServer), PN: types.NewJID(p.Phone, types.DefaultUserServer)})
		}
	}
	if err := client.Store.LIDs.PutManyLIDMappings(ctx, pairs); err != nil {
		return err
	}
	for requested, p := range found {
		if requested != p.Phone {
			if err := l.recipients.store.PutForm(ctx, requested, p.Phone); err != nil {
				return err
			}
		}
	}
	return nil
}
