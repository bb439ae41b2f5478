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
	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/platform"
	"session-manager/node/ownership"
)

// nginxConfig is a typical configuration in front of a single Node.js process. The test replaces DIR, NODE and LISTEN.
const nginxConfig = `daemon off; pid DIR/pid; error_log stderr; events {}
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

// startProgram starts a program that runs until the test ends.
func startProgram(t *testing.T, environment []string, program string, args ...string) {
	t.Helper()
	command := exec.Command(program, args...)
	command.Env = append(os.Environ(), environment...)
	command.SysProcAttr = platform.EndWithParent(syscall.SIGKILL)
	var output strings.Builder
	command.Stdout, command.Stderr = &output, &output
	if err := command.Start(); err != nil {
		t.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() { ended <- command.Wait() }()
	t.Cleanup(func() {
		_ = command.Process.Signal(syscall.SIGTERM)
		<-ended
		if t.Failed() {
			t.Log(output.String())
		}
	})
}

// A node can replace a single Node.js process behind NGINX without changes to PORT, the NGINX configuration or the
// callers, as deploy/docs/systemd.md promises.
func TestNodeReplacesSingleProcessBehindNGINX(t *testing.T) {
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
	var addrs [2]string
	for i := range addrs {
		port, err := ports.Reserve(ports.Loopback)
		if err != nil {
			t.Fatal(err)
		}
		defer port.Close()
		addrs[i] = port.Address()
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
	_, port, _ := strings.Cut(addrs[0], ":")
	startProgram(t, []string{"PORT=" + port}, filepath.Join(built.Dir(t), "session-manager"), "serve", "--data", filepath.Join(dir, "data"),
		"--config", write("session-manager.yaml", "allowed-host: [app.example.com]\n"),
		"--whatsapp-endpoint", emu.About().Endpoint, "--whatsapp-root-key", hex.EncodeToString(key[:]))
	nginx := testbin.Require(t, "nginx", "nginx")
	block := strings.NewReplacer("DIR", dir, "NODE", addrs[0], "LISTEN", addrs[1]).Replace(nginxConfig)
	startProgram(t, nil, nginx, "-e", "stderr", "-c", write("nginx.conf", block))

	const c, anaNumber = ownership.Cliente(51), "5491122220000"
	ctx := testCtx(t)
	call := func(method, path, body string) (int, map[string]any) {
		request, err := http.NewRequestWithContext(ctx, method, "http://"+addrs[1]+path, strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		request.Host = "app.example.com"
		request.Header.Set("X-Cliente-Id", c.String())
		request.Header.Set("Content-Type", "application/json")
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			return 0, nil
		}
		defer response.Body.Close()
		text, _ := io.ReadAll(response.Body)
		var result map[string]any
		_ = json.Unmarshal(text, &result)
		return response.StatusCode, result
	}
	waitStatus := func(what string, ok func(result map[string]any) bool) (result map[string]any) {
		t.Helper()
		err := testkit.Await(ctx, what, func(context.Context) (bool, string, error) {
			var code int
			code, result = call("GET", "/status", "")
			return code == http.StatusOK && ok(result), fmt.Sprint(code, result), nil
		})
		if err != nil {
			t.Fatal(err)
		}
		return result
	}
	if _, err := emu.AddPhone(cluster.NumberOf(c), "Shop"); err != nil {
		t.Fatal(err)
	}
	if _, err := emu.AddPhone(anaNumber, "Ana"); err != nil {
		t.Fatal(err)
	}
	start := time.Now()
	status := waitStatus("a QR code", func(result map[string]any) bool {
		return result["needs_qr"] == true && result["qr_code_base64"] != nil
	})
	picture := status["qr_code_base64"]
	if _, err := emu.Scan(ctx, cluster.NumberOf(c), picture.(string)); err != nil {
		t.Fatal(err)
	}
	waitStatus("READY", func(result map[string]any) bool {
		return result["state"] == "READY" && result["can_send_messages"] == true
	})
	t.Logf("paired in %v", time.Since(start).Round(time.Millisecond))
	if code, result := call("POST", "/send", `{"to":"`+anaNumber+`","message":"hola","cliente_id":51}`); code != http.StatusOK ||
		result["ok"] != true {
		t.Errorf("POST /send: got %d %v, want success", code, result)
	}
	if code, result := call("GET", "/qr-code", ""); code != http.StatusConflict || result["error"] != "QR_NOT_REQUIRED" {
		t.Errorf("GET /qr-code when paired: got %d %v, want 409 QR_NOT_REQUIRED", code, result)
	}
}
