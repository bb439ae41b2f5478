package conversations

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"

	"session-manager/bench/measure/testbed"
	"session-manager/node/ownership"
)

var oldChatPath = "/chats/" + phoneOf(oldChat) + "/messages"

var rarePrefixPath = searchPath(rareWord[:6]) + "&match=prefix"

func searchPath(word string) string { return "/messages?q=" + url.QueryEscape(word) }

// listFaults counts what a listing must not have.
type listFaults struct{ duplicates, emptyPages int }

// checkLists reads every list to its end. It returns an error if one lacks an item or has a wrong one.
func checkLists(client *testbed.Client, logs ...*log) (faults listFaults, err error) {
	for _, l := range logs {
		for _, list := range []struct {
			path string
			want int
		}{
			{"/chats?limit=50", l.chats}, {oldChatPath + "?limit=50", oldChatMessages}, {"/messages?limit=500", l.messages},
			{searchPath(rareWord), 1}, {rarePrefixPath, 1}, {searchPath(rareChineseWord), 1},
		} {
			got, err := faults.read(client, l.account, list.path)
			if err != nil {
				return faults, err
			}
			if got != list.want {
				return faults, fmt.Errorf("%s of account %s has %d different items, want %d", list.path, l.account, got, list.want)
			}
		}
	}
	return faults, nil
}

// read follows the cursors of a list, and returns the number of different items.
func (f *listFaults) read(client *testbed.Client, account ownership.Cliente, path string) (int, error) {
	seen := make(map[string]bool)
	for next := path; ; {
		body, err := client.Do(http.MethodGet, next, account, "", nil)
		if err != nil {
			return 0, err
		}
		var page struct {
			Chats, Messages []struct{ ID, Chat string }
			Next            string `json:"next_cursor"`
		}
		if err := json.Unmarshal(body, &page); err != nil {
			return 0, err
		}
		items := slices.Concat(page.Chats, page.Messages)
		if len(items) == 0 {
			f.emptyPages++
		}
		for _, item := range items {
			key := cmp.Or(item.ID, item.Chat)
			if seen[key] {
				f.duplicates++
			}
			seen[key] = true
		}
		if page.Next == "" {
			return len(seen), nil
		}
		next = path + "&cursor=" + url.QueryEscape(page.Next)
	}
}
