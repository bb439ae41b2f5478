package endtoend_test

import (
	"context"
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
		test(t, pythonWithClient(t, botDir+"/bot.py"))
	})
	t.Run("TypeScript", func(t *testing.T) {
		t.Parallel()
		test(t, typeScriptWithClient(t, botDir+"/bot.ts"))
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
func (f *outboxFixture) startGuideBot(command []string, quietSeconds int, modelURL string, env ...string) *burstRecorder {
	f.t.Helper()
	var turn atomic.Int64
	nodes := f.Nodes()
	balancer := httptest.NewServer(withFakeTranscripts(proxyTo(func() string { return nodes[int(turn.Add(1))%len(nodes)].URL() })))
	f.t.Cleanup(balancer.Close)
	port, err := ports.Reserve(ports.Loopback)
	f.must(err)
	f.t.Cleanup(port.Close)
	address := fmt.Sprint("http://127.0.0.1:", port.Number())

	recorder := f.addBotWebhook(quietSeconds, "message.edited", "message.reaction", "chat.needs_person")
	recorder.respondWith(proxyTo(func() string { return address }))
	bot := process.New(process.Spec{
		Name: "bot", Path: command[0], Args: command[1:], Log: filepath.Join(f.t.TempDir(), "bot.log"),
		Env: append([]string{
			"GATEWAY_URL=" + balancer.URL, "MODEL_URL=" + modelURL, "CHAT_MODEL=fake",
			"BOT_SECRET=" + recorder.webhook.Secret, fmt.Sprint("BOT_PORT=", port.Number()),
		}, env...),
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

func TestGuideBotAnswersEachLastMessageOnceThroughFailovers(t *testing.T) {
	t.Parallel()
	kills := 1
	if testbin.All() {
		kills = 10
	}
	const peoplePerKill = 20

	withGuideBots(t, func(t *testing.T, command []string) {
		options := cluster.Options{Nodes: 2, Store: cluster.Postgres, NodeArgs: []string{"--webhook-allow-private"}}
		f := startCluster(t, 1, options).withOutbox()

		// The model repeats the last line, and never writes the same text twice.
		var completions atomic.Int64
		recorder := f.startGuideBot(command, 3, startFakeModel(t, func(_ context.Context, turns []string) (string, int) {
			time.Sleep(2 * time.Second)
			last := turns[len(turns)-1]
			return fmt.Sprint(last[strings.LastIndex(last, "\n")+1:], " #", completions.Add(1)), http.StatusOK
		}))

		written := make(map[string][]string) // message IDs by phone
		write := func(number string, messages ...phone.SendRequest) {
			for _, m := range messages {
				m.To = cluster.NumberOf(f.c)
				id, err := f.Emulator.Write(waitCtx(t), number, m)
				f.must(err)
				written[number] = append(written[number], id)
			}
		}

		for kill := range kills {
			people := make([]string, peoplePerKill)
			for i := range people {
				people[i] = f.addPhone("Customer")
				write(people[i], phone.SendRequest{Text: "one"}, phone.SendRequest{Text: "two"}, goodVoice)
				if i%2 == 0 { // the others write their last message after the failover
					write(people[i], phone.SendRequest{Text: "last"})
				}
			}
			first := people[0]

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
			for i := 1; i < len(people); i += 2 {
				write(people[i], phone.SendRequest{Text: "last"})
			}
			f.must(owner.Start(testCtx(t)))
		}

		answersLast := func(m phone.Message) bool { return strings.HasPrefix(m.Text, "last #") }
		for number, ids := range written {
			f.must(testkit.Await(testCtx(t), "a reply to the last message", func(context.Context) (bool, string, error) {
				var got []string
				bursts := recorder.from(number)
				for _, b := range bursts {
					for _, m := range b.Payload.Messages {
						got = append(got, m.ID)
					}
				}
				return slices.Equal(got, ids) && slices.ContainsFunc(f.inbox(number), answersLast), fmt.Sprint(ids, bursts, f.inbox(number)), nil
			}))
		}
		f.waitIdle(recorder)

		for number := range written {
			if inbox := f.inbox(number); slices.IndexFunc(inbox, answersLast) != len(inbox)-1 || len(inbox) > len(recorder.from(number)) {
				t.Errorf("%s got %+v, for the bursts %+v", number, inbox, recorder.from(number))
			}
		}
		t.Logf("%d people cost %d completions, and saw typing %d times", len(written), completions.Load(), f.timesTyping())
		f.wantNoViolations(0)
	})
}
