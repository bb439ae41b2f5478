package lookup

import (
	"errors"
	"testing"
	"time"

	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/types"
)

type (
	node  = waBinary.Node
	attrs = waBinary.Attrs
)

func response(result, list []node) *node {
	return &node{Tag: "iq", Content: []node{{Tag: "usync", Content: []node{{Tag: "result", Content: result}, {Tag: "list", Content: list}}}}}
}

func row(requested, kind string, a attrs, content ...node) node {
	contact := node{Tag: "contact", Attrs: attrs{"type": kind}, Content: []byte(requested)}
	return node{Tag: "user", Attrs: a, Content: append([]node{contact}, content...)}
}

// Rows come in any order, some without an address, and some are missing. The queried number in a row identifies it.
func TestReadMatchesRowsByRequestedNumber(t *testing.T) {
	lid, pn := types.NewJID("9001", types.HiddenUserServer), types.NewJID("5491155550001", types.DefaultUserServer)
	found, err := Read(response(nil, []node{
		row("+3", "out", nil),
		row("+541155550001@c.us", "in", attrs{"jid": lid, "pn_jid": pn}, node{Tag: "username", Content: []byte("eva")}),
		row("+4", "in", attrs{"jid": types.NewJID("4", types.DefaultUserServer)}),
		row("+5", "in", nil),
		{Tag: "user", Attrs: attrs{"jid": pn}},
		row("+6", "in", attrs{"jid": lid}), // not part of the query
	}), []string{"541155550001", "2", "3", "4", "5"})
	if err != nil || len(found) != 5 {
		t.Fatal(found, err)
	}
	for number, want := range map[string]Registration{
		"541155550001": {Phone: "5491155550001", LID: "9001", Username: "eva"}, "2": {}, "3": {}, "4": {Phone: "4"}, "5": {Phone: "5"},
	} {
		if got := found[number]; got.Registration != want || got.Err != nil {
			t.Errorf("%s: got %+v, want %+v", number, got, want)
		}
	}
}

// An error inside a result doesn't mean that a number has no account, and a malformed response is an error.
func TestReadReportsErrors(t *testing.T) {
	errNode := node{Tag: "error", Attrs: attrs{"code": "429", "text": "rate-overlimit", "backoff": "7"}}
	_, err := Read(response([]node{{Tag: "contact", Content: []node{errNode}}}, nil), []string{"1"})
	var r *RejectedError
	if !errors.As(err, &r) || r.Code != 429 || r.Backoff != 7*time.Second {
		t.Error(err)
	}
	one := node{Tag: "user", Content: []node{{Tag: "contact", Content: []node{errNode}}}}
	found, err := Read(response(nil, []node{row("+1", "in", nil), one, row("+3", "out", nil)}), []string{"1", "2", "3"})
	if err != nil || !found["1"].Exists() || !errors.As(found["2"].Err, &r) || found["3"].Err != nil || found["3"].Exists() {
		t.Error(found, err)
	}
	for _, n := range []*node{{Tag: "iq"}, {Tag: "iq", Content: []node{{Tag: "usync"}}}} {
		if found, err := Read(n, []string{"1"}); err == nil {
			t.Error(found)
		}
	}
}

func TestThrottledNamesQueryStartsTheBackoff(t *testing.T) {
	resp := node{Tag: "error", Attrs: attrs{"code": "429", "backoff": "3600"}}
	for _, tag := range []string{"username", "result", "usync", "iq"} {
		resp = node{Tag: tag, Content: []node{resp}}
	}

	var r Resolver
	queries := 0
	for range 2 {
		err := r.WithBackoff(func() error {
			queries++
			_, err := ReadNames(&resp)
			return err
		})
		if !errors.As(err, new(*ThrottledError)) || queries != 1 {
			t.Errorf("got %v after %d queries, want throttling after one", err, queries)
		}
	}
}

func TestOnlyRowAnswersAQueryForOneNumber(t *testing.T) {
	const asked = "541155550001"
	pn := types.NewJID("5491155550001", types.DefaultUserServer)
	for kind, want := range map[string]string{"in": pn.User, "out": ""} {
		for _, echoed := range []string{"", "+" + pn.User} {
			found, err := Read(response(nil, []node{row(echoed, kind, attrs{"jid": pn})}), []string{asked})
			if err != nil || found[asked].Phone != want {
				t.Errorf("a row of type %s for %q: got %+v, %v", kind, echoed, found, err)
			}
		}
	}
}
