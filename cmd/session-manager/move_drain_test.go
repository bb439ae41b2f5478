package main

import (
	"context"
	"fmt"
	"io"
	"strings"
	"testing"

	"session-manager/node/lib/testwait"
)

func TestDrainOfTheLastNodeOnlyWarnsInAScript(t *testing.T) {
	url := startCheckedNode(t, t.TempDir())
	if code, output := runCombined("drain", "n1", "--url", url); code != 0 || !strings.Contains(output, "warning: No other node") {
		t.Errorf("exit code %d, want 0 and a warning:\n%s", code, output)
	}
	testwait.Eventually(t, "the drain", func() bool { return strings.Contains(getBody(t, url+"/cluster"), `"state":"drained"`) })
}

func TestDrainAsksOnlyAboutTheLastWorkingNode(t *testing.T) {
	const alone = `"ring":{"members":["a"]}`
	for _, test := range []struct {
		name, node, fields, answer string
		asks, drains               bool
	}{
		{"another node works", "a", `"ring":{"members":["a","b"]}`, "", false, true},
		{"the other was just drained", "a", `"ring":{"members":["a","b"]},"drained":["b"]`, "n\n", true, false},
		{"absent node", "c", `"ring":{"members":[]}`, "", false, true},
		{"yes", "a", alone, "Y\n", true, true},
		{"default", "a", alone, "\n", true, false},
		{"end of input", "a", alone, "", true, false},
	} {
		drain := drainCmd{Node: test.node, remote: remote{URL: serveCluster(t, `{"nodes":[{"name":"a"},{"name":"b"}],`+test.fields+`}`)}}

		var question strings.Builder
		err := drain.confirmIfLast(t.Context(), strings.NewReader(test.answer), &question)
		if (question.Len() > 0) != test.asks || (err == nil) != test.drains {
			t.Errorf("%s: asked %q, and returned %v", test.name, &question, err)
		}
	}
}

func TestInterruptAnswersNo(t *testing.T) {
	silent, _ := io.Pipe()
	defer silent.Close()
	ctx, cancel := context.WithCancel(t.Context())
	cancel()

	if ask(ctx, silent, io.Discard, "Drain?") {
		t.Error("the answer is yes")
	}
}

func TestStatusListsTheFirstPinnedAccounts(t *testing.T) {
	node := remote{URL: startCheckedNode(t, t.TempDir()), timeout: testwait.Timeout}
	for c := range uint64(101) {
		move := moveCmd{Cliente: c + 1, To: "n1", remote: node}
		if err := move.Run(t.Context(), streams{}); err != nil {
			t.Fatal(err)
		}
	}
	testwait.Eventually(t, "all pins", func() bool { return strings.Contains(getBody(t, node.URL+"/cluster"), `"total":101`) })

	want := "Pinned accounts: 101\n"
	for c := range 10 {
		want += fmt.Sprintf("  - %d to n1\n", c+1)
	}
	wantCheck(t, node.URL, 0, want+"  - and 91 more (--json lists 100)\n")
}
