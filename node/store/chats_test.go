package store

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/store/eventlog"
)

// TestBack checks that a log is read backwards, within the numbers that are asked for, and only where a payload has one of the words.
func TestBack(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		s, ctx := open(t, url, "n1"), deadline(t)
		if first, last, err := s.Events.Numbers(ctx, 5); first != 0 || last != 0 || err != nil {
			t.Errorf("an empty log has %d to %d, %v", first, last, err)
		}
		a, _ := own(t, s, 5, 10)
		other, _ := own(t, s, 6, 10)
		for i, chat := range []string{"111", "222", "333", "111"} {
			in := incoming(fmt.Sprint("M", i), ana, "", "message")
			in.JSON = []byte(`{"chat":"` + chat + `"}`)
			if err := a.Inbox.PutIncoming(ctx, in); err != nil {
				t.Fatal(err)
			}
			if err := other.Inbox.PutIncoming(ctx, in); err != nil {
				t.Fatal(err)
			}
		}
		if err := a.Log.Put(ctx, account.EventStatus, time.Now(), []byte(`{"chat":"111"}`)); err != nil {
			t.Fatal(err)
		}
		if first, last, err := s.Events.Numbers(ctx, 5); first != 1 || last != 5 || err != nil {
			t.Errorf("the log has %d to %d, %v", first, last, err)
		}
		numbers := func(events []account.Event, err error) (list []int64) {
			t.Helper()
			if err != nil {
				t.Fatal(err)
			}
			for _, e := range events {
				if e.Name != account.EventMessage || len(e.Payload) == 0 {
					t.Errorf("%+v", e)
				}
				list = append(list, e.Sequence)
			}
			return list
		}
		for _, c := range []struct {
			first, before int64
			words         []string
			want          []int64
		}{
			{1, 100, nil, []int64{4, 3, 2, 1}},
			{2, 4, nil, []int64{3, 2}},
			{1, 100, []string{"111"}, []int64{4, 1}},
			{1, 100, []string{"111", "000", "222"}, []int64{4, 2, 1}},
			{1, 1, nil, nil},
		} {
			list, end, err := s.Events.Back(ctx, 5, c.first, c.before, c.words)
			if got := numbers(list, err); !slices.Equal(got, c.want) || end != c.first {
				t.Errorf("%+v: %d, down to %d", c, got, end)
			}
		}
		if got := numbers(s.Events.Pick(ctx, 5, []int64{1, 3, 77})); !slices.Equal(got, []int64{3, 1}) {
			t.Errorf("picked %d", got)
		}
		for i := range 5 { // numbers 6 to 10
			in := incoming(fmt.Sprint("LARGE", i), ana, "", "message")
			in.JSON = []byte(`{"text":"` + strings.Repeat("ñ", eventlog.MaxScanBytes/5) + `"}`)
			if err := a.Inbox.PutIncoming(ctx, in); err != nil {
				t.Fatal(err)
			}
		}
		if list, end, err := s.Events.Back(ctx, 5, 1, 100, nil); !slices.Equal(numbers(list, err), []int64{10, 9, 8}) || end != 8 {
			t.Errorf("of large events it read %d, down to %d", numbers(list, err), end)
		}
	})
}

// TestAcksOfMany checks that the furthest receipt of each message counts.
func TestAcksOfMany(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		s, ctx := open(t, url, "n1"), deadline(t)
		a, _, e := listening(t, s, 5, 10)
		for i, r := range []account.Receipt{
			receipt("M", "", account.AckServer), receipt("M", "7@lid", account.AckRead), receipt("N", "", account.AckError),
			receipt("O", "", account.AckError), receipt("O", "", account.AckServer),
		} {
			a.Log.Receipt(r)
			e.until(t, "a receipt", func() bool { return len(e.names()) == i+1 })
		}
		want := map[string]account.Ack{"M": account.AckRead, "N": account.AckError, "O": account.AckServer}
		if got, err := s.Events.Acks(ctx, 5, []string{"M", "N", "O", "P"}); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%v, %v", got, err)
		}
		if got, err := s.Events.Acks(ctx, 5, nil); err != nil || len(got) != 0 {
			t.Errorf("of none: %v, %v", got, err)
		}
	})
}

