package emulator

import (
	"context"
	"errors"
	"slices"
	"testing"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/referee"
	"session-manager/node/lib/testwait"
)

// The iq fault rejects queries of one namespace and tag, with an optional backoff, or sends no response.
func TestIQFaultMatchesNamespaceAndTag(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	name, err := e.AddGroup("los dos", []string{ana, beto})
	if err != nil {
		t.Fatal(err)
	}
	group, err := types.ParseJID(name)
	if err != nil {
		t.Fatal(err)
	}
	c := pair(t, e, ana)
	inject := func(f fault.Fault) {
		t.Helper()
		f.Kind, f.Number, f.XMLNS = fault.IQ, ana, "w:g2"
		if err := e.SetFault(f); err != nil {
			t.Fatal(err)
		}
	}
	inject(fault.Fault{Tag: "query", Code: 429, Backoff: 7, Count: 1})
	inject(fault.Fault{Tag: "participating", Code: 500}) // coexists with the first fault
	_, err = c.GetGroupInfo(t.Context(), group)
	var iqErr *whatsmeow.IQError
	if !errors.As(err, &iqErr) || !errors.Is(err, whatsmeow.ErrIQRateOverLimit) || iqErr.ErrorNode.AttrGetter().Int("backoff") != 7 {
		t.Errorf("first query: got %v, want 429 with backoff 7", err)
	}
	if _, err := c.GetGroupInfo(t.Context(), group); err != nil {
		t.Errorf("second query: %v", err)
	}
	inject(fault.Fault{Tag: "query"})
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	ended := make(chan error, 1)
	go func() { _, err := c.GetGroupInfo(ctx, group); ended <- err }()
	testwait.Eventually(t, "the query to be dropped", func() bool {
		return slices.ContainsFunc(e.Events(0), func(ev referee.Event) bool { return ev.Kind == referee.KindUnheard })
	})
	cancel()
	if err := <-ended; !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
	if err := e.SetFault(fault.Fault{Kind: fault.IQ, Number: ana}); err == nil {
		t.Error("an iq fault without a namespace was accepted")
	}
}
