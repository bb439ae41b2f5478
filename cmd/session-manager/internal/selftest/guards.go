package selftest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"slices"

	"session-manager/node/account"
	"session-manager/node/address"
)

// identify prints whose the two accounts are, and returns an error unless both look like the operator's spare numbers.
func (r *run) identify(ctx context.Context) error {
	sides := []*side{r.first, r.second}
	for _, s := range sides {
		if err := r.get(ctx, s, "/session", s); err != nil {
			return fmt.Errorf("account %d: %w", s.id, err)
		}
		if s.State != account.Ready {
			return fmt.Errorf("account %d is %s; link and start it first", s.id, s.State)
		}
		r.printf("Account %d: +%s, name %q, label %q", s.id, s.Phone, s.Name, s.Label)
	}
	r.printf("")
	if r.first.Phone == r.second.Phone {
		return errors.New("both accounts are linked to the same number")
	}

	for _, s := range sides {
		if err := r.checkAcquainted(ctx, s); err != nil {
			return err
		}
		if r.Force {
			continue
		}
		if err := r.checkIdle(ctx, s); err != nil {
			return err
		}
	}
	return nil
}

// checkAcquainted returns an error unless an account has a chat with the other one. --force doesn't skip it.
func (r *run) checkAcquainted(ctx context.Context, s *side) error {
	var page struct{ Chats []json.RawMessage }
	jid := r.other(s).Phone + address.PhoneSuffix
	if err := r.get(ctx, s, "/chats?q="+url.QueryEscape(jid), &page); err != nil {
		return fmt.Errorf("account %d: %w", s.id, err)
	}

	if len(page.Chats) == 0 {
		return fmt.Errorf("account %d has no chat with +%s; if both numbers are yours, send a message from one phone to the other first",
			s.id, r.other(s).Phone)
	}
	return nil
}

// checkIdle returns an error if an application seems to use an account.
func (r *run) checkIdle(ctx context.Context, s *side) error {
	type webhook struct{ Enabled bool }
	var hooks struct{ Webhooks []webhook }
	if err := r.get(ctx, s, "/webhooks", &hooks); err != nil {
		return fmt.Errorf("account %d: %w", s.id, err)
	}
	if slices.ContainsFunc(hooks.Webhooks, func(w webhook) bool { return w.Enabled }) {
		return fmt.Errorf("account %d has an active webhook, which would get the test's messages; pass --force to run anyway", s.id)
	}

	var outbox struct{ Items []json.RawMessage }
	if err := r.get(ctx, s, "/outbox?state=queued&limit=1", &outbox); err != nil {
		return fmt.Errorf("account %d: %w", s.id, err)
	}
	if len(outbox.Items) > 0 {
		return fmt.Errorf("account %d has queued messages in its outbox; pass --force to run anyway", s.id)
	}
	return nil
}
