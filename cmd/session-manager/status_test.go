package main

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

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
			node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, test.cluster) }))
			defer node.Close()

			var out strings.Builder
			status := statusCmd{remote: remote{URL: node.URL}}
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
