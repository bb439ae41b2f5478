package batches

import (
	"context"
	"slices"
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/events/chats"
	"session-manager/node/ownership"
)

// Standing is how the sending rules would treat a message to a person.
type Standing struct {
	OptedOut bool
	NewChat  bool // the account has neither a privacy token nor a stored message from the person
}

// Standings returns the standing of each person, with a fixed number of statements.
func (r *Reader) Standings(ctx context.Context, c ownership.Cliente, people []address.Chat) ([]Standing, error) {
	addresses, err := chats.Reader{Log: r.Log}.AddressesOfEach(ctx, c, people)
	if err != nil || len(addresses) == 0 {
		return nil, err
	}
	optOuts, err := r.OptOuts.Entries(ctx, c, addresses)
	if err != nil {
		return nil, err
	}

	all := slices.Concat(addresses...)
	lastIncoming, err := r.lastIncoming(ctx, c, all)
	if err != nil {
		return nil, err
	}
	hasToken, err := r.HaveTokens(ctx, c, all)
	if err != nil {
		return nil, err
	}

	isKnown := func(jid string) bool { return lastIncoming[jid] > 0 || hasToken[jid] }
	standings := make([]Standing, len(people))
	for i, person := range addresses {
		standings[i] = Standing{OptedOut: !optOuts[i].CreatedAt.IsZero(), NewChat: !slices.ContainsFunc(person, isKnown)}
	}
	return standings, nil
}

// Draft describes a batch that isn't queued yet.
type Draft struct {
	Items    int
	NewChats int       // how many of the items start a chat
	SendAt   time.Time // zero means now
}

// EndOf predicts when the last item of a batch would leave, behind the items that are already queued.
func (r *Reader) EndOf(ctx context.Context, c ownership.Cliente, d Draft) (time.Time, error) {
	due := latest(time.Now(), d.SendAt)
	f, err := r.newForecast(ctx, c, &account.OutboxItem{SendAt: due, ExpiresAt: due.Add(account.DefaultOutboxTTL)})
	if err != nil {
		return time.Time{}, err
	}

	// Items that wait for a limit on new chats don't hold up the others, so either kind may finish last.
	var end time.Time
	for startsChat, items := range map[bool]int{false: d.Items, true: d.NewChats} {
		if items == 0 {
			continue
		}

		f.startsChat = startsChat
		queued, err := r.countCompeting(ctx, c, f, f.backlog.Unfinished)
		if err != nil {
			return time.Time{}, err
		}
		f.ahead = queued + items - 1
		end = latest(end, f.departure())
	}
	return end, nil
}
