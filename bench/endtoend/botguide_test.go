package endtoend_test

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/ports"
	"session-manager/bench/testkit/process"
	"session-manager/bench/testkit/samples"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
)

// These tests run the programs of router/docs/bot.md.

const botDir = "../../router/docs/bot"

// withGuideBots runs a test with the command of each bot.
func withGuideBots(t *testing.T, test func(t *testing.T, command []string)) {
	testbin.DependOn(t, botDir)
	t.Run("Python", func(t *testing.T) {
		t.Parallel()
		test(t, []string{testbin.Require(t, "python3", "python"), botDir + "/bot.py"})
	})
	t.Run("TypeScript", func(t *testing.T) {
		testbin.Slow(t) // it downloads the compiler
		t.Parallel()
		dir := t.TempDir()
		build := exec.CommandContext(t.Context(), "sh", "-c", `cp -L "$0"/*.* "$0"/.npmrc "$1" && cd "$1" && "$2" ci && "$2" run build`,
			botDir, dir, testbin.Require(t, "npm", "npm"))
		if out, err := build.CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		test(t, []string{testbin.Require(t, "node", "node"), filepath.Join(dir, "dist/bot.js")})
	})
}

func TestGuideBotPassesTheGuidesTest(t *testing.T) {
	t.Parallel()
	withGuideBots(t, func(t *testing.T, command []string) {
		test := exec.CommandContext(testCtx(t), testbin.Require(t, "python3", "python"), append([]string{botDir + "/test_bot.py"}, command...)...)
		test.Env = append(os.Environ(), "PATH="+filepath.Dir(currentProgram(t))+":"+os.Getenv("PATH"))
		if out, err := test.CombinedOutput(); err != nil || !strings.Contains(string(out), "has replied once") {
			t.Errorf("%v: %s", err, out)
		}
	})
}

// startFakeModel starts an OpenAI-compatible service. It repeats a question after two seconds, and never writes the same text twice.
func startFakeModel(t *testing.T) (url string) {
	var completions atomic.Int64
	mux := http.NewServeMux()
	mux.HandleFunc("POST /chat/completions", func(w http.ResponseWriter, r *http.Request) {
		var in struct{ Messages []struct{ Content string } }
		if err := json.NewDecoder(r.Body).Decode(&in); err != nil {
			t.Errorf("the model got an invalid request: %v", err)
			return
		}
		time.Sleep(2 * time.Second)
		text := fmt.Sprint(in.Messages[len(in.Messages)-1].Content, " #", completions.Add(1))
		_ = json.NewEncoder(w).Encode(object{"choices": []object{{"message": object{"content": text}}}})
	})
	mux.HandleFunc("POST /audio/transcriptions", func(w http.ResponseWriter, r *http.Request) {
		if _, file, err := r.FormFile("file"); err != nil || file.Filename != "voice.ogg" || file.Size == 0 || r.FormValue("model") == "" {
			t.Errorf("the model got the invalid upload %+v: %v", file, err)
		}
		_ = json.NewEncoder(w).Encode(object{"text": " [BLANK_AUDIO] spoken"})
	})

	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	return server.URL
}

// proxyTo returns a proxy to the address that target returns for each request. It responds with 502 if that fails.
func proxyTo(target func() string) http.Handler {
	return &httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) {
			u, _ := url.Parse(target())
			r.SetURL(u)
		},
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) },
	}
}

