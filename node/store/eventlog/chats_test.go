package eventlog_test

import (
	"reflect"
	"slices"
	"testing"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/store/storetest"
)

func TestAcksReturnsTheHighestAckOfEachMessage(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, _, e := storetest.RecordedAccount(t, s, 5, 10)
		for i, r := range []account.Receipt{
			receipt("M", "", account.AckServer), receipt("M", "7@lid", account.AckRead), receipt("N", "", account.AckError),
			receipt("O", "", account.AckError), receipt("O", "", account.AckServer),
		} {
			a.Log.RecordReceipt(r)
			e.WaitFor(t, "a receipt", func() bool { return len(e.Names()) == i+1 })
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
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		lid, pn := storetest.LID(1), storetest.Phone(1)
		_, informed, _ := storetest.PairedAccount(t, s, 51, 10, storetest.Phone(9000).User)
		_, uninformed, _ := storetest.PairedAccount(t, s, 52, 10, storetest.Phone(9001).User)
		if err := informed.LIDs.PutLIDMapping(ctx, lid, pn); err != nil {
			t.Fatal(err)
		}
		if err := informed.Contacts.PutContactName(ctx, pn, "Ana", "Ana Roja"); err != nil {
			t.Fatal(err)
		}
		if _, _, err := uninformed.Contacts.PutPushName(ctx, lid, "anita"); err != nil {
			t.Fatal(err)
		}
		stranger := account.NamedPerson{Person: address.Person{LID: storetest.LID(2).String()}}
		for _, c := range []struct {
			phones, lids         []string
			informed, uninformed []account.NamedPerson
		}{
			{nil, []string{lid.String(), stranger.LID},
				[]account.NamedPerson{{Person: address.Person{Phone: pn.User, LID: lid.String()}, Name: "Ana Roja"}, stranger},
				[]account.NamedPerson{{Person: address.Person{LID: lid.String()}, Name: "anita", PushName: "anita"}, stranger}},
			{[]string{pn.User, "12345"}, nil,
				[]account.NamedPerson{{Person: address.Person{Phone: pn.User, LID: lid.String()}, Name: "Ana Roja"},
					{Person: address.Person{Phone: "12345"}}},
				[]account.NamedPerson{{Person: address.Person{Phone: pn.User}}, {Person: address.Person{Phone: "12345"}}}},
			{nil, nil, []account.NamedPerson{}, []account.NamedPerson{}},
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
