package account

import "time"

// OverviewHours is the number of hours for which messages are counted, including the current one.
const OverviewHours = 24

// MessageCounts are numbers of messages.
type MessageCounts struct{ Sent, Failed, Received int64 }

// Add adds other to c.
func (c *MessageCounts) Add(other MessageCounts) {
	c.Sent, c.Failed, c.Received = c.Sent+other.Sent, c.Failed+other.Failed, c.Received+other.Received
}

// HourlyCounts are the messages of the hour that begins at Hour.
type HourlyCounts struct {
	Hour time.Time
	MessageCounts
}

// Overview summarizes some accounts, or all of them.
type Overview struct {
	AsOf     time.Time
	States   map[State]int  // accounts by state
	Messages []HourlyCounts // OverviewHours entries, oldest first

	Unlinked, Restricted, Offline, StuckOutboxes Sample[Problem]
	FailingWebhooks                              Sample[Webhook]
}

// Problem describes why an account needs attention.
type Problem struct {
	Cliente int64
	Label   string
	Reason  string    // empty if there is nothing to add
	Since   time.Time // zero if unknown
	Waiting int       // unfinished items of a stuck outbox
}

// maxSampleItems is the largest limit that a request may have.
const maxSampleItems = 500

// Sample counts items and keeps the first of them.
type Sample[T any] struct {
	Total int
	Items []T
}

// Add counts an item, and keeps it if there is room.
func (s *Sample[T]) Add(item T) {
	if s.Total++; len(s.Items) < maxSampleItems {
		s.Items = append(s.Items, item)
	}
}

// NodeRecord describes a node that has joined the cluster and hasn't shut down cleanly.
type NodeRecord struct {
	Name     string
	LastSeen time.Time
}
