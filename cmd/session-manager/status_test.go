package main

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"session-manager/node/cluster/health"
)

// serveCluster returns the URL of a server that responds with the given body of /cluster.
func serveCluster(t *testing.T, body string) string {
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, body) }))
	t.Cleanup(node.Close)
	return node.URL
}

func TestStatusShowsVersionsAndRollback(t *testing.T) {
	for _, test := range []struct {
		name    string
		cluster string
		want    []string // the ends of lines
	}{
		{"kept", `{"nodes":[{"name":"a","version":"1.1.0","keep_rollback":true},{"name":"b","version":"1.0"},
			{"name":"c","version":"1.1.1","keep_rollback":true}],"rollback":{"possible":true,"release":"1.0","kept":true}}`,
			[]string{"VERSION", " 1.1.0", " 1.0", " 1.1.1", "Rollback to 1.0: possible, and kept by --keep-rollback on a, c"}},
		{"possible", `{"nodes":[{"name":"a","version":"1.1.0"}],"rollback":{"possible":true,"release":"1.0"}}`,
			[]string{"Rollback to 1.0: possible, until a feature that needs a later release is used"}},
		{"ended", `{"nodes":[{"name":"a","version":"1.1.0","keep_rollback":true}],"rollback":{"possible":false,"release":"1.0"}}`,
			[]string{"Rollback to 1.0: no longer possible (see end-rollback in the audit log)"}},
		{"response from 1.0", `{"nodes":[{"name":"a"}]}`,
			[]string{" unknown", "Versions and rollback: unknown (the responding node has release 1.0 or older)"}},
	} {
		t.Run(test.name, func(t *testing.T) {
			var out strings.Builder
			status := statusCmd{remote: remote{URL: serveCluster(t, test.cluster)}}
			if err := status.Run(t.Context(), streams{out: &out}); err != nil {
				t.Fatal(err)
			}

			for _, want := range test.want {
				if !strings.Contains(out.String(), want+"\n") {
					t.Errorf("no line ends with %q:\n%s", want, &out)
				}
			}
		})
	}
}

func TestStatusShowsEachProblemOnceWithItsNode(t *testing.T) {
	for _, test := range []struct {
		name   string
		fields string
		code   int    // with --check
		want   string // everything below the table
	}{
		{"finding", `"troubles":["b: unstable"],"findings":[{"node":"b","check":"crashes","effect":"take_no_more","message":"unstable"}]`,
			1, "TROUBLE on b: unstable\n"},
		{"notice", `"findings":[{"node":"b","check":"flags","effect":"notice","message":"different flags"}]`,
			0, "NOTICE on b: different flags\n"},
		{"own finding", `"self":{"name":"a","whatsapp":"403","reason":"impaired"},"troubles":["a: no WhatsApp"],
			"findings":[{"node":"a","check":"whatsapp","effect":"leave","message":"no WhatsApp"}]`,
			1, "TROUBLE on a: no WhatsApp\n"},
		{"another node's trouble hides nothing", `"self":{"name":"a","reason":"no lease"},"troubles":["b: unstable"]`,
			1, "TROUBLE on b: unstable\nTROUBLE on the responding node: not ready: no lease\n"},
		{"response from 1.1", `"self":{"name":"a"},"troubles":["etcd: no leader","b: no connection"]`,
			1, "TROUBLE on the responding node: etcd: no leader\nTROUBLE on b: no connection\n"},
		{"drains", `"drained":["b","c"]`,
			0, "Drained and not running: c (to undo: session-manager drain c --undo)\n"},
	} {
		t.Run(test.name, func(t *testing.T) {
			url := serveCluster(t, `{"nodes":[{"name":"a","version":"1.1.0"},{"name":"b"}],`+test.fields+`}`)
			wantCheck(t, url, test.code, test.want)

			_, output := runCombined("status", "--url", url)
			if got := strings.SplitN(output, "\n", 5)[4]; got != test.want {
				t.Errorf("got:\n%swant:\n%s", got, test.want)
			}
		})
	}
}

func TestEveryHealthCheckIsNamedForOperators(t *testing.T) {
	for file, quote := range map[string]string{"router/internal/console/cluster/findings.js": `"`, "router/openapi.yaml": "`"} {
		text, err := os.ReadFile(filepath.Join(top, file))
		if err != nil {
			t.Fatal(err)
		}

		for _, check := range health.Checks() {
			if !strings.Contains(string(text), quote+string(check)+quote) {
				t.Errorf("%s lacks the check %q", file, check)
			}
		}
	}
}
