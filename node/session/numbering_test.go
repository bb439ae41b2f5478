package session

import (
	"strings"
	"testing"
	"time"

	"session-manager/bench/emulator/phone"
	"session-manager/node/account"
)

// buttonMessage returns a message as the Cloud API's routes compose it. Each title is also the ID of its option.
func buttonMessage(to string, titles ...string) account.Message {
	c := &account.Choices{Kind: account.ButtonChoices, SharedSince: time.Now()}
	for _, title := range titles {
		c.Options = append(c.Options, account.Option{ID: title, Title: title})
	}
	return account.Message{To: to, Text: "Menu\n\n" + c.Lines(), Annotations: account.Annotations{Choices: c}}
}

// Consecutive button messages in a chat share one numbering, until the customer writes or enough time passes.
func TestButtonMessagesShareANumbering(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	fx.addNeighbor()
	ask := func(key string, request account.Message, want string) string {
		t.Helper()
		sent, err := fx.trySend(s, key, request)
		if err != nil {
			t.Fatalf("%s: %v", key, err)
		}
		if got := fx.waitShown(request.To, sent.MessageID); got.Text+got.Caption != "Menu\n\n"+want {
			t.Errorf("%s: the phone shows %q, want the options %q", key, got.Text+got.Caption, want)
		}
		acct.backdate(-time.Hour)
		return sent.MessageID
	}
	reply := func(text, quoted, option, question string) {
		t.Helper()
		if got, of := fx.choose(acct, text, quoted); got != option || of != question {
			t.Errorf("text %q quoting %q: got option %q of %q, want %q of %q", text, quoted, got, of, option, question)
		}
	}
	first := ask("first", buttonMessage(friend, "Sales", "Support", "Billing"), "1. Sales\n2. Support\n3. Billing")
	evas := ask("other chat", buttonMessage(neighbor, "Approve"), "1. Approve")
	withFile := buttonMessage(friend, "Cancel my plan", "Upgrade")
	withFile.File = fileOf("document", []byte("%PDF-1.4 plans"))
	second := ask("second", withFile, "4. Cancel my plan\n5. Upgrade")
	fx.mustSend(s, "note", account.Message{To: friend, Text: "Or:"})
	third := ask("third", buttonMessage(friend, "Other"), "6. Other")

	reply("1", "", "Sales", first)
	reply("4.", "", "Cancel my plan", second)
	reply("support", "", "Support", first)
	reply("6", "", "Other", third)
	reply("7", "", "", "")
	reply("5", first, "Upgrade", second)
	reply("1", third, "Sales", first)
	reply("1", evas, "", "") // that question was sent to someone else

	ask("after an answer", buttonMessage(friend, "Yes", "No"), "1. Yes\n2. No")
	native := buttonMessage(friend, "Maybe")
	native.Choices.SharedSince = time.Time{}
	ask("native", native, "1. Maybe")
	acct.backdate(time.Hour)
	ask("much later", buttonMessage(friend, "Today"), "1. Today")
	paced := buttonMessage(friend, "Tomorrow")
	paced.Choices.SharedSince = time.Now().Add(-2 * time.Hour)
	acct.backdate(time.Hour)
	ask("held back by the pace", paced, "2. Tomorrow")
}

func TestChangingOnePartLeavesTheOtherNumbers(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	first := fx.mustSend(s, "first", buttonMessage(friend, "Sales", "Support"))
	acct.backdate(-time.Hour)
	second := fx.mustSend(s, "second", buttonMessage(friend, "Billing", "Other"))
	want := func(options map[string]string) {
		t.Helper()
		for text, option := range options {
			for _, quoted := range []string{"", first, second} {
				if got, _ := fx.choose(acct, text, quoted); got != option {
					t.Errorf("text %q quoting %q: got option %q, want %q", text, quoted, got, option)
				}
			}
		}
	}

	edit := &account.Change{Kind: account.Edit, Of: account.Reference{ID: second}}
	fx.mustSend(s, "edit", account.Message{To: friend, Text: "Menu\n\n3. Returns\n4. Other", Change: edit})
	want(map[string]string{"1": "Sales", "3": "", "billing": "", "4": "Other"})

	fx.mustSend(s, "deletion", account.Message{To: friend, Change: &account.Change{Kind: account.Revoke, Of: edit.Of}})
	want(map[string]string{"2": "Support", "4": ""})
}

// A retry keeps its numbers, whatever has happened in the chat since.
func TestRetriedButtonsKeepTheirNumbers(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	fx.mustSend(s, "first", buttonMessage(friend, "Sales", "Support"))
	acct.backdate(-time.Hour)
	second := buttonMessage(friend, "Billing")
	fx.mustSend(s, "second", second)
	fx.receiveMessage(acct, friend, phone.SendRequest{To: mine, Text: "hello?"})
	acct.interrupt("second")
	fx.mustSend(s, "second", second)

	retry, _, _ := acct.StoredSend(t.Context(), "second")
	if !strings.Contains(retry.Event, `"Menu\n\n3. Billing"`) || retry.Annotations.Choices == nil || retry.Annotations.Choices.Offset != 2 {
		t.Errorf("the retry was sent as %s, want option 3", retry.Event)
	}
}
