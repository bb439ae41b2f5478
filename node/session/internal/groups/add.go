package groups

import (
	"cmp"
	"context"
	"errors"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/ownership"
	"session-manager/node/sendrules"
	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/groupchat"
	"session-manager/node/session/internal/send"
)

// addPeople calls add with the people whom the sending rules allow, and marks the others as skipped. add gets the first rejection by a
// rule, if any, and returns the result for each person. A stranger counts as a new chat, unless they certainly weren't added.
func (s *Service) addPeople(
	ctx context.Context, people []groupchat.Candidate, add func(rejection error) ([]account.MemberResult, error),
) (results []account.MemberResult, err error) {
	if err := s.prefetchTokens(ctx, people); err != nil {
		return nil, s.groupsError(err)
	}

	recipients := make([]*send.Recipient, len(people))
	defer func() {
		for i, recipient := range recipients {
			if err == nil && !mayHaveJoined(results[i]) || err != nil && !mayBeApplied(err) {
				recipient.Release()
			}
		}
	}()

	var rejection error
	for i := range people {
		p := &people[i]
		if p.Skipped != "" {
			continue
		}

		recipients[i] = s.sender.Recipient(sendrules.GroupAdd, p.JID)
		err := recipients[i].Reserve(ctx)
		if p.Skipped = ruleReason(err); p.Skipped != "" {
			rejection = cmp.Or(rejection, err)
			continue
		}
		if err != nil {
			return nil, err
		}

		// The token shows WhatsApp that the person trusts the account, which lets the account add more people.
		if p.Token, err = s.conn.PrivacyToken(ctx, p.JID); err != nil {
			return nil, s.groupsError(err)
		}
	}
	return add(rejection)
}

// tokenPrefetcher is implemented by a store that caches many privacy tokens with one query.
type tokenPrefetcher interface {
	// PrefetchTokens takes a map from LID to phone number.
	PrefetchTokens(ctx context.Context, users map[types.JID]types.JID) error
}

// prefetchTokens saves a query for each person whose LID and phone number are both known.
func (s *Service) prefetchTokens(ctx context.Context, people []groupchat.Candidate) error {
	client, err := s.conn.CurrentClient()
	if err != nil {
		return err
	}

	users := make(map[types.JID]types.JID, len(people))
	for _, p := range people {
		switch p.Other.Server {
		case types.HiddenUserServer:
			users[p.Other] = p.JID
		case types.DefaultUserServer:
			users[p.JID] = p.Other
		}
	}
	if store, ok := client.Store.PrivacyTokens.(tokenPrefetcher); ok && len(users) > 0 {
		return store.PrefetchTokens(ctx, users)
	}
	return nil
}

// ruleReason returns the reason to report for a person whom a sending rule has rejected with err, and "" for any other error.
func ruleReason(err error) string {
	switch {
	case errors.Is(err, account.ErrOptedOut):
		return codes.RecipientOptedOut.Name
	case errors.As(err, new(*account.NewChatError)):
		return codes.NewChatLimit.Name
	}
	return ""
}

// mayHaveJoined reports whether a result leaves it possible that the request has added the person. WhatsApp gives a code if it hasn't.
func mayHaveJoined(r account.MemberResult) bool { return r.Code == 0 }

func mayBeApplied(err error) bool {
	return errors.Is(err, ownership.ErrUnknownOutcome) || conn.IsOwnershipError(err)
}

// explainAbsences completes the replayed results of adding people. The group's data shows neither invitations nor rejections by a rule.
func (s *Service) explainAbsences(ctx context.Context, key string, m members, results []account.MemberResult) (err error) {
	for i := range results {
		r := &results[i]
		if r.Reason != groupchat.Unknown {
			continue
		}

		if r.Invite, err = s.findInvitation(ctx, newInvitation(key, m.group.String(), r.Person)); err != nil {
			return err
		}
		if r.Invite != nil {
			r.Reason = groupchat.Privacy
		} else {
			r.Reason = cmp.Or(ruleReason(s.sender.Recipient(sendrules.GroupAdd, m.people[i].JID).Check(ctx)), r.Reason)
		}
	}
	return nil
}
