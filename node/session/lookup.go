package session

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"go.mau.fi/whatsmeow"
	waBinary "go.mau.fi/whatsmeow/binary"
	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/session/internal/lookup"
)

// Look-ups of recipients. Package lookup sends the queries; a recipient whose LID is stored needs none.

// recipient resolves the recipient of a message. Its errors are ErrNotOnWhatsApp, ErrLIDUnknown, a *ThrottledError, ErrNoAnswer,
// ErrNotReady, and those of the store and of the ownership.
func (s *Session) recipient(ctx context.Context, to types.JID) (types.JID, error) {
	if to.Server == types.GroupServer {
		return to, nil
	}
	limit, ok := attemptLimit(ctx)
	if !ok {
		return to, account.ErrBusy
	}
	asking, cancel := context.WithDeadline(ctx, limit)
	defer cancel()
	for attempt := 1; ; attempt++ {
		known, err := s.locate(asking, to)
		if !dropped(err) || s.ctx.Err() != nil {
			return known, s.lookupError(err)
		}
		if attempt > 1 {
			select {
			case <-asking.Done():
			case <-time.After(retryPause):
			}
		}
		if !s.waitReady(asking, false) {
			return to, (&delivery{Session: s}).cutShort(err)
		}
	}
}

// locate resolves a recipient from the store and the cache, or else queries WhatsApp.
func (s *Session) locate(ctx context.Context, to types.JID) (types.JID, error) {
	client, err := s.present()
	if err != nil {
		return to, err
	}
	if to.Server == types.HiddenUserServer {
		met, err := s.meet(ctx, client, to)
		if err == nil && len(met) == 0 {
			err = account.ErrLIDUnknown
		}
		return to, err
	}
	lids := client.Store.LIDs
	if lid, err := lids.GetLIDForPN(ctx, to); err != nil || !lid.IsEmpty() {
		return to, err
	}
	phone, err := s.storedForm(ctx, to.User)
	if err != nil {
		return to, err
	}
	if phone != "" {
		known := types.NewJID(phone, types.DefaultUserServer)
		if lid, err := lids.GetLIDForPN(ctx, known); err != nil || !lid.IsEmpty() {
			return known, err
		}
		s.desk.Drop(to.User) // the store no longer has its LID
	}
	person, err := s.desk.Find(ctx, to.User)
	switch {
	case err != nil:
		return to, err
	case !person.Exists():
		return to, account.ErrNotOnWhatsApp
	}
	return types.NewJID(person.Phone, types.DefaultUserServer), nil
}

// present returns the client that sends, or ErrNotConnected.
func (s *Session) present() (*whatsmeow.Client, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.sender == nil {
		return nil, whatsmeow.ErrNotConnected
	}
	return s.sender, nil
}

// meet returns which LIDs exist. For those without a phone number in the store it queries the devices, which whatsmeow caches for messages.
func (s *Session) meet(ctx context.Context, client *whatsmeow.Client, lids ...types.JID) (map[types.JID]bool, error) {
	met := make(map[types.JID]bool, len(lids))
	var strangers []types.JID
	for _, lid := range lids {
		pn, err := client.Store.LIDs.GetPNForLID(ctx, lid)
		switch {
		case err != nil:
			return nil, err
		case pn.IsEmpty():
			strangers = append(strangers, lid)
		default:
			met[lid] = true
		}
	}
	if len(strangers) == 0 {
		return met, nil
	}
	return met, s.onBehalf(func() error {
		devices, err := client.GetUserDevices(ctx, strangers)
		for _, device := range devices {
			met[device.ToNonAD()] = true
		}
		return err
	})
}