// TestPeopleAsTheAccountKnowsThem checks that a number that WhatsApp has disclosed to one account is not shown to another.
func TestPeopleAsTheAccountKnowsThem(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		s, ctx := open(t, url, "n1"), deadline(t)
		lid, pn := lidNumber(1), phoneNumber(1)
		_, told, _ := paired(t, s, 51, 10, phoneNumber(9000).User)
		_, untold, _ := paired(t, s, 52, 10, phoneNumber(9001).User)
		if err := told.LIDs.PutLIDMapping(ctx, lid, pn); err != nil {
			t.Fatal(err)
		}
		if err := told.Contacts.PutContactName(ctx, pn, "Ana", "Ana Roja"); err != nil {
			t.Fatal(err)
		}
		if _, _, err := untold.Contacts.PutPushName(ctx, lid, "anita"); err != nil {
			t.Fatal(err)
		}
		stranger := account.Person{LID: lidNumber(2).String()}
		for _, c := range []struct {
			phones, lids []string
			told, untold []account.Person
		}{
			{nil, []string{lid.String(), stranger.LID}, []account.Person{{Phone: pn.User, LID: lid.String(), Name: "Ana Roja"}, stranger},
				[]account.Person{{LID: lid.String(), Name: "anita"}, stranger}},
			{[]string{pn.User, "12345"}, nil, []account.Person{{Phone: pn.User, LID: lid.String(), Name: "Ana Roja"}, {Phone: "12345"}},
				[]account.Person{{Phone: pn.User}, {Phone: "12345"}}},
			{nil, nil, []account.Person{}, []account.Person{}},
		} {
			if got, err := s.Contacts.People(ctx, 51, c.phones, c.lids); err != nil || !slices.Equal(got, c.told) {
				t.Errorf("who was told has %+v, %v", got, err)
			}
			if got, err := s.Contacts.People(ctx, 52, c.phones, c.lids); err != nil || !slices.Equal(got, c.untold) {
				t.Errorf("who was not has %+v, %v", got, err)
			}
		}
	})
}

// TestChatsOfALog checks that chats and messages come out of a real log, and that a person is one chat before and after the account learns
// their number.
func TestChatsOfALog(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		s, ctx := open(t, url, "n1"), deadline(t)
		a, device, _ := paired(t, s, 51, 10, phoneNumber(9000).User)
		lid, pn := lidNumber(1), phoneNumber(1)
		put := func(event, id, fields string) {
			t.Helper()
			in := incoming(id, lid.String(), "", "message")
			in.Event, in.JSON = event, []byte(`{"id":"`+id+`","lid":"`+lid.String()+`",`+fields+`}`)
			if err := a.Inbox.PutIncoming(ctx, in); err != nil {
				t.Fatal(err)
			}
		}
		put("message", "M1", `"phone":null,"chat":"`+lid.String()+`"`)
		put("message", "G1", `"phone":null,"chat":"120363@g.us"`)
		if err := device.LIDs.PutLIDMapping(ctx, lid, pn); err != nil {
			t.Fatal(err)
		}
		known := `"phone":"` + pn.User + `","chat":"` + pn.String() + `"`
		put("message", "M2", known)
		put("message.edited", "E1", known+`,"refers_to":{"id":"M1"},"text":"new"`)

		read := chatReader(s)
		list, next, err := read.Chats(ctx, 51, "", 1)
		if err != nil || len(list) != 1 || list[0].Chat != pn.String() || list[0].Unread != 2 || next == "" {
			t.Fatalf("%+v, %q, %v", list, next, err)
		}
		if list, next, err = read.Chats(ctx, 51, next, 1); err != nil || len(list) != 1 || list[0].Chat != "120363@g.us" || next != "" {
			t.Fatalf("%+v, %q, %v", list, next, err)
		}
		for _, name := range []string{pn.String(), lid.String()} {
			messages, next, err := read.Messages(ctx, 51, []string{name}, "", 1)
			if err != nil || len(messages) != 1 || !strings.Contains(string(messages[0]), `"M2"`) || next == "" {
				t.Fatalf("%s: %s, %q, %v", name, messages, next, err)
			}
			messages, next, err = read.Messages(ctx, 51, []string{name}, next, 1)
			if err != nil || len(messages) != 1 || !strings.Contains(string(messages[0]), `"edited":{"text":"new"`) || next != "" {
				t.Errorf("%s: %s, %q, %v", name, messages, next, err)
			}
		}
	})
}
