package growth

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"go.uber.org/goleak"

	"session-manager/bench/measure/report"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestCountKeys(t *testing.T) {
	for response, want := range map[string]int{`{"header":{"revision":"9"},"count":"10004"}`: 10004, `{"header":{}}`: 0, `nonsense`: -1} {
		var request string
		etcd := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body)
			request = r.Method + " " + r.URL.Path + " " + string(body)
			_, _ = io.WriteString(w, response)
		}))
		n, err := countKeys(t.Context(), strings.TrimPrefix(etcd.URL, "http://"))
		etcd.Close()
		if (err != nil) != (want < 0) || err == nil && n != want {
			t.Errorf("%s: %d, %v", response, n, err)
		}
		if request != `POST /v3/kv/range {"key":"AA==","range_end":"AA==","count_only":true}` {
			t.Errorf("got request %s, want a count of all keys", request)
		}
	}
}

// The plot has a bar for each scenario, although they name their figures differently.
func TestGapPlot(t *testing.T) {
	var s report.Scenario
	s.Name = "moves"
	s.Record("join: downtime median", "ms", 1, 3, 2)
	s.Record("join: downtime p99", "ms", 9)
	s.Record("kill: time to login p99", "ms", 500)
	p := gapPlot(&s, []string{"join", "kill"})
	if p.File != "moves-gaps.svg" || len(p.Series) != 2 || p.Series[0].Y[0] != 2 || p.Series[1].Y[0] != 9 || p.Series[1].Y[1] != 500 {
		t.Errorf("%+v", p)
	}
}
