package store_test

import (
	"encoding/binary"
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

// wantNoWordsAt checks that the index has no hash of a word for these events.
func (f *searchFixture) wantNoWordsAt(sequences ...int64) {
	f.t.Helper()
	const size = account.SearchBlockSize
	for bucket := range int64(16) {
		storetest.Must(f.t, f.s.Search.ReadPostings(storetest.Context(f.t), 5, bucket, []int64{0, 1}, func(block int64, row []byte) {
			for raw := range slices.Chunk(row, 4) {
				posting := int64(binary.BigEndian.Uint32(raw))
				if sequence := block*size + posting%size; posting >= size && slices.Contains(sequences, sequence) {
					f.t.Errorf("bucket %d still has a word of event %d", bucket, sequence)
				}
			}
		}))
	}
}

func (f *searchFixture) eraseEva() {
	f.t.Helper()
	a, _ := storetest.Acquire(f.t, f.s, 5, 10)
	storetest.Must(f.t, a.Purge.ErasePerson(storetest.Context(f.t), []string{storetest.Eva.PN.String()}, func([]byte) {}))
}

func TestSearchStaysCompleteAfterAFrequentContactIsErased(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		const blocks = 20 // more than a search reads without the index
		f := newSearchFixture(t, url)
		for i := range blocks {
			f.put(account.EventMessage, fmt.Sprint("LEO", i), storetest.Leo, storetest.Leo.PN, `"text":"hola"`)
			f.put(account.EventMessage, fmt.Sprint("EVA", i), storetest.Eva, storetest.Eva.PN, `"text":"hola"`)
			f.nextBlock()
		}
		f.catchUp()
		for range blocks {
			storetest.Must(t, storetest.ErrorOf(f.index.Update(storetest.Context(t), 5)))
		}

		f.eraseEva()
		if found := strings.Fields(f.find(5, "hola")); len(found) != blocks {
			t.Errorf("found %s, want Leo's %d messages", found, blocks)
		}
	})
}

func TestErasedWordsLeaveTheSearchIndex(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		f := newSearchFixture(t, url)
		group := storetest.GroupJID
		f.put(account.EventMessage, "EVA", storetest.Eva, group, `"text":"hola secreto"`)
		f.put(account.EventMessage, "NUMBER", storetest.Leo, group, `"text":"hola `+storetest.Eva.PN.User+`"`)
		f.put(account.EventMessage, "LEO", storetest.Leo, group, `"text":"hola"`)
		// Even an invalid edit is indexed with the words of its target.
		f.put(account.EventEdited, "E1", storetest.Eva, group, `"text":"forged","refers_to":{"id":"LEO"}`)
		f.nextBlock()
		f.put(account.EventEdited, "E2", storetest.Leo, group, `"text":"forged","refers_to":{"id":"EVA"}`)
		f.nextBlock()
		f.put(account.EventMessage, "ALONE", storetest.Eva, group, `"text":"hola"`)
		f.nextBlock()
		f.put(account.EventMessage, "LAST", storetest.Leo, group, `"text":"hola"`)
		f.update("0", "1", "2")

		f.eraseEva()
		// A node that has read the block before the erasure must not store what it has read.
		stale := account.SearchBlock{Version: account.SearchVersion}
		storetest.Must(t, f.s.Search.PutBlock(storetest.Context(t), 5, stale, [][]byte{{1, 2, 0, 1}}, []int64{1, 2}))
		f.wantBlocks("0", "1")
		f.wantNoWordsAt(1, 2, 4, account.SearchBlockSize)

		for _, version := range []int{-account.SearchVersion, account.SearchVersion} {
			versions := storetest.Column(t, f.s, "SELECT DISTINCT version FROM search_terms")
			if got := f.find(5, "hola"); got != "LAST LEO NUMBER" || !slices.Equal(versions, []string{fmt.Sprint(version)}) {
				t.Errorf("found %q with the versions %s, want Leo's messages with %d", got, versions, version)
			}
			f.update("0", "1")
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
