package conversations

import (
	"context"
	"log/slog"
	"slices"
	"testing"
	"time"

	"session-manager/bench/measure"
	"session-manager/bench/measure/report"
	"session-manager/bench/testkit/testbin"
)

func TestConversations(t *testing.T) {
	testbin.Slow(t)
	into := &report.Scenario{}
	bin := built.Dir(t) // build before the timeout starts
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
	defer cancel()
	s := &Conversations{Stores: []string{"sqlite", "postgres"}, Events: 3000, Chats: 180, Short: 600, Requests: 3}
	err := s.Run(ctx, measure.Env{BinDir: bin, Dir: t.TempDir(), Rounds: 2, Log: slog.New(slog.DiscardHandler),
		Step: func(done, total int, what string) { t.Logf("%d of %d: %s", done, total, what) }}, into)
	if err != nil {
		t.Fatal(err)
	}
	ratios := 0
	for _, f := range into.Figures {
		t.Logf("%s: %.3g %s", f.Name, f.Values, f.Unit)
		switch {
		case f.Unit == "x" && len(f.Values) == 2 && slices.Min(f.Values) > 0:
			ratios++
		case f.Unit == "" && !f.Met():
			t.Errorf("%s: got %v, want none", f.Name, f.Values)
		}
	}
	if ratios != 12 {
		t.Errorf("got %d ratios, want six for each database", ratios)
	}
}
