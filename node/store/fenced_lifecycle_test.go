package store_test

import (
	"context"
	"errors"
	"maps"
	"math"
	"reflect"
	"slices"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/storetest"
)

// lifecycleWrites returns the writes that accountWrites omits, because they change state that the other writes need.
func lifecycleWrites(a *store.Account) map[string]func(ctx context.Context) error {
	return map[string]func(context.Context) error{
		"SetDesired":      func(ctx context.Context) error { return a.Container.SetDesired(ctx, account.Stopped) },
		"EndQuarantine":   a.Restrictions.EndQuarantine,
		"LiftRestriction": a.Restrictions.LiftRestriction,
		"CheckWritable":   a.Guard.CheckWritable,
		"Unlink":          func(ctx context.Context) error { return a.Purge.Unlink(ctx, account.Restriction{}) },
		"Forget after a ban": func(ctx context.Context) error {
			return a.Purge.Unlink(ctx, account.Restriction{Code: 403, Since: time.Now()})
		},
		"ExtendPast": func(ctx context.Context) error { return a.Log.ExtendPast(ctx, math.MaxInt64) },
		"RecordSend": func(ctx context.Context) error {
			remarks := account.Annotations{Choices: &account.Choices{}}
			return a.Questions.RecordSend(ctx, &account.Send{EventName: account.EventSent, Chat: [2]string{"late"}, Annotations: remarks})
		},
	}
}

// TestRule11LifecycleWritesOfAStaleOwnerChangeNothing complements TestRule11WritesOfAStaleOwnerChangeNothing. Its owners
// haven't loaded their device, and it includes the writes that happen in the background.
func TestRule11LifecycleWritesOfAStaleOwnerChangeNothing(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		old, successor, ctx := storetest.Open(t, url, "n1"), storetest.Open(t, url, "n2"), storetest.Context(t)
		a, device, _ := storetest.PairedAccount(t, old, 5, 10, "5491100000001")
		seed(t, a, device)
		storetest.Acquire(t, successor, 5, 20)
		before := storetest.DumpTables(t, successor)

		for name := range lifecycleWrites(a) {
			stale, hold := storetest.AcquireWithoutRaise(old, 5, 10)
			if err := lifecycleWrites(stale)[name](ctx); !errors.Is(err, ownership.ErrFenced) {
				t.Errorf("%s: got %v, want ErrFenced", name, err)
			}
			if cause := context.Cause(hold.Context()); !errors.Is(cause, ownership.ErrFenced) {
				t.Errorf("%s: the hold ended with %v, want ErrFenced", name, cause)
			}
		}
		stale, _ := storetest.AcquireWithoutRaise(old, 5, 10)
		stale.Sends.MarkAcked("before", time.Now())
		stale.Sends.MarkResponseDelivered("before")
		stale.Reporter.SaveSnapshot(account.Snapshot{State: account.Ready})
		stale.Reporter.FlushSnapshots(ctx)
		stale.Log.RecordReceipt(account.Receipt{MessageIDs: []string{"LATE"}, Ack: account.AckRead, At: time.Now()})
		stale.Guard.Quiesce()

		if after := storetest.DumpTables(t, successor); after != before {
			t.Errorf("rows changed:\n%s\nwere:\n%s", after, before)
		}
	})
}

// otherMethods lists, for each field of Account, the methods that are in neither accountWrites nor lifecycleWrites.
var otherMethods = map[string][]string{
	// These write nothing.
	"NumberForms": {"KnownForm", "MayBeHidden"},
	"Settings": {
		"Settings", "ReadSettings", "ReadLocked", "BeginRead", "EndRead", "Restore", "MayHaveOptOuts", "MarkOptOuts", "MarkBotPauses",
	},
	"BotPauses": {"BotPause", "Addresses"},
	"Messages": {
		"Messages", "EventsWithID", "Changes", "RecentMessages", "Acks", "Choices", "RingingCall", "EventAt", "LastMessage", "OldestMessages",
		"Placeholder",
	},
	"Chats":        {"Subject", "UnreadMessages", "SentChats", "RememberSent"},
	"Files":        {"File", "ResolveMediaID"},
	"Questions":    {"Question", "HasAsked", "Restore", "Evict", "Read"},
	"History":      {"HasChunks", "NextChunk", "HasAddressBook", "Progress", "Gap", "Nonce", "SetUnlinking"},
	"Timers":       {"Timer"},
	"Collections":  {"MayHaveCollections", "Collection", "CollectionMAC", "CollectionValues", "AppStateKeyIDs"},
	"Outbox":       {"Status", "DueItems", "DueWithPriority", "Overdue", "Unreported", "File"},
	"OptOuts":      {"OptOut", "LastLiveMessage", "RecentIncoming"},
	"NewChats":     {"HasWritten", "NewChats", "HasNewChat"},
	"Stories":      {"Story", "ReachedContacts", "SavedContacts"},
	"Restrictions": {"ChatLimits"},
	"Inbox":        {"IsErased"},
	"Container": {"Device", "LastSnapshot", "LastStatus", "NeverLoggedIn", "SharedUntil", "SetLoggingOut", "EvictPerson", "Inbox",
		"Collections", "History", "Withhold"},

	// These repeat steps of ErasePerson, and write only after it.
	"Purge": {"CaughtUp", "EraseTraces"},

	// Snapshots, updates of sends and receipts are written in the background: see the test above. Append, AppendOnce, AppendAll, Insert,
	// InsertSent and Reserve are steps of the listed writes. Restore and Listen may move legacy messages, in a fenced transaction.
	"Reporter": {"SaveSnapshot", "FlushSnapshots"},
	"Sends":    {"MarkAcked", "MarkResponseDelivered", "Reserve", "Open", "Restore"},
	"Log": {
		"RecordReceipt", "WaitForReceipts", "Append", "AppendOnce", "Insert", "InsertSent", "Restore", "Listen", "Events", "Announce",
		"AppendAll",
	},
}

// TestEveryMethodOfAnAccountIsListed checks that a new part of Account, or a new method of a part, is either tested as a
// stale owner's write or listed in otherMethods.
func TestEveryMethodOfAnAccountIsListed(t *testing.T) {
	t.Parallel()
	s := storetest.Open(t, storetest.NewSQLite(t), "n1")
	a, device, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
	tested := accountWrites(a, device)
	maps.Copy(tested, lifecycleWrites(a))
	for part := range reflect.TypeFor[store.Account]().Fields() {
		if part.Name == "Guard" { // Guard runs the writes of the other parts, and stores no account data itself
			continue
		}
		for method := range part.Type.Methods() {
			if _, ok := tested[method.Name]; ok == slices.Contains(otherMethods[part.Name], method.Name) {
				t.Errorf("%s.%s must be either a tested write or in otherMethods", part.Name, method.Name)
			}
		}
	}
}
