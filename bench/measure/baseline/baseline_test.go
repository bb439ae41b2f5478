package baseline

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"session-manager/bench/emulator"
	"session-manager/bench/testkit/leaks"
	"session-manager/bench/testkit/postgres"
	"session-manager/bench/testkit/testbin"
)

func TestMain(m *testing.M) {
	code := m.Run()
	http.DefaultClient.CloseIdleConnections()
	if err := goleak.Find(leaks.Whatsmeow()...); code == 0 && err != nil {
		println(err.Error())
		code = 1
	}
	os.Exit(code)
}

func startEmulator(t *testing.T) *emulator.Emulator {
	t.Helper()
	e, err := emulator.New(emulator.Options{RootKeySeed: []byte("tests of the floor"), FewPrekeys: true})
	if err != nil {
		t.Fatal(err)
	}
	if err := e.Start("127.0.0.1:0"); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = e.Close() })
	return e
}

// run calls Run in a goroutine, and returns the server's URL and a function that stops it.
func run(t *testing.T, store, emulatorURL string) (url string, stop func()) {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	r, w := io.Pipe()
	done := make(chan error, 1)
	go func() {
		done <- Run(ctx, store, emulatorURL, "127.0.0.1:0", w)
		_ = w.Close()
	}()
	line, err := bufio.NewReader(r).ReadString('\n')
	addr, ok := strings.CutPrefix(strings.TrimSpace(line), "ready listen=")
	if err != nil || !ok {
		cancel()
		t.Fatalf("%q, %v, %v", line, err, <-done)
	}
	stopped := false
	stop = func() {
		if stopped {
			return
		}
		stopped = true
		cancel()
		if err := <-done; err != nil {
			t.Error(err)
		}
	}
	t.Cleanup(stop)
	return "http://" + addr, stop
}

func call(t *testing.T, method, url string, in, out any) {
	t.Helper()
	raw, err := json.Marshal(in)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, method, url, bytes.NewReader(raw))
	if err != nil {
		t.Fatal(err)
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	raw, err = io.ReadAll(resp.Body)
	if err != nil || resp.StatusCode != http.StatusOK {
		t.Fatalf("%s %s: %d %s %v", method, url, resp.StatusCode, raw, err)
	}
	if err := json.Unmarshal(raw, out); err != nil {
		t.Fatal(err)
	}
}

// Paired accounts log in from the store after a restart, and can send and receive.
func TestCommands(t *testing.T) {
	testbin.Slow(t)
	var databases postgres.Tests
	t.Cleanup(databases.Close)
	for name, store := range map[string]string{"SQLite": "sqlite:" + filepath.Join(t.TempDir(), "wa.db"), "Postgres": databases.URL(t)} {
		t.Run(name, func(t *testing.T) {
			const friend = "5491199990000"
			accounts := []string{"5491100000001", "5491100000002"}
			e := startEmulator(t)
			if _, err := e.AddPhone(friend, "friend"); err != nil {
				t.Fatal(err)
			}
			var none struct{}
			url, stop := run(t, store, "http://"+e.Addr())
			call(t, "POST", url+"/pair", Logins{Numbers: accounts, Concurrency: 2}, &none)
			stop()
			url, stop = run(t, store, "http://"+e.Addr())
			call(t, "POST", url+"/connect", Logins{Numbers: accounts[:1], Concurrency: 2}, &none)
			call(t, "POST", url+"/connect", Logins{Concurrency: 2}, &none)
			var sent Sent
			texts := []Text{{friend, "uno"}, {friend, "dos"}, {friend, "tres"}}
			call(t, "POST", url+"/send", Texts{From: accounts, Texts: [][]Text{texts, texts}}, &sent)
			if len(sent.Waits) != 6 || sent.Seconds <= 0 || sent.Waits[5] <= 0 {
				t.Errorf("%+v", sent)
			}
			call(t, "POST", url+"/files", Files{From: accounts, To: []string{friend}, Each: 2, Size: 1000, Name: "a"}, &sent)
			inbox, err := e.Inbox(friend)
			if err != nil || len(sent.Waits) != 4 || sent.Waits[3] <= 0 || len(inbox) != 10 || inbox[9].File == nil || inbox[9].File.Problem != "" {
				t.Errorf("%+v, %+v, %v", sent, inbox, err)
			}
			if _, err := e.SendMessage(friend, accounts[0], "chau"); err != nil {
				t.Fatal(err)
			}
			call(t, "POST", url+"/collect", struct{}{}, &none)
			deadline := time.Now().Add(time.Minute)
			var r Report
			for ; r.Received != 1 && time.Now().Before(deadline); time.Sleep(5 * time.Millisecond) {
				call(t, "GET", url+"/report", struct{}{}, &r)
			}
			if r.Accounts != 2 || r.Connected != 2 || r.Received != 1 || r.Goroutines == 0 {
				t.Errorf("%+v", r)
			}
			stop()
			if s := e.Stats(); s.Messages != 11 || s.Logins != 4 || s.Undecryptable+s.Duplicates+s.Empty != 0 {
				t.Errorf("stats: %+v", s)
			}
		})
	}
}

func TestInvalidCommands(t *testing.T) {
	e := startEmulator(t)
	url, _ := run(t, "sqlite:"+filepath.Join(t.TempDir(), "wa.db"), "http://"+e.Addr())
	for path, body := range map[string]string{"/send": `{"from":["1"],"to":["2"],"each":1}`, "/pair": `[`} {
		resp, err := http.Post(url+path, "application/json", strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		_ = resp.Body.Close()
		if resp.StatusCode != http.StatusInternalServerError {
			t.Errorf("%s %s: %d", path, body, resp.StatusCode)
		}
	}
	if _, _, err := OpenDB("mysql://x"); err == nil {
		t.Error("OpenDB accepted an unsupported database")
	}
}
