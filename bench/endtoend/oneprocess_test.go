package endtoend_test

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"session-manager/bench/emulator"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/ports"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// site is the block that people put before one Node.js process: NODE and LISTEN are addresses.
const site = `daemon off; pid DIR/pid; error_log stderr; events {}
http {
	access_log off;
	client_body_temp_path DIR/b; proxy_temp_path DIR/p; fastcgi_temp_path DIR/f; uwsgi_temp_path DIR/u; scgi_temp_path DIR/s;
	server {
		listen LISTEN;
		server_name app.example.com;
		location / {
			proxy_pass http://NODE;
			proxy_http_version 1.1;
			proxy_set_header Upgrade $http_upgrade;
			proxy_set_header Connection 'upgrade';
			proxy_set_header Host $host;
			proxy_cache_bypass $http_upgrade;
		}
	}
}
`

// run starts a program that ends with the test.
func run(t *testing.T, environment []string, program string, args ...string) {
	t.Helper()
	command := exec.Command(program, args...)
	command.Env = append(os.Environ(), environment...)
	command.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	var said strings.Builder
	command.Stdout, command.Stderr = &said, &said
	if err := command.Start(); err != nil {
		t.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() { ended <- command.Wait() }()
	t.Cleanup(func() {
		_ = command.Process.Signal(syscall.SIGTERM)
		<-ended
		if t.Failed() {
			t.Log(said.String())
		}
	})
}

// Who comes from one Node.js process behind NGINX changes nothing but the process: PORT, the NGINX block and the callers
// stay, as deploy/README.md says.
func TestInThePlaceOfOneProcess(t *testing.T) {
	t.Parallel()
	emu, err := emulator.New(emulator.Options{FewPrekeys: true})
	if err != nil {
		t.Fatal(err)
	}
	defer emu.Close()
	if err := emu.Start("127.0.0.1:0"); err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	var at [2]string
	for i := range at {
		port, err := ports.Keep(ports.Loopback)
		if err != nil {
			t.Fatal(err)
		}
		defer port.Close()
		at[i] = port.Address()
	}
	write := func(name, text string) string {
		t.Helper()
		file := filepath.Join(dir, name)
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return file
	}
	key := emu.RootKey()
	_, port, _ := strings.Cut(at[0], ":")
	run(t, []string{"PORT=" + port}, filepath.Join(built.Dir(t), "session-manager"), "serve", "--data", filepath.Join(dir, "data"),
		"--config", write("session-manager.yaml", "allowed-host: [app.example.com]\n"),
		"--whatsapp-endpoint", emu.About().Endpoint, "--whatsapp-root-key", hex.EncodeToString(key[:]))
	nginx := "/usr/sbin/nginx"
	block := strings.NewReplacer("DIR", dir, "NODE", at[0], "LISTEN", at[1]).Replace(site)
	run(t, nil, nginx, "-e", "stderr", "-c", write("nginx.conf", block))

	const c, anaNumber = ownership.Cliente(51), "5491122220000"
	ctx := testCtx(t)
	call := func(method, path, body string) (int, map[string]any) {
		request, err := http.NewRequestWithContext(ctx, method, "http://"+at[1]+path, strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		request.Host = "app.example.com"
		request.Header.Set("X-Cliente-Id", c.String())
		request.Header.Set("Content-Type", "application/json")
		answer, err := http.DefaultClient.Do(request)
		if err != nil {
			return 0, nil
		}
		defer answer.Body.Close()
		text, _ := io.ReadAll(answer.Body)
		var said map[string]any
		_ = json.Unmarshal(text, &said)
		return answer.StatusCode, said
	}
	await := func(what string, ok func(said map[string]any) bool) (said map[string]any) {
		t.Helper()
		err := testkit.Await(ctx, what, func(context.Context) (bool, string, error) {
			var code int
			code, said = call("GET", "/status", "")
			return code == http.StatusOK && ok(said), fmt.Sprint(code, said), nil
		})
		if err != nil {
			t.Fatal(err)
		}
		return said
	}
	if _, err := emu.AddPhone(cluster.NumberOf(c), "Shop"); err != nil {
		t.Fatal(err)
	}
	if _, err := emu.AddPhone(anaNumber, "Ana"); err != nil {
		t.Fatal(err)
	}
	begun := time.Now()
	shown := await("a QR code", func(said map[string]any) bool { return said["needs_qr"] == true && said["qr_code_base64"] != nil })
	picture := shown["qr_code_base64"]
	if _, err := emu.Scan(ctx, cluster.NumberOf(c), picture.(string)); err != nil {
		t.Fatal(err)
	}
	await("READY", func(said map[string]any) bool { return said["state"] == "READY" && said["can_send_messages"] == true })
	t.Logf("from nothing to READY in %v", time.Since(begun).Round(time.Millisecond))
	if code, said := call("POST", "/send", `{"to":"`+anaNumber+`","message":"hola","cliente_id":51}`); code != http.StatusOK || said["ok"] != true {
		t.Errorf("a send: %d %v", code, said)
	}
	if code, said := call("GET", "/qr-code", ""); code != http.StatusConflict || said["error"] != "QR_NOT_REQUIRED" {
		t.Errorf("a QR code that is not due: %d %v", code, said)
	}
}

// The last node takes what it may hold, and says so of the rest.
func TestANodeHoldsNoMoreThanItMay(t *testing.T) {
	t.Parallel()
	w := begin(t, 4, cluster.Options{Nodes: 2, NodeArgs: []string{"--max-sessions", "3"}})
	w.Nodes()[0].Kill()
	last := w.Nodes()[1]
	testwait.Eventually(t, "three are READY, and the fourth is refused", func() bool {
		ready, refused := 0, 0
		for _, c := range w.clientes {
			status, answer, err := w.told(last, "GET", "/status", c)
			w.must(err)
			switch {
			case strings.Contains(answer, `"READY"`):
				ready++
			case status == http.StatusServiceUnavailable && strings.Contains(answer, "NODE_FULL"):
				refused++
			}
		}
		return ready == 3 && refused == 1
	})
}
