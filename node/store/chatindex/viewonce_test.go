package chatindex_test

import (
	"fmt"
	"strings"
	"testing"

	"session-manager/node/account"
	"session-manager/node/store/storetest"
)

func TestViewOnceNoticeIsInTheChatUntilACopyReplacesIt(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, _, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		const group = "1@g.us"
		for i, step := range []struct{ put, shown string }{
			{"unknown", "unknown"}, {"unknown", "unknown"}, {"image", "image"}, {"unknown", "image"},
		} {
			in := storetest.Incoming("X", storetest.AnaLID, storetest.Ana, account.EventMessage)
			in.JSON, in.Provisional = fmt.Appendf(nil, `{"id":"X","chat":%q,"type":%q}`, group, step.put), step.put == "unknown"
			if err := a.Inbox.PutIncoming(ctx, in); err != nil {
				t.Fatalf("step %d: %v", i, err)
			}
			list, _, err := storetest.ChatReader(s).Messages(ctx, 5, []string{group}, "", 10)
			if err != nil || len(list) != 1 || !strings.Contains(string(list[0]), step.shown) {
				t.Errorf("step %d: the chat has %s, want one message of the type %s: %v", i, list, step.shown, err)
			}
		}
	})
}
