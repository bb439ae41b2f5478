package deploy_test

import (
	"bufio"
	"database/sql"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"go.mau.fi/whatsmeow/store/sqlstore"
	_ "modernc.org/sqlite" // the database that an account moves through

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/ports"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// startClusterProxy runs haproxy-clusters.cfg with a map in front of the clusters at two URLs, and returns its address.
func startClusterProxy(t *testing.T, accounts, a, b string) string {
	t.Helper()
	port, err := ports.Reserve(ports.Loopback)
	must(t, err)
	t.Cleanup(port.Close)
	dir, addr := t.TempDir(), port.Address()
	write(t, dir+"/clusters.map", accounts)
	write(t, dir+"/config", strings.NewReplacer("bind :3001", "bind "+addr, "maxconn 8000", "maxconn 100", "/etc/haproxy", dir,
		"a.whatsapp.example:3001", strings.TrimPrefix(a, "http://"), "b.whatsapp.example:3001", strings.TrimPrefix(b, "http://"),
		" check inter 500ms", " check inter 1m", // a busy machine must not fail a health check
	).Replace(read(t, "haproxy-clusters.cfg")))
	runBalancer(t, exec.Command(testbin.Require(t, "haproxy", "haproxy"), "-db", "-f", dir+"/config"), addr)
	return addr
}

// getVerbatim sends a GET without changing its path, and returns the status and the body.
func getVerbatim(t *testing.T, addr, path, account string) (int, string) {
	t.Helper()
	conn, err := net.Dial("tcp", addr)
	must(t, err)
	defer conn.Close()
	if account != "" {
		account = "X-Cliente-Id: " + account + "\r\n"
	}
	_, err = fmt.Fprintf(conn, "GET %s HTTP/1.1\r\nHost: localhost\r\n%s\r\n", path, account)
	must(t, err)
	resp, err := http.ReadResponse(bufio.NewReader(conn), nil)
	must(t, err)
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	must(t, err)
	return resp.StatusCode, string(body)
}

func TestClusterProxyFindsTheAccountAsNodesDo(t *testing.T) {
	t.Parallel()
	named := func(name string) string {
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "cluster ", name) }))
		t.Cleanup(s.Close)
		return s.URL
	}
	addr := startClusterProxy(t, read(t, "clusters.map")+"54 misspelled\n9007199254740991 b\n", named("a"), named("b"))
	const a, b, unmapped, noAccount = "cluster a", "cluster b", "SESSION_NOT_FOUND", "MISSING_HEADER"
	for _, c := range []struct {
		path, header string
		status       int
		body         string
	}{
		{"/status", "51", 200, a},
		{"/status", "52", 200, b},
		{"/status", "0052", 200, b},
		{"/status", "9007199254740991", 200, b},
		{"/contacts/52?cliente=52", "51", 200, a},
		{"/contacts/%2B54%20911/", "51", 200, a},
		{"/status", "53", 503, `"retryable":true`},
		{"/status", "54", 404, unmapped},
		{"/status", "510", 404, unmapped},
		{"/status", "5", 404, unmapped},
		{"/status", "51, 52", 404, unmapped},
		{"/status", "+51", 404, unmapped},
		{"/status", "", 400, noAccount},
		{"/", "", 400, noAccount},
		{"/cluster", "", 400, noAccount},
		{"/v22.0/debug_token", "", 400, noAccount},
		{"/52?access_token=key", "", 200, b},
		{"/9007199254740991/phone_numbers", "", 200, b},
		{"/v22.0/052/phone_numbers", "51", 200, b},
		{"/v22.0/52900000000000000007/content", "", 200, b},
		{"/51000000000000000007", "52", 200, a},
		{"/%35%32/phone_numbers", "51", 200, b},
		{"/99/phone_numbers", "51", 404, unmapped},
		{"/api/whatsapp/52/status", "51", 200, b},
		{"/api/session-manager/sessions/sender_052", "51", 200, b},
		{"//52", "51", 400, ""},
		{"/status/../52", "51", 400, ""},
		{"/status/%2e%2e/52", "51", 400, ""},
		{"/%zz/../52", "51", 400, ""},
		{"/a%00/../52", "51", 400, ""},
	} {
		if status, body := getVerbatim(t, addr, c.path, c.header); status != c.status || !strings.Contains(body, c.body) {
			t.Errorf("%s with X-Cliente-Id %q: got %d %s, want %d %s", c.path, c.header, status, body, c.status, c.body)
		}
	}
}

