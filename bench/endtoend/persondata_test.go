package endtoend_test

import (
	"strings"
	"testing"

	"session-manager/bench/testkit/cluster"
)

func TestAnyNodeServesAPersonsDataInAnyState(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1)
	c := f.accounts[0]
	f.waitAcked(c, f.sendInbound(c, "mi secreto"))
	f.send(f.Client(), c, "la respuesta")
	n := f.nonOwner(c)

	for _, command := range []string{"stop", "start", "logout"} {
		f.mustDo(n, "POST", "/session/"+command, c, nil, 200, nil)
		got := f.mustDo(n, "GET", "/contacts/"+f.ana+"/data", c, nil, 200, nil)
		if !strings.Contains(got, "mi secreto") || !strings.Contains(got, "la respuesta") || !strings.Contains(got, `"next_cursor":null`) {
			t.Errorf("after %s, the data is %s", command, got)
		}
		for _, path := range []string{cluster.NumberOf(c) + "/data", "120363000000000001@g.us/data", f.ana + "/data?cursor=x"} {
			f.mustDo(n, "GET", "/contacts/"+path, c, nil, 400, nil)
		}
	}
}
