package account

import (
	"cmp"
	"time"
)

// OverviewHours is the number of hours for which messages are counted, including the current one.
const OverviewHours = 24

// MessageCounts are numbers of messages.
type MessageCounts struct {
	Sent, Failed, Received int64
	LastError              string // the code of the last failure; empty if it is unknown
}

// Add adds other to c. It takes the LastError of other only if c has none.
func (c *MessageCounts) Add(other MessageCounts) {
	c.Sent += other.Sent
	c.Failed += other.Failed
	c.Received += other.Received
	c.LastError = cmp.Or(c.LastError, other.LastError)
}

// HourlyCounts are the messages of the hour that begins at Hour.
type HourlyCounts struct {
	Hour time.Time
	MessageCounts
}

// Overview summarizes some accounts, or all of them.
type Overview struct {
	SuspendedSince time.Time // zero unless the store is suspended

	AsOf     time.Time
	States   map[State]int  // accounts by state
	Messages []HourlyCounts // OverviewHours entries, oldest first

	Unlinked, Restricted, Offline, StuckOutboxes Sample[Problem]
	FailingWebhooks, MissedEvents                Sample[Webhook]

	OfflinePhones     Sample[Problem]
	IncompleteGaps    Sample[Problem]
	WaitingChats      Sample[Problem]
	SuspendedAccounts Sample[Problem]
	UndeliveredEvents Sample[Problem]
	WaitingPasskeys   Sample[Problem]
	FullAccounts      Sample[Problem]

	OutboxesWithoutKey, BridgesWithoutKey Sample[Problem]

	PausedOutboxes, ExpiringBatches Sample[OutboxProblem]
	FailedMessages                  Sample[Failures]
}

// OutboxProblem describes an outbox, or one batch in it, whose items wait or are about to expire.
type OutboxProblem struct {
	Cliente    int64
	Label      string
	Tag        string // empty for the whole outbox
	Waiting    int    // the number of items
	WaitingFor WaitReason
	Until      time.Time // when the wait ends; zero if unknown
	ExpiresAt  time.Time // when the batch's next item expires; zero for the whole outbox
	LastID     string    // the last item of an expiring batch
}

// Failures describes an account's failed messages within OverviewHours.
type Failures struct {
	Cliente   int64
	Label     string
	Count     int64
	LastError string // a code; empty if it is unknown
}

// Problem describes why an account needs attention.
type Problem struct {
	Cliente int64
	Label   string
	Reason  string    // empty if there is nothing to add
	Since   time.Time // zero if unknown
	Waiting int       // unfinished items of a stuck outbox, or chats that need a person

	BannedUntil time.Time // the end of a temporary ban; zero if unknown
}

// maxSampleItems is the largest limit that a request may have.
const maxSampleItems = 500

// Sample counts items and keeps the first of them.
type Sample[T any] struct {
	Total int
	Items []T
}

// Add counts items, and keeps those for which there is room.
func (s *Sample[T]) Add(items ...T) {
	s.Total += len(items)
	s.Items = append(s.Items, items[:min(len(items), maxSampleItems-len(s.Items))]...)
}

// NodeRecord describes a node that has joined the cluster and hasn't shut down cleanly.
type NodeRecord struct {
	Name     string
	LastSeen time.Time
}