// Two clusters that share only the emulator serve one account each. Then an account moves as docs/growth.md describes.
func TestAccountMovesBetweenClusters(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	ctx := t.Context()
	start := func(o cluster.Options) *cluster.Cluster {
		o.Nodes, o.BinDir = 1, built.Dir(t)
		c, err := cluster.Start(ctx, o)
		must(t, err)
		t.Cleanup(func() { must(t, c.Close()) })
		return c
	}
	a := start(cluster.Options{Emulator: true, FewPrekeys: true})
	about, err := a.Emulator.About(ctx)
	must(t, err)
	b := start(cluster.Options{NodeArgs: []string{"--whatsapp-endpoint", about.Endpoint, "--whatsapp-root-key", about.RootKey}})
	proxy := func(accounts string) *cluster.Client {
		return cluster.NewClient("http://" + startClusterProxy(t, accounts, a.Nodes()[0].URL(), b.Nodes()[0].URL()))
	}
	const recipient = "5491122220001"
	_, err = a.Emulator.AddPhone(ctx, recipient, "Beto")
	must(t, err)
	wantOnlyIn := func(front *cluster.Client, c ownership.Cliente, home, other *cluster.Cluster, text string) {
		t.Helper()
		_, _, err := front.SendUntil(ctx, c, cluster.Message{To: recipient, Text: text, Key: text})
		must(t, err)
		must(t, a.WaitShownOnce(ctx, recipient, text))
		_, err = home.Client().Account(ctx, c)
		must(t, err)
		testwait.Eventually(t, "the other cluster not to have the account", func() bool {
			status, _ := getVerbatim(t, strings.TrimPrefix(other.Nodes()[0].URL(), "http://"), "/session", c.String())
			return status == http.StatusNotFound
		})
	}

	front := proxy("51 a\n52 b\n")
	for _, c := range []ownership.Cliente{51, 52} {
		_, err := cluster.Pair(ctx, front, a.Emulator, c, cluster.NumberOf(c))
		must(t, err)
	}
	wantOnlyIn(front, 51, a, b, "first")
	wantOnlyIn(front, 52, b, a, "second")

	if _, err := proxy("51 moving\n52 b\n").Status(ctx, 51); !cluster.NotExecuted(err) {
		t.Errorf("during the move: got %v, want 503", err)
	}
	must(t, a.Client().Command(ctx, http.MethodPost, "/session/stop", 51))
	waiting, err := a.Emulator.SendMessage(ctx, recipient, cluster.NumberOf(51), "meanwhile")
	must(t, err)
	must(t, b.Client().PatchSettings(ctx, 51, map[string]any{"label": "moved"}))
	via, program := emptyGateway(t), filepath.Join(built.Dir(t), "session-manager")
	testwait.Eventually(t, "the export to succeed", func() bool {
		out, err := exec.CommandContext(ctx, program, "export", "51", "--to", via, "--store", a.Store.URL()).CombinedOutput()
		if err != nil && !strings.Contains(string(out), "is still stopping") {
			t.Fatalf("%v: %s", err, out)
		}
		return err == nil
	})
	if out, err := exec.CommandContext(ctx, program, "import", "--from", via, "--as", cluster.NumberOf(51)+"=51", "--yes",
		"--store", b.Store.URL()).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	_, err = a.Client().OptOuts(ctx, 51) // they can still be read after the export
	must(t, err)
	_, err = b.Client().AddOptOut(ctx, 51, "5491122220002")
	must(t, err)
	front = proxy("51 b\n52 b\n")
	must(t, a.Client().Command(ctx, http.MethodDelete, "/session", 51)) // must not log out the account that b runs now
	wantOnlyIn(front, 51, b, a, "third")
	_, err = a.WaitAcknowledged(ctx, cluster.NumberOf(51), waiting, 0)
	must(t, err)
	if optOuts, err := front.OptOuts(ctx, 51); err != nil || len(optOuts) != 1 {
		t.Errorf("opt-outs after the move: %v, %v", optOuts, err)
	}
	_, err = a.CheckReferee(ctx)
	must(t, err)
}

// emptyGateway returns the URL of a database as a gateway creates it at its first start.
func emptyGateway(t *testing.T) string {
	t.Helper()
	file := t.TempDir() + "/whatsapp.db"
	db, err := sql.Open("sqlite", "file:"+file+"?_pragma=foreign_keys(1)")
	must(t, err)
	defer db.Close()
	must(t, sqlstore.NewWithDB(db, "sqlite", nil).Upgrade(t.Context()))
	return "sqlite:" + file
}
