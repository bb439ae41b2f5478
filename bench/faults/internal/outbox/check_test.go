package outbox

import (
	"testing"
	"time"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
)

func TestCompareFindsEachViolation(t *testing.T) {
	nine := time.Date(2026, 1, 1, 9, 0, 0, 0, time.UTC)
	type counts struct{ lost, duplicated, early, reordered, canceledButShown, misreported int }
	type byText map[rune]*item
	for _, test := range []struct {
		name   string
		shown  string // the texts on the phone; c is accepted last but is due first
		change func(items byText, listed map[string]cluster.OutboxItem)
		want   counts
	}{
		{name: "in order", shown: "cab"},
		{name: "lost", shown: "cb", want: counts{lost: 1}},
		{name: "duplicated", shown: "caba", want: counts{duplicated: 1}},
		{name: "against the order of send_at", shown: "acb", want: counts{reordered: 1}},
		{name: "against the order of acceptance", shown: "cba", want: counts{reordered: 1}},
		{name: "different chats have no order", shown: "cba",
			change: func(items byText, _ map[string]cluster.OutboxItem) { items['b'].account++ }},
		{name: "accepted too late to be first", shown: "abc",
			change: func(items byText, _ map[string]cluster.OutboxItem) { items['c'].accepted = nine.Add(time.Second) }},
		{name: "early", shown: "cab", want: counts{early: 1},
			change: func(items byText, _ map[string]cluster.OutboxItem) { items['b'].sendAt = nine.Add(time.Hour) }},
		{name: "canceled", shown: "ca", change: func(items byText, listed map[string]cluster.OutboxItem) {
			items['b'].canceled, listed["b"] = true, cluster.OutboxItem{State: "canceled"}
		}},
		{name: "canceled but shown", shown: "cab", want: counts{canceledButShown: 1, misreported: 1},
			change: func(items byText, _ map[string]cluster.OutboxItem) { items['b'].canceled = true }},
		{name: "shown but failed", shown: "cab", want: counts{misreported: 1},
			change: func(_ byText, listed map[string]cluster.OutboxItem) {
				listed["b"] = cluster.OutboxItem{State: "failed", MessageID: "b"}
			}},
	} {
		t.Run(test.name, func(t *testing.T) {
			items, listed, shown := make(byText), make(map[string]cluster.OutboxItem), make(inboxes)
			for _, r := range "abc" {
				items[r] = &item{account: 51, phone: "1", text: string(r), id: string(r), sendAt: nine, accepted: nine.Add(-time.Hour)}
				listed[string(r)] = cluster.OutboxItem{State: "sent", MessageID: string(r)}
			}
			items['c'].sendAt = nine.Add(-time.Second)
			for _, r := range test.shown {
				shown["1"] = append(shown["1"], phone.Message{ID: string(r), At: nine.Add(time.Minute), Content: phone.Content{Text: string(r)}})
			}
			if test.change != nil {
				test.change(items, listed)
			}
			f := compare([]*item{items['a'], items['b'], items['c']}, shown, listed)
			got := counts{len(f.lost), len(f.duplicated), len(f.early), len(f.reordered), len(f.canceledButShown), len(f.misreported)}
			if got != test.want {
				t.Errorf("got %+v, want %+v", f, test.want)
			}
		})
	}
}
