package account

import "time"

// HistoryState says how far the import of a phone's history has got.
type HistoryState string

// The states of an import.
const (
	HistoryNotStarted HistoryState = "none"
	HistoryImporting  HistoryState = "importing"
	HistoryDone       HistoryState = "done"
	HistoryStalled    HistoryState = "stalled" // the phone has stopped midway, or a part was lost
)

// HistoryPatience is how long an import waits for the phone's next chunk. A later one is still imported.
const HistoryPatience = 15 * time.Minute

// HistoryImport is the progress of the import that follows an account's last link.
type HistoryImport struct {
	State     HistoryState
	Imported  int
	Skipped   int // messages that exceeded a limit
	UpdatedAt time.Time

	HasAllRecent bool // the last chunk of the recent history is imported
	HasFullChunk bool // the phone has begun to send older messages
	HasLostChunk bool
}

// At returns the import as it is at a time, if nothing arrives until then.
func (h HistoryImport) At(now time.Time) HistoryImport {
	switch {
	case h.State == "":
		h.State = HistoryNotStarted
	case h.State != HistoryImporting || now.Sub(h.UpdatedAt) < HistoryPatience:
	case h.HasAllRecent && !h.HasFullChunk && !h.HasLostChunk: // a phone that has no older messages doesn't say so
		h.State = HistoryDone
	default:
		h.State = HistoryStalled
	}
	return h
}
