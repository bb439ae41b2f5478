package session

import (
	"log/slog"
	"regexp"
	"slices"
	"strings"
	"testing"

	"go.mau.fi/whatsmeow/appstate"

	"session-manager/bench/emulator"
)

// variableSyncValues matches the parts of an app state query that change with each patch.
var variableSyncValues = regexp.MustCompile(`(version=|patch: ).*`)

// syncQueryForms calls send, and returns the distinct forms of the app state queries that arrive meanwhile.
func (tap *stanzaTap) syncQueryForms(fx *fixture, send func()) (forms []string) {
	const kind = "w:sync:app:state set"
	tap.capture(fx, kind, send)
	tap.mu.Lock()
	defer tap.mu.Unlock()
	for _, n := range tap.seen {
		form := strings.Join(linesOf("", n), "\n")
		if kindOfStanza(n) == kind && strings.Contains(form, "name="+string(labelCollection)+"\n") {
			forms = append(forms, variableSyncValues.ReplaceAllString(form, "${1}VALUE"))
		}
	}
	slices.Sort(forms)
	return slices.Compact(forms)
}

// Package appsync writes its own queries. Like those in TestHandWrittenStanzasMatchWhatsmeows, they must look like whatsmeow's.
func TestAppStateQueriesMatchWhatsmeows(t *testing.T) {
	t.Parallel()
	var tap stanzaTap
	fx := newFixtureWithOptions(t, slog.New(slog.DiscardHandler), emulator.Options{FewPrekeys: true, Tap: tap.add})
	a := syncedAccountOn(fx)
	ours := tap.syncQueryForms(fx, func() {
		a.must(a.writeLabel("1", "New"))
		a.must(a.writeLabel("1", "Paid"))
	})
	theirs := tap.syncQueryForms(fx, func() {
		a.must(a.session.client.FetchAppState(t.Context(), labelCollection, true, false))
		a.must(a.session.client.SendAppState(t.Context(), appstate.BuildLabelEdit("1", "Late", 1, false)))
	})
	if len(theirs) != 3 || !slices.Equal(ours, theirs) {
		t.Errorf("got the queries\n%q\nwant whatsmeow's full fetch, incremental fetch and patch:\n%q", ours, theirs)
	}
}
