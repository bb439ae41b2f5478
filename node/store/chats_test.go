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

// TestScanBackward checks that a scan returns the events in the requested range, newest first, whose payloads contain
// one of the words.
func TestScanBackward(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		s, ctx := openStore(t, url, "n1"), testContext(t)
		if first, last, err := s.Events.SequenceRange(ctx, 5); first != 0 || last != 0 || err != nil {
			t.Errorf("an empty log has sequences %d to %d, %v", first, last, err)
		}
		a, _ := acquire(t, s, 5, 10)
		other, _ := acquire(t, s, 6, 10)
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
		if first, last, err := s.Events.SequenceRange(ctx, 5); first != 1 || last != 5 || err != nil {
			t.Errorf("the log has sequences %d to %d, want 1 to 5: %v", first, last, err)
		}
		sequences := func(events []account.Event, err error) (list []int64) {
			t.Helper()
			if err != nil {
				t.Fatal(err)
			}
			for _, e := range events {
				if e.Name != account.EventMessage || len(e.Payload) == 0 {
					t.Errorf("got %+v", e)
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
			list, end, err := s.Events.ScanBackward(ctx, 5, c.first, c.before, c.words)
			if got := sequences(list, err); !slices.Equal(got, c.want) || end != c.first {
				t.Errorf("%+v: got %d, ending at %d", c, got, end)
			}
		}
		if got := sequences(s.Events.EventsAt(ctx, 5, []int64{1, 3, 77})); !slices.Equal(got, []int64{3, 1}) {
			t.Errorf("got events %d, want 3 and 1", got)
		}
		for i := range 5 { // sequences 6 to 10
			in := incoming(fmt.Sprint("LARGE", i), ana, "", "message")
			in.JSON = []byte(`{"text":"` + strings.Repeat("ñ", eventlog.MaxScanBytes/5) + `"}`)
			if err := a.Inbox.PutIncoming(ctx, in); err != nil {
				t.Fatal(err)
			}
		}
		if list, end, err := s.Events.ScanBackward(ctx, 5, 1, 100, nil); !slices.Equal(sequences(list, err), []int64{10, 9, 8}) || end != 8 {
			t.Errorf("large events: got %d, ending at %d; want 10, 9 and 8", sequences(list, err), end)
		}
	})
}

func TestAcksReturnsTheHighestAckOfEachMessage(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		s, ctx := openStore(t, url, "n1"), testContext(t)
		a, _, e := recordedAccount(t, s, 5, 10)
		for i, r := range []account.Receipt{
			receipt("M", "", account.AckServer), receipt("M", "7@lid", account.AckRead), receipt("N", "", account.AckError),
			receipt("O", "", account.AckError), receipt("O", "", account.AckServer),
		} {
			a.Log.RecordReceipt(r)
			e.waitFor(t, "a receipt", func() bool { return len(e.names()) == i+1 })
		}
		want := map[string]account.Ack{"M": account.AckRead, "N": account.AckError, "O": account.AckServer}
		if got, err := s.Events.Acks(ctx, 5, []string{"M", "N", "O", "P"}); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("got %v, %v", got, err)
		}
		if got, err := s.Events.Acks(ctx, 5, nil); err != nil || len(got) != 0 {
			t.Errorf("without IDs: %v, %v", got, err)
		}
	})
}

func TestPeopleHidesNumbersKnownToOtherAccounts(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		s, ctx := openStore(t, url, "n1"), testContext(t)
		lid, pn := lidNumber(1), phoneNumber(1)
		_, informed, _ := pairedAccount(t, s, 51, 10, phoneNumber(9000).User)
		_, uninformed, _ := pairedAccount(t, s, 52, 10, phoneNumber(9001).User)
		if err := informed.LIDs.PutLIDMapping(ctx, lid, pn); err != nil {
			t.Fatal(err)
		}
		if err := informed.Contacts.PutContactName(ctx, pn, "Ana", "Ana Roja"); err != nil {
			t.Fatal(err)
		}
		if _, _, err := uninformed.Contacts.PutPushName(ctx, lid, "anita"); err != nil {
			t.Fatal(err)
		}
		stranger := account.Person{LID: lidNumber(2).String()}
		for _, c := range []struct {
			phones, lids         []string
			informed, uninformed []account.Person
		}{
			{nil, []string{lid.String(), stranger.LID}, []account.Person{{Phone: pn.User, LID: lid.String(), Name: "Ana Roja"}, stranger},
				[]account.Person{{LID: lid.String(), Name: "anita"}, stranger}},
			{[]string{pn.User, "12345"}, nil, []account.Person{{Phone: pn.User, LID: lid.String(), Name: "Ana Roja"}, {Phone: "12345"}},
				[]account.Person{{Phone: pn.User}, {Phone: "12345"}}},
			{nil, nil, []account.Person{}, []account.Person{}},
		} {
			if got, err := s.Contacts.People(ctx, 51, c.phones, c.lids); err != nil || !slices.Equal(got, c.informed) {
				t.Errorf("the account that knows the number got %+v, %v", got, err)
			}
			if got, err := s.Contacts.People(ctx, 52, c.phones, c.lids); err != nil || !slices.Equal(got, c.uninformed) {
				t.Errorf("the other account got %+v, %v", got, err)
			}
		}
	})
}

// TestChatsAreReadFromTheLog checks that chats and messages are read from a real log, and that a person has one chat
// before and after the account learns their number.
func TestChatsAreReadFromTheLog(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		s, ctx := openStore(t, url, "n1"), testContext(t)
		a, device, _ := pairedAccount(t, s, 51, 10, phoneNumber(9000).User)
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

		reader := chatReader(s)
		list, next, err := reader.Chats(ctx, 51, "", 1)
		if err != nil || len(list) != 1 || list[0].Chat != pn.String() || list[0].Unread != 2 || next == "" {
			t.Fatalf("got %+v, %q, %v", list, next, err)
		}
		if list, next, err = reader.Chats(ctx, 51, next, 1); err != nil || len(list) != 1 || list[0].Chat != "120363@g.us" || next != "" {
			t.Fatalf("got %+v, %q, %v", list, next, err)
		}
		for _, name := range []string{pn.String(), lid.String()} {
			messages, next, err := reader.Messages(ctx, 51, []string{name}, "", 1)
			if err != nil || len(messages) != 1 || !strings.Contains(string(messages[0]), `"M2"`) || next == "" {
				t.Fatalf("%s: %s, %q, %v", name, messages, next, err)
			}
			messages, next, err = reader.Messages(ctx, 51, []string{name}, next, 1)
			if err != nil || len(messages) != 1 || !strings.Contains(string(messages[0]), `"edited":{"text":"new"`) || next != "" {
				t.Errorf("%s: %s, %q, %v", name, messages, next, err)
			}
		}
	})
}
