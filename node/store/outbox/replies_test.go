package outbox_test

import (
	"testing"

	"session-manager/node/account"
)

func TestOnlyAnEarlierReplyBlocksAReply(t *testing.T) {
	onOutbox(t, func(t *testing.T, f *outboxFixture) {
		f.Add("a1")
		if f.status().HasReplies {
			t.Error("an ordinary item counts as a reply")
		}
		for _, name := range []string{"a2", "b1", "b2", "c1", "d1", "e1"} {
			f.Add(name, func(r *account.OutboxRequest) { r.IsReply = true })
		}
		f.Cancel("c1")
		f.endTurn(f.postponed("a1", inHours(2)), f.postponed("b1", inHours(2)), f.held("d1", inHours(0)))

		due, err := f.Account.Outbox.DueReplies(f.Ctx, inHours(1), 10)
		f.Check(err)
		if len(due) != 2 || due[0].To != "a2" || due[1].To != "e1" || !due[0].IsReply || !f.status().HasReplies {
			t.Errorf("got %+v, want the replies a2 and e1", due)
		}
	})
}
