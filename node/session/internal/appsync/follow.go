package appsync

import (
	"context"
	"slices"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/appstate"
	waBinary "go.mau.fi/whatsmeow/binary"

	"session-manager/node/account"
)

// set is a set of collections. Bit i stands for appstate.AllPatchNames[i].
type set uint8

const allCollections set = 1<<len(appstate.AllPatchNames) - 1

// setOf returns the set with one collection, or the empty set if the name is unknown.
func setOf(name appstate.WAPatchName) set {
	if i := slices.Index(appstate.AllPatchNames[:], name); i >= 0 {
		return 1 << i
	}
	return 0
}

func (s set) has(name appstate.WAPatchName) bool { return s&setOf(name) != 0 }

// sources lists the collections from which each event comes.
var sources = map[string]set{
	account.EventChatUpdate:    setOf(appstate.WAPatchRegularLow) | setOf(appstate.WAPatchRegularHigh),
	account.EventChatCleared:   setOf(appstate.WAPatchRegularHigh),
	account.EventChatDeleted:   setOf(appstate.WAPatchRegularHigh),
	account.EventStarred:       setOf(appstate.WAPatchRegularHigh),
	account.EventLabelUpdate:   setOf(appstate.WAPatchRegular),
	account.EventChatLabel:     setOf(appstate.WAPatchRegular),
	account.EventContactUpdate: setOf(appstate.WAPatchCriticalUnblockLow),
	account.EventProfileUpdate: setOf(appstate.WAPatchCriticalBlock),
}

const (
	// maxFirstFetches limits a node's concurrent first fetches in the background. One new webhook for all accounts starts thousands.
	maxFirstFetches = 8

	// A background fetch that fails for a temporary reason is retried up to maxRetries times. The pause doubles each time.
	maxRetries = 6
	firstRetry = 2 * time.Second
)

// Shared holds what the Syncers of a node share.
type Shared struct {
	firstFetches chan struct{} // a semaphore
}

// NewShared returns the shared state for a node's Syncers.
func NewShared() *Shared { return &Shared{firstFetches: make(chan struct{}, maxFirstFetches)} }

// SetSubscriptions makes the account follow the collections whose events a webhook subscribes to. It doesn't block.
func (s *Syncer) SetSubscriptions(subscribes func(event string) bool) {
	var wanted set
	for event, collections := range sources {
		if subscribes(event) {
			wanted |= collections
		}
	}
	s.mu.Lock()
	added := wanted &^ s.subscribed
	s.subscribed = wanted
	s.mu.Unlock()
	if added != 0 && s.conn.Current().State == account.Ready { // otherwise the next login fetches them
		s.refresh(added, 0)
	}
}

func (s *Syncer) subscriptions() set {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.subscribed
}

// mayFollow reports whether the account may follow a collection. It makes no query.
func (s *Syncer) mayFollow() bool { return s.cfg.Store.MayHaveCollections() || s.subscriptions() != 0 }

// Follows reports whether the account follows a collection.
func (s *Syncer) Follows(ctx context.Context, name appstate.WAPatchName) (bool, error) {
	if !s.mayFollow() {
		return false, nil
	}
	_, followed, err := s.cfg.Store.Collection(ctx, string(name))
	return followed, err
}

// InspectStanza fetches the followed collections whose changes a stanza announces. It doesn't block.
func (s *Syncer) InspectStanza(stanza *waBinary.Node) {
	if stanza.Tag != "notification" || stanza.Attrs["type"] != "server_sync" {
		return
	}
	var announced set
	for _, collection := range stanza.GetChildrenByTag("collection") {
		announced |= setOf(appstate.WAPatchName(collection.AttrGetter().OptionalString("name")))
	}
	s.refresh(announced, 0)
}

// refresh marks collections as outdated, and fetches those that the account follows in the background. Of those in builtin, it also
// updates whatsmeow's copy. It doesn't block.
func (s *Syncer) refresh(collections, builtin set) { s.refreshAttempt(collections, builtin, 0) }

// refreshAttempt is refresh after the given number of failed attempts.
func (s *Syncer) refreshAttempt(collections, builtin set, failed int) {
	if collections == 0 || !s.mayFollow() || s.conn.Cause() != nil {
		return
	}
	s.update(func(a *activity) {
		a.current &^= collections
		a.pending |= collections
		a.pendingBuiltin |= builtin
		for name := range a.failures {
			if collections.has(name) {
				delete(a.failures, name)
			}
		}
		if !a.working {
			a.working = true
			s.conn.Node.Work.Go(func() { s.work(failed) })
		}
	})
}

// work fetches the pending collections until there are none, and schedules a retry of those that failed.
func (s *Syncer) work(failed int) {
	var retry, retryBuiltin set
	for {
		var collections, builtin set
		s.update(func(a *activity) {
			collections, builtin = a.pending, a.pendingBuiltin
			a.pending, a.pendingBuiltin, a.working = 0, 0, collections != 0
		})
		if collections == 0 {
			break
		}
		for _, name := range appstate.AllPatchNames {
			if !collections.has(name) {
				continue
			}
			err := s.conn.SafeCall(func() error { return s.fetchIfFollowed(s.conn.Context(), name, builtin.has(name)) })
			if err != nil && !isUndecodable(err) {
				retry, retryBuiltin = retry|setOf(name), retryBuiltin|builtin&setOf(name)
			}
		}
	}
	if connCtx := s.conn.Current().ConnCtx; retry != 0 && failed < maxRetries {
		time.AfterFunc(firstRetry<<failed, func() {
			if connCtx.Err() == nil { // otherwise the next login fetches them
				s.refreshAttempt(retry, retryBuiltin, failed+1)
			}
		})
	}
}

// fetchIfFollowed brings a collection up to date if the account follows it or a webhook needs it.
func (s *Syncer) fetchIfFollowed(ctx context.Context, name appstate.WAPatchName, builtin bool) error {
	stored, followed, err := s.cfg.Store.Collection(ctx, string(name))
	if err != nil || !followed && !s.subscriptions().has(name) {
		return err
	}
	if !stored.Synced {
		select {
		case s.cfg.Shared.firstFetches <- struct{}{}:
			defer func() { <-s.cfg.Shared.firstFetches }()
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return s.withTurn(ctx, func(ctx context.Context, client *whatsmeow.Client) error {
		if !s.isCurrent(name) {
			if _, err := s.sync(ctx, client, name); err != nil {
				return err
			}
		}
		if builtin {
			s.awaitBuiltin(ctx, client, name)
		}
		return nil
	})
}
