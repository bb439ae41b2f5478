package store_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/events/search"
	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/storetest"
)

// searchFixture is account 5 with a search index.
type searchFixture struct {
	t     *testing.T
	s     *store.Store
	index *search.Index
	last  int64 // sequence number
}

func newSearchFixture(t *testing.T, url string) *searchFixture {
	s := storetest.Open(t, url, "n1")
	cfg := search.Config{Store: s.Search, Messages: storetest.ChatReader(s), CatchUp: s.Index.CatchUp, Log: storetest.DiscardLogger}
	return &searchFixture{t: t, s: s, index: search.New(cfg)}
}

// put stores an event from a person in a chat, as an earlier release would. fields are added to the payload.
func (f *searchFixture) put(event, id string, p storetest.Person, chat types.JID, fields string) {
	f.t.Helper()
	f.last++
	payload := fmt.Sprintf(`{"id":%q,"chat":"%s","from":"%s","phone":%q,"lid":"%s",%s}`, id, chat, p.PN, p.PN.User, p.LID, fields)
	storetest.Exec(f.t, f.s, fmt.Sprintf(`INSERT INTO events (cliente, sequence, id, event, happened_at, payload, node, generation, revision,
		created_at) VALUES (5, %d, 'evt_%[1]d', '%s', 1, '%s', 'old', 1, 1, %[1]d)`, f.last, event, payload))
}

// nextBlock skips to the start of the next block.
func (f *searchFixture) nextBlock() { f.last |= account.SearchBlockSize - 1 }

func (f *searchFixture) catchUp() {
	f.t.Helper()
	for complete := false; !complete; {
		var err error
		if complete, err = f.s.Index.CatchUp(storetest.Context(f.t), 5); err != nil {
			f.t.Fatal(err)
		}
	}
}

// update indexes all complete blocks, and checks which ones have rows then.
func (f *searchFixture) update(want ...string) {
	f.t.Helper()
	f.catchUp()
	if _, err := f.index.Update(storetest.Context(f.t), 5); err != nil {
		f.t.Fatal(err)
	}
	f.wantBlocks(want...)
}

func (f *searchFixture) wantBlocks(want ...string) {
	f.t.Helper()
	if got := storetest.Column(f.t, f.s, "SELECT DISTINCT block FROM search_terms ORDER BY block"); !slices.Equal(got, want) {
		f.t.Errorf("the indexed blocks are %s, want %s", got, want)
	}
}

// find returns the IDs of the messages that match, separated by spaces. It reads one per page.
func (f *searchFixture) find(c ownership.Cliente, text string, chats ...string) string {
	f.t.Helper()
	f.catchUp()
	phrases, err := search.ParsePhrases(text)
	var ids []string
	for q := (search.Query{Phrases: phrases, Chats: chats, Limit: 1}); err == nil; {
		var page search.Page
		page, err = f.index.Search(storetest.Context(f.t), c, q)
		for _, raw := range page.Messages {
			var m struct{ ID string }
			err = errors.Join(err, json.Unmarshal(raw, &m))
			ids = append(ids, m.ID)
		}
		if q.Cursor = page.Next; page.Next == "" {
			break
		}
	}
	if err != nil {
		f.t.Fatal(err)
	}
	return strings.Join(ids, " ")
}

func TestSearchFindsCurrentTextsWithAndWithoutItsIndex(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		f := newSearchFixture(t, url)
		f.put(account.EventMessage, "FILE", storetest.Eva, storetest.Eva.PN, `"caption":"pendiente","media":{"filename":"factura_0042.pdf"}`)
		f.put(account.EventMessage, "GONE", storetest.Eva, storetest.Eva.PN, `"text":"factura secreta"`)
		f.put(account.EventMessage, "GROUP", storetest.Leo, storetest.GroupJID, `"text":"La FACTURA está lista, 请把发票寄给我"`)
		f.put(account.EventMessage, "STATUS", storetest.Leo, types.StatusBroadcastJID, `"text":"factura"`)
		f.put(account.EventEdited, "E0", storetest.Leo, storetest.Leo.PN, `"text":"corregido","refers_to":{"id":"LATE"}`)
		f.nextBlock()
		f.put(account.EventReaction, "R", storetest.Leo, storetest.GroupJID, `"emoji":"x","refers_to":{"id":"GROUP"}`)
		f.update("0")
		f.nextBlock()
		f.last += account.SearchBlockSize // block 2 is empty
		f.put(account.EventEdited, "E1", storetest.Eva, storetest.Eva.PN, `"caption":"pagada","refers_to":{"id":"FILE"}`)
		f.put(account.EventEdited, "E2", storetest.Eva, storetest.GroupJID, `"text":"forged","refers_to":{"id":"GROUP"}`)
		f.put(account.EventRevoked, "D", storetest.Eva, storetest.Eva.PN, `"refers_to":{"id":"GONE"}`)
		f.put(account.EventMessage, "LATE", storetest.Leo, storetest.Leo.PN, `"text":"coregido"`) // it was decrypted after its edit
		f.nextBlock()
		f.put(account.EventMessage, "NEW", storetest.Leo, storetest.Leo.PN, `"text":"otra factura"`)
		check := func() {
			t.Helper()
			for text, want := range map[string]string{
				"": "NEW LATE GROUP GONE FILE", "factura": "NEW GROUP FILE", "pagada factura_0042.pdf": "FILE", "esta 发票": "GROUP",
				"corregido": "LATE", "coregido": "", "pendiente": "", "secreta": "", "forged": "",
			} {
				if got := f.find(5, text); got != want {
					t.Errorf("%q finds %q, want %q", text, got, want)
				}
			}
			if got := f.find(5, "factura", storetest.Eva.PN.String(), storetest.Eva.LID.String()); got != "FILE" {
				t.Errorf("Eva's chat has %q", got)
			}
			if got := f.find(6, "factura"); got != "" {
				t.Errorf("another account finds %q", got)
			}
		}
		check()
		f.update("0", "1", "3")
		check()
	})
}

