package session

import (
	"fmt"
	"slices"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"
	"session-manager/node/account"
)

func TestARetriedClearKeepsNewerMessages(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		fault server.PatchFault
		chat  account.ClearChat
		index string
		event string
	}{
		{server.PatchReject, account.ClearChat{}, "clearChat", account.EventChatCleared},
		{server.PatchError, account.ClearChat{Delete: true}, "deleteChat", account.EventChatDeleted},
	} {
		t.Run(string(c.fault), func(t *testing.T) {
			t.Parallel()
			o := newOrganizer(t)
			first := o.write(friend, mine)
			command := c.chat
			command.Chat, command.Key = friend, "key"
			o.setFaults(server.AppStateFaults{Patch: c.fault, PatchCount: 1})
			if err := o.do(&command); err == nil && c.fault == server.PatchReject {
				t.Fatal("a rejected patch succeeded")
			}
			second := o.write(friend, mine)
			o.must(o.do(&command))

			entries, err := o.session.appSync.Read(t.Context(), "regular_high", c.index)
			if err != nil || len(entries) != 1 || entries[0].Index[1] != server.LIDOf(friend)+"@lid" {
				t.Fatalf("got %v, %v; want one entry under the LID", entries, err)
			}
			covered := entries[0].Value.GetClearChatAction().GetMessageRange()
			if command.Delete {
				covered = entries[0].Value.GetDeleteChatAction().GetMessageRange()
			}
			if messages := covered.GetMessages(); len(messages) != 1 || messages[0].GetKey().GetID() != first {
				t.Errorf("got the range %v, want only %s", covered, first)
			}
			if view := o.view(); view.Verified != 1 || view.Chats[friend].Deleted != command.Delete {
				t.Errorf("the phone shows %+v after %d patches, want one", view.Chats[friend], view.Verified)
			}
			o.wantEvent(c.event, map[string]any{"chat": directChat})
			if got := o.unread(mine); !slices.Equal(got, []string{second}) {
				t.Errorf("the unread messages are %q, want only the later one", got)
			}

			o.eventually("a replay", func() bool { return o.do(&command) == nil && command.Replayed })
			command.BodyHash[0]++
			o.wantError(&command, account.ErrKeyReused)
		})
	}
}

func TestARetriedDeletionIsNotMistakenForAnEarlierOne(t *testing.T) {
	t.Parallel()
	o := newOrganizer(t)
	o.write(friend, mine)
	o.must(o.do(&account.ClearChat{Chat: friend, Delete: true, Key: "first"}))
	o.must(o.do(&account.ChangeChatSettings{Chat: friend, Pinned: new(true)}))

	second := account.ClearChat{Chat: friend, Delete: true, Key: "second"}
	o.setFaults(server.AppStateFaults{Patch: server.PatchReject, PatchCount: 1})
	if o.do(&second) == nil {
		t.Fatal("a rejected patch succeeded")
	}
	o.must(o.do(&second))

	if o.view().Chats[friend].Pinned {
		t.Error("the retry succeeded, but the chat is still pinned on the phone")
	}
}

func TestClearingOnThePhoneIsReported(t *testing.T) {
	t.Parallel()
	o := newOrganizer(t)
	o.onPhone(phone.AppStateChange{Chat: friend, Clear: true})
	o.wantEvent(account.EventChatCleared, map[string]any{"phone": friend, "include_starred": true})
	o.onPhone(phone.AppStateChange{Chat: friend, Delete: true})
	o.wantEvent(account.EventChatDeleted, map[string]any{"phone": friend})
}

func TestClearingKeepsStarsUnlessItIncludesThem(t *testing.T) {
	t.Parallel()
	o := newOrganizer(t)
	o.must(o.do(&account.StarMessage{Chat: friend, Of: account.Reference{ID: o.write(friend, mine)}, Starred: true}))
	for _, include := range []bool{false, true} {
		o.must(o.do(&account.ClearChat{Chat: friend, IncludeStarred: include, Key: fmt.Sprint(include)}))
		if stars := o.view().Starred; include != (len(stars) == 0) {
			t.Errorf("IncludeStarred is %v, and the phone shows the stars %+v", include, stars)
		}
	}
}