// lookupError translates an error of a look-up for callers of Send and Check.
func (s *Session) lookupError(err error) error {
	var throttled *lookup.ThrottledError
	var spent *lookup.SpentError
	var refused *lookup.Refusal
	switch {
	case err == nil:
		return nil
	case s.ctx.Err() != nil:
		return fmt.Errorf("%w: %w", context.Cause(s.ctx), err)
	case ofOwnership(err):
		return err
	case errors.As(err, &throttled):
		return &account.ThrottledError{Left: throttled.Left}
	case errors.As(err, &spent):
		return &account.SpentError{Left: spent.Left}
	case errors.As(err, &refused) && refused.Code >= 400 && refused.Code < 500:
		return s.refused(refused.Code)
	case errors.As(err, &refused), errors.Is(err, lookup.ErrNoAnswer), errors.Is(err, context.DeadlineExceeded):
		return fmt.Errorf("%w: %w", account.ErrNoAnswer, err)
	}
	if refusal := s.refusal(err); refusal != nil {
		return refusal
	}
	return err
}

// sentBefore handles a message that can't be sent because of why. An earlier request may have sent it under the same key. If why is nil, the
// message can be sent, and is, unless Sent.Replayed is true.
func (s *Session) sentBefore(ctx context.Context, m *account.Message, why error) (account.Sent, error) {
	if ofOwnership(why) || errors.Is(why, account.ErrStoreUnavailable) {
		return account.Sent{}, why
	}
	standing, ok, err := s.stores.Sends.StoredSend(ctx, m.Key)
	switch {
	case err != nil || !ok:
		return account.Sent{}, why
	case standing.BodyHash != m.BodyHash:
		return account.Sent{}, account.ErrKeyReused
	case !standing.Done && why == nil:
		return account.Sent{}, nil
	case !standing.Done:
		return account.Sent{}, fmt.Errorf("%w: %v", ownership.ErrUnknownOutcome, why)
	}
	return account.Sent{MessageID: standing.MessageID, Timestamp: standing.Timestamp, Replayed: true}, nil
}

// doubt drops the known form of a number after a message to it has reached no device.
func (s *Session) doubt(asked, known types.JID) {
	s.desk.Drop(asked.User)
	if asked != known {
		if err := s.stores.Forms.PutForm(s.ctx, asked.User, ""); err != nil {
			s.log.Warn("the form of a number is not forgotten", "err", err)
		}
	}
}

// line implements lookup.Line.
type line struct{ *Session }

// Ask queries WhatsApp for the accounts of numbers.
func (l line) Ask(ctx context.Context, numbers []string) (answers map[string]lookup.Answer, err error) {
	client, err := l.present()
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(l.ctx, cancel)()
	err = l.onBehalf(func() error {
		//lint:ignore SA1019 whatsmeow's own look-up does not see an error inside a result
		inside := client.DangerousInternals()
		answer, err := inside.SendIQ(ctx, whatsmeow.DangerousInfoQuery{
			Namespace: "usync", Type: "get", To: types.ServerJID, NoRetry: true, Content: lookup.Query(inside.GenerateRequestID(), numbers),
		})
		if err != nil {
			return throttledQuery(err)
		}
		answers, err = lookup.Read(answer, numbers)
		return err
	})
	return answers, err
}

// throttledQuery translates a 429 for the whole query into a *lookup.Refusal. Other errors stay as they are.
func throttledQuery(err error) error {
	var query *whatsmeow.IQError
	if !errors.As(err, &query) || query.Code != codeRateOverLimit {
		return err
	}
	r := &lookup.Refusal{Code: query.Code, Text: query.Text}
	if query.ErrorNode != nil {
		seconds, _ := strconv.Atoi(backoffOf(query.ErrorNode))
		r.Backoff = time.Duration(max(seconds, 0)) * time.Second
	}
	return r
}

func backoffOf(refused *waBinary.Node) string { return refused.AttrGetter().OptionalString("backoff") }

// Keep stores the LIDs of the accounts, so that messages to them need no query, and the forms of their numbers.
func (l line) Keep(ctx context.Context, found map[string]lookup.Person) error {
	client, err := l.present()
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
	for asked, p := range found {
		if asked != p.Phone {
			if err := l.stores.Forms.PutForm(ctx, asked, p.Phone); err != nil {
				return err
			}
		}
	}
	return nil
}