func TestSearchTermsGoWithTheirEvents(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		f := newSearchFixture(t, url)
		for _, ids := range [][]string{{"A", "B"}, {"C"}, {"D"}} {
			for _, id := range ids {
				f.put(account.EventMessage, id, storetest.Eva, storetest.Eva.PN, `"text":"hola"`)
			}
			f.nextBlock()
		}
		f.update("0", "1")
		for _, step := range []struct {
			found  string
			blocks []string
		}{{"D C B", []string{"0", "1"}}, {"D C", []string{"1"}}, {"D", nil}} {
			if _, err := f.s.Pruner.PruneEvents(storetest.Context(t), time.Hour, 1); err != nil {
				t.Fatal(err)
			}
			f.wantBlocks(step.blocks...)
			if got := f.find(5, "hola"); got != step.found {
				t.Errorf("found %q, want %q", got, step.found)
			}
		}
	})
}

func TestDeletingAPersonDropsTheSearchTermsOfTheirBlocks(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		f, ctx := newSearchFixture(t, url), storetest.Context(t)
		f.put(account.EventMessage, "EVA", storetest.Eva, storetest.Eva.PN, `"text":"hola secreto"`)
		for _, text := range []string{"hola", "hola " + storetest.Eva.PN.User, "hola", "hola"} {
			f.put(account.EventMessage, fmt.Sprint("LEO", f.last), storetest.Leo, storetest.Leo.PN, `"text":"`+text+`"`)
			f.nextBlock()
		}
		f.update("0", "1", "2")
		a, _ := storetest.Acquire(t, f.s, 5, 10)
		if err := a.Purge.ErasePerson(ctx, []string{storetest.Eva.PN.String()}, func([]byte) {}); err != nil {
			t.Fatal(err)
		}
		f.wantBlocks("2")
		// A node that has read the block before the deletion must not store what it has read.
		if err := f.s.Search.PutBlock(ctx, 5, account.SearchBlock{}, [][]byte{{1, 2, 3, 4}}, []int64{1, 2}); err != nil {
			t.Fatal(err)
		}
		f.wantBlocks("2")
		f.update("0", "1", "2")
		if all, secret, number := f.find(5, "hola"), f.find(5, "secreto"), f.find(5, storetest.Eva.PN.User); len(strings.Fields(all)) != 4 ||
			secret+number != "" {
			t.Errorf("found %q, %q and %q, want only Leo's four messages", all, secret, number)
		}
	})
}

func TestBlocksOfAnEarlierVersionAreSearchedAndIndexedAgain(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		f := newSearchFixture(t, url)
		f.put(account.EventMessage, "CITY", storetest.Eva, storetest.Eva.PN, `"text":"Łódź"`)
		f.nextBlock()
		f.put(account.EventMessage, "LAST", storetest.Eva, storetest.Eva.PN, `"text":"hola"`)
		f.update("0")
		storetest.Exec(t, f.s, "UPDATE search_terms SET version = 0, postings = $1", []byte{255, 255, 255, 255})

		for _, want := range []string{"0", fmt.Sprint(account.SearchVersion)} {
			versions := storetest.Column(t, f.s, "SELECT DISTINCT version FROM search_terms")
			if got := f.find(5, "lodz"); got != "CITY" || !slices.Equal(versions, []string{want}) {
				t.Errorf("found %q with the versions %s, want CITY with %s", got, versions, want)
			}
			f.update("0")
		}
	})
}
