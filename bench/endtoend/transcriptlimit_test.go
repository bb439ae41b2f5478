package endtoend_test

import (
	"strings"
	"testing"

	"session-manager/bench/testkit/cluster"
	"session-manager/node/ownership"
)

func (f *fixture) transcribedSeconds(c ownership.Cliente) (sum int) {
	f.t.Helper()
	var report struct {
		Usage []struct {
			Seconds int `json:"transcribed_seconds"`
		}
	}

	f.mustDo(f.runningNode(), "GET", "/usage?since=2020-01-01", c, nil, 200, &report)
	for _, row := range report.Usage {
		sum += row.Seconds
	}
	return sum
}

func TestClusterTranscribesOnceAndKeepsOneCount(t *testing.T) {
	t.Parallel()
	provider := startTranscriber(t)
	f := startCluster(t, 1, cluster.Options{Nodes: 3, Store: cluster.Postgres, NodeArgs: []string{provider.flag, "--transcribe-minutes=1"}})
	c := f.accounts[0]
	n := f.nonOwner(c)
	askEveryNode := func(id string, status int, calls int32, seconds int) {
		t.Helper()
		for _, asked := range f.Nodes() {
			f.mustDo(asked, "GET", transcriptPath(id), c, nil, status, nil)
		}
		if got, counted := provider.calls.Swap(0), f.transcribedSeconds(c); got != calls || counted != seconds {
			t.Errorf("got %d requests to the provider and %d seconds, want %d and %d", got, counted, calls, seconds)
		}
	}

	f.patchSettings(n, c, settings{"transcription": "auto"})
	first := f.receive(c, f.ana, spokenNote(cluster.NumberOf(c), 40))
	second := f.receive(c, f.ana, spokenNote(cluster.NumberOf(c), 30))
	third := f.receive(c, f.ana, spokenNote(cluster.NumberOf(c), 10))
	askEveryNode(first, 200, 1, 40)

	f.mustDo(n, "POST", "/session/stop", c, nil, 200, nil)
	askEveryNode(third, 200, 1, 50)

	for _, restarted := range f.Nodes() {
		f.switchProgram(restarted, currentProgram(t))
	}
	f.must(waitForRing(waitCtx(t), f.Cluster))
	askEveryNode(second, 429, 0, 50)
	f.waitBodyAt(n, "/cluster", `"possible":true,"release":"1.1"`)

	f.mustDo(n, "PATCH", "/session/plan", c, object{"transcribe_minutes_per_day": 0}, 400, nil)
	f.mustDo(n, "PATCH", "/session/plan", c, object{"transcribe_minutes_per_day": 2}, 200, nil)
	askEveryNode(second, 200, 1, 80)
	f.waitBodyAt(n, "/usage?format=csv", ",80\r\n")
	f.waitBodyAt(n, "/audit", "the limit transcribe_minutes_per_day")
}

func TestProvidersRejectionIsFinal(t *testing.T) {
	t.Parallel()
	provider := startTranscriber(t)
	provider.lacksModel.Store(true)
	f := startChatKeyFixture(t, provider.flag)
	f.asOperator("PATCH", "/session/settings", object{"transcription": "auto"})
	note := f.write(f.ana, spokenNote(f.own, 1))

	const cause = "model_not_found; check --transcribe-model"
	f.want(424, "GET", transcriptPath(note), nil, "TRANSCRIPTION_FAILED", `"retryable":false`, cause)

	result := f.want(200, "POST", "/mcp", toolRequest("get_file", object{"message_id": note}), `"type":"audio"`, cause)
	if strings.Contains(result, "Try again") {
		t.Error("get_file advises a retry")
	}
	if !strings.Contains(f.nodes[0].Log(), cause) {
		t.Error("the owner's log lacks the cause")
	}
}
