package endtoend_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/chromedp/chromedp"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/samples"
	"session-manager/node/lib/testwait"
)

const spokenWords = "two pizzas, please"

// fakeTranscriber hears spokenWords in every note, and appends the requested language.
type fakeTranscriber struct {
	flag       string
	calls      atomic.Int32
	isDown     atomic.Bool
	lacksModel atomic.Bool
}

func startTranscriber(t *testing.T) *fakeTranscriber {
	p := new(fakeTranscriber)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		p.calls.Add(1)
		if p.lacksModel.Load() {
			http.Error(w, `{"error":{"code":"model_not_found"}}`, http.StatusNotFound)
			return
		}
		if _, file, err := r.FormFile("file"); err != nil || file.Filename != "voice.ogg" || p.isDown.Load() {
			fmt.Fprintf(w, `{"error":%q}`, secretWord)
			return
		}
		fmt.Fprintf(w, `{"text":"%s %s"}`, spokenWords, r.FormValue("language"))
	}))
	t.Cleanup(server.Close)

	p.flag = "--transcribe-url=" + server.URL
	return p
}

// spokenNote returns a voice note that claims to last one second.
func spokenNote(to string, seconds int) phone.SendRequest {
	return phone.SendRequest{To: to, Type: "voice", File: &phone.Attachment{Data: samples.OggOpus(50*seconds, 312), Seconds: 1}}
}

func transcriptPath(id string) string { return "/messages/" + id + "/transcript" }

func TestTranscripts(t *testing.T) {
	t.Parallel()
	provider := startTranscriber(t)
	f := startChatKeyFixture(t, provider.flag, "--transcribe-minutes=1", "--store-key-file", createKeyFile(t))
	get := func(id string, status int, text string, calls int32) {
		t.Helper()
		f.want(status, "GET", transcriptPath(id), nil, text)
		if got := provider.calls.Swap(0); got != calls {
			t.Errorf("the provider got %d requests, want %d", got, calls)
		}
	}
	note := f.write(f.ana, spokenNote(f.own, 20))
	getFile := toolRequest("get_file", object{"message_id": note})

	get(note, 409, "TRANSCRIPTION_OFF", 0)
	f.want(200, "POST", "/mcp", getFile, `"type":"audio"`)

	if got := f.asOperator("PATCH", "/session/settings", object{"transcription": "auto"}); strings.Contains(got, "warning") {
		t.Errorf("got %s, want no warning", got)
	}
	provider.isDown.Store(true)
	f.want(200, "POST", "/mcp", getFile, `"type":"audio"`, "TRANSCRIPTION_FAILED")
	get(note, 424, "TRANSCRIPTION_FAILED", 4)

	provider.isDown.Store(false)
	get(note, 200, spokenWords+`"`, 1)
	f.want(200, "POST", "/mcp", getFile, spokenWords)
	f.want(404, "GET", transcriptPath(note)+"?sender="+f.eva, nil)
	get(note, 200, spokenWords, 0)

	f.asOperator("PATCH", "/session/settings", object{"transcription": "es"})
	get(note, 200, spokenWords+" es", 1)
	get(f.write(f.ana, spokenNote(f.openGroup, 1)), 200, spokenWords, 1)
	own := object{"to": f.ana, "type": "voice", "file": object{"data": samples.OggOpus(50, 312)}}
	get(stringField(t, f.asOperator("POST", "/send", own), "message_id"), 200, spokenWords, 1)

	own["view_once"] = true
	get(stringField(t, f.asOperator("POST", "/send", own), "message_id"), 404, "view-once", 0)
	get(f.write(f.ana, spokenNote(f.own, 30)), 429, "RATE_LIMITED", 0)
	get(f.write(f.eva, spokenNote(f.own, 1)), 404, "MEDIA_UNKNOWN", 0)
	get(f.anaText, 404, "MEDIA_UNKNOWN", 0)
	get(f.anaPicture, 415, "MEDIA_UNSUPPORTED", 0)

	_, err := f.Emulator.Revoke(waitCtx(t), f.ana, phone.SendRequest{To: f.own, ID: note})
	f.must(err)
	later := f.write(f.ana, spokenNote(f.own, 1))
	get(note, 409, "MESSAGE_DELETED", 0)

	f.asOperator("PATCH", "/session/plan", object{"suspended": true})
	f.key = f.operatorKey
	get(later, 403, "ACCOUNT_SUSPENDED", 0)

	disk := &traceFixture{outboxFixture: &outboxFixture{fixture: f.fixture}, traces: map[string]string{"a transcript": spokenWords}}
	if found := disk.findTraces(); len(found) == 0 || strings.Count(fmt.Sprint(found), "media-cache") != len(found) {
		t.Errorf("found %v, want transcripts only in the caches", found)
	}
	f.asOperator("DELETE", "/contacts/"+f.ana+"/data", nil)
	testwait.Eventually(t, "the transcripts to be erased", func() bool { return len(disk.findTraces()) == 0 })
}

func TestInboxTranscribesOnRequest(t *testing.T) {
	t.Parallel()
	provider := startTranscriber(t)
	f := startCluster(t, 1, cluster.Options{Nodes: 2, NodeArgs: []string{provider.flag}})
	c := f.accounts[0]
	f.receive(c, f.ana, spokenNote(cluster.NumberOf(c), 1))

	b := f.browseInbox(c, "/"+f.ana)
	b.clickButton("*", "Transcribe")
	b.waitScript(`document.body.textContent.includes("Transcription is off")`)

	f.patchSettings(f.nonOwner(c), c, settings{"transcription": "auto"})
	provider.lacksModel.Store(true)
	b.clickButton("*", "Transcribe")
	b.waitScript(`document.body.textContent.includes("model_not_found")`)

	provider.lacksModel.Store(false)
	b.clickButton("*", "Transcribe")
	b.waitText("messages", spokenWords)

	b.open(fmt.Sprintf("#/accounts/%d/usage", c))
	b.waitText("transcribed", "days: 1")
	b.open(fmt.Sprintf("#/accounts/%d/plan", c))
	b.run(chromedp.Click("#edit-plan"), chromedp.SendKeys("#transcribe_minutes_per_day", "45"), chromedp.Click("dialog [type=submit]"))
	b.waitText("plan", "45")
}

func (f *rollingFixture) transcriptionIsRefused() func(*cluster.Node) {
	return func(n *cluster.Node) {
		want := map[bool]int{true: 409, false: 400}[f.isUpgraded[n]]
		response, text := f.roundTrip(n, "", keyedRequest{method: "PATCH", path: "/session/settings", body: object{"transcription": "auto"}})
		if response.StatusCode != want {
			f.t.Fatalf("transcription at %s: %s %s, want %d", n.Name(), response.Status, text, want)
		}
	}
}

func (d *workingDay) transcribeNote(*customer) {
	group, err := d.Emulator.AddGroup(waitCtx(d.t), "suppliers", []string{d.ana, d.number}) // without customers, whose phones are checked
	d.must(err)

	d.set(settings{"transcription": "auto"})
	d.setPlan(object{"transcribe_minutes_per_day": 5})
	before := d.transcribedSeconds(d.c)
	d.waitBody(d.c, transcriptPath(d.receive(d.c, d.ana, spokenNote(group, 1))), spokenWords)
	if got := d.transcribedSeconds(d.c); got != before+1 {
		d.t.Errorf("%d seconds are transcribed, want %d", got, before+1)
	}
}
