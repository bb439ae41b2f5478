package sessions

import (
	"bytes"
	"encoding/json"
	"net/http"
	"regexp"
	"testing"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/phone"
	"session-manager/bench/measure/measuretest"
	"session-manager/bench/measure/testbed"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/lib/testwait"
)

// requestTables matches the statements of a request. It leaves out those of background work, whose number depends on the time taken.
var requestTables = regexp.MustCompile(`whatsmeow_|fences|sends|number|story_|opt_outs|new_chats|messages|receipts`)

func TestRequestsTakeNoStatementPerMember(t *testing.T) {
	const members, named, limit = 500, 250, 60
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	ctx, env := measuretest.Env(t, &built)
	tb, err := testbed.Start(ctx, env, testbed.Config{Store: cluster.Postgres, Nodes: 1, Standalone: true})
	must(err)
	defer func() { must(tb.Close()) }()

	numbers := []string{testbed.ProductOf(0)}
	var saved []phone.AddressBookEntry
	for i := range members - 1 {
		numbers = append(numbers, memberNumber(i))
		saved = append(saved, phone.AddressBookEntry{Number: memberNumber(i), Name: "Saved"})
	}
	for _, number := range numbers {
		_, err := tb.Emulator.AddPhone(ctx, number, "Member")
		must(err)
	}
	group, err := tb.Emulator.AddGroup(ctx, "Large", numbers)
	must(err)
	_, err = tb.NewAccounts(ctx, 1)
	must(err)

	saved[named-1].Name = "Last"
	must(tb.Emulator.SaveContacts(ctx, numbers[0], saved[:named]...))
	testwait.Eventually(t, "the address book", func() bool {
		body, _ := tb.FirstClient().Do(http.MethodGet, "/contacts?q=Last", 1, "", nil)
		return bytes.Contains(body, []byte("Last"))
	})

	// Otherwise the receipts for one request would count against the next.
	must(tb.Emulator.SetFault(ctx, fault.Fault{Kind: fault.Away, Number: "*"}))

	people := numbers[1 : 1+named]
	for _, request := range []struct {
		name, path string
		body       map[string]any
	}{
		{"a first text", "/send", map[string]any{"to": group, "message": "One"}},
		{"a new owner's first text", "/send", map[string]any{"to": group, "message": "Two"}},
		{"a status", "/stories", map[string]any{"to": people, "message": "Three"}},
		{"creating a group", "/groups", map[string]any{"subject": "New", "participants": people}},
		{"removing members", "/groups/" + group + "/participants", map[string]any{"action": "remove", "participants": people}},
		{"adding members", "/groups/" + group + "/participants", map[string]any{"action": "add", "participants": people}},
	} {
		must(tb.Drain(ctx)) // so that nothing is cached
		must(tb.StartAgain(ctx))
		must(tb.AwaitReady(ctx, 1))

		body, err := json.Marshal(request.body)
		must(err)
		count, list, err := tb.StatementsDuring(ctx, requestTables, func() error {
			_, err := tb.FirstClient().Do(http.MethodPost, request.path, 1, "", body)
			return err
		})
		must(err)

		t.Logf("%s took %d statements: %s", request.name, count, list)
		if count == 0 || count > limit {
			t.Errorf("%s: got %d statements, want 1 to %d", request.name, count, limit)
		}
	}
}