// startGuideBot starts a bot behind a recorder. The bot reaches the nodes in turn, as through a load balancer.
func (f *outboxFixture) startGuideBot(command []string) *burstRecorder {
	f.t.Helper()
	var turn atomic.Int64
	nodes := f.Nodes()
	balancer := httptest.NewServer(proxyTo(func() string { return nodes[int(turn.Add(1))%len(nodes)].URL() }))
	f.t.Cleanup(balancer.Close)
	port, err := ports.Reserve(ports.Loopback)
	f.must(err)
	f.t.Cleanup(port.Close)
	address := fmt.Sprint("http://127.0.0.1:", port.Number())

	recorder := f.addBotWebhook(3)
	recorder.respondWith(proxyTo(func() string { return address }))
	bot := process.New(process.Spec{
		Name: "bot", Path: command[0], Args: command[1:], Log: filepath.Join(f.t.TempDir(), "bot.log"),
		Env: []string{
			"GATEWAY_URL=" + balancer.URL, "MODEL_URL=" + startFakeModel(f.t), "CHAT_MODEL=fake", "VOICE_MODEL=fake",
			"BOT_SECRET=" + recorder.webhook.Secret, fmt.Sprint("BOT_PORT=", port.Number()),
		},
		Ready: func(context.Context, string) (bool, error) { // an unsigned request must be rejected
			response, err := http.Post(address, "application/json", strings.NewReader("{}"))
			return err == nil && response.Body.Close() == nil && response.StatusCode == http.StatusUnauthorized, nil
		},
	})
	f.t.Cleanup(func() {
		if bot.Kill(); f.t.Failed() {
			f.t.Log(bot.Tail())
		}
	})
	f.must(bot.Start(waitCtx(f.t)))
	return recorder
}

func TestGuideBotRepliesOnceToEachBurstThroughFailovers(t *testing.T) {
	t.Parallel()
	kills := 1
	if testbin.All() {
		kills = 10
	}
	const peoplePerKill = 20

	withGuideBots(t, func(t *testing.T, command []string) {
		options := cluster.Options{Nodes: 2, Store: cluster.Postgres, NodeArgs: []string{"--webhook-allow-private"}}
		f := startCluster(t, 1, options).withOutbox()
		recorder := f.startGuideBot(command)
		voice := phone.SendRequest{Type: "voice", File: &phone.Attachment{Data: samples.OggOpus(150, 312)}}
		written := make(map[string][]string) // message IDs by phone

		for kill := range kills {
			var first string
			for range peoplePerKill {
				number := f.addPhone("Customer")
				first = cmp.Or(first, number)
				for _, m := range []phone.SendRequest{{Text: "one"}, {Text: "two"}, {Text: "three"}, voice} {
					m.To = cluster.NumberOf(f.c)
					id, err := f.Emulator.Write(waitCtx(t), number, m)
					f.must(err)
					written[number] = append(written[number], id)
				}
			}

			// Owners die while the bot sends, while it composes, and while messages arrive.
			switch kill % 3 {
			case 0:
				testwait.Eventually(t, "a reply", func() bool { return len(f.inbox(first)) > 0 })
			case 1:
				testwait.Eventually(t, "a burst", func() bool { return len(recorder.from(first)) > 0 })
			}
			owner := f.owner(f.c)
			f.node = f.nonOwner(f.c)
			f.failOver()
			f.must(owner.Start(testCtx(t)))
		}

		for number, ids := range written {
			f.must(testkit.Await(testCtx(t), "a reply to each burst", func(context.Context) (bool, string, error) {
				var got []string
				bursts := recorder.from(number)
				for _, b := range bursts {
					for _, m := range b.Payload.Messages {
						got = append(got, m.ID)
					}
				}
				return slices.Equal(got, ids) && len(f.inbox(number)) >= len(bursts), fmt.Sprint(ids, bursts, f.inbox(number)), nil
			}))
		}
		f.waitIdle(recorder)

		bursts := 0
		for number := range written {
			var answered []string
			for _, m := range f.inbox(number) {
				question, _, _ := strings.Cut(m.Text, " #")
				answered = append(answered, question)
			}
			if len(answered) != len(recorder.from(number)) || strings.Join(answered, "\n") != "one\ntwo\nthree\nspoken" {
				t.Errorf("%s got replies to %q, for the bursts %+v", number, answered, recorder.from(number))
			}
			bursts += len(answered)
		}
		t.Logf("%d people wrote %d bursts", len(written), bursts)
		f.wantNoViolations(0)
	})
}
