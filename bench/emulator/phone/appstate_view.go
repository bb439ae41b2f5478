package phone

import (
	"cmp"
	"maps"
	"slices"

	"session-manager/bench/emulator/server"
)

// AppStateView is what a phone shows of its app state.
type AppStateView struct {
	Name string `json:"name"` // push name
	// Chats has one entry per chat that was ever changed, whichever address was used. The key is a phone number without a plus sign, or
	// the JID of a group or of an unknown LID.
	Chats    map[string]ChatView  `json:"chats"`
	Labels   map[string]LabelView `json:"labels"`   // by ID, without deleted labels
	Starred  []StarView           `json:"starred"`  // ordered by chat and ID
	Contacts map[string]string    `json:"contacts"` // full names by phone number
	// Problems describes each rejected patch, and each valid mutation that the phone ignored, such as a fourth pin.
	Problems []string `json:"problems"`
	AppStateCounts
	Collections map[string]server.CollectionStats `json:"collections"` // the server's statistics, by collection name
}

// AppStateCounts counts what a phone has received from its linked devices.
type AppStateCounts struct {
	Verified         int `json:"verified"` // patches with correct MACs
	Rejected         int `json:"rejected"` // bad patches, each of which unlinked all devices
	KeyRequests      int `json:"key_requests"`
	RecoveryRequests int `json:"recovery_requests"`
}

// MutedForever is the value of MutedUntil for a chat that is muted without an end.
const MutedForever = -1

// ChatView is a chat's settings. A deleted chat leaves the list, so it is no longer archived, pinned or unread.
type ChatView struct {
	Archived   bool  `json:"archived,omitempty"`
	Pinned     bool  `json:"pinned,omitempty"`
	MutedUntil int64 `json:"muted_until,omitempty"` // Unix milliseconds or MutedForever; 0 if not muted
	Unread     bool  `json:"unread,omitempty"`
	Cleared    bool  `json:"cleared,omitempty"`
	Deleted    bool  `json:"deleted,omitempty"`
	// RemovedUpTo is the end of the message range of the last clear or delete, in Unix seconds. The messages stay in the inbox.
	RemovedUpTo int64    `json:"removed_up_to,omitempty"`
	Labels      []string `json:"labels,omitempty"` // sorted IDs
}

// LabelView is a label.
type LabelView struct {
	Name  string `json:"name"`
	Color int32  `json:"color"`
	Order int32  `json:"order,omitempty"`
	Type  string `json:"type,omitempty"` // such as CUSTOM; empty if the last edit had none
}

// StarView is a starred message.
type StarView struct {
	Chat   string `json:"chat"` // as in AppStateView.Chats
	ID     string `json:"id"`
	FromMe bool   `json:"from_me,omitempty"`
	Sender string `json:"sender,omitempty"` // phone number of the author of someone else's group message
}

// AppState returns what a phone shows. Unless the phone is away, the result includes every patch that the server has accepted.
func (ps *Phones) AppState(number string) (AppStateView, error) {
	p, err := ps.find(number)
	if err != nil {
		return AppStateView{}, err
	}
	p.mail.waitProcessed()
	p.mu.Lock()
	defer p.mu.Unlock()
	state := cmp.Or(p.state, &appState{display: display{name: p.self.Name}})
	view := state.display.view()
	view.AppStateCounts, view.Collections = state.counts, ps.server.CollectionStats(p.self)
	return view, nil
}

// view returns a copy of the display.
func (d *display) view() AppStateView {
	view := AppStateView{
		Name: d.name, Chats: make(map[string]ChatView), Labels: make(map[string]LabelView), Contacts: make(map[string]string),
		Starred: slices.AppendSeq([]StarView{}, maps.Keys(d.starred)), Problems: append([]string{}, d.problems...),
	}
	maps.Copy(view.Labels, d.labels)
	maps.Copy(view.Contacts, d.contacts)
	slices.SortFunc(view.Starred, func(a, b StarView) int { return cmp.Or(cmp.Compare(a.Chat, b.Chat), cmp.Compare(a.ID, b.ID)) })
	for name, chat := range d.chats {
		shown := *chat
		shown.Labels = nil
		for _, id := range slices.Sorted(slices.Values(chat.Labels)) {
			if _, exists := d.labels[id]; exists { // an association may arrive before its label
				shown.Labels = append(shown.Labels, id)
			}
		}
		view.Chats[name] = shown
	}
	return view
}
