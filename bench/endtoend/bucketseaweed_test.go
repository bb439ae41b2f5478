package endtoend_test

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/offline"
	"session-manager/bench/testkit/process"
	"session-manager/bench/testkit/testbin"
)

// seaweedFolder has characters that must be escaped for the signature. Its port is free, because the test has its own network.
const seaweedFolder = "http://127.0.0.1:8333/files/a%C3%B1o%20+1/"

func TestSeaweedFSGetsEveryFile(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	offline.Require(t)
	program := testbin.Require(t, "weed", "seaweedfs")
	if !offline.Inside() {
		child := offline.Command(t.Context(), "-test.v", "-test.run=^"+t.Name()+"$")
		child.Env = append(child.Env, "TEST_PROGRAMS="+built.Dir(t))
		child.Stdout = t.Output()
		child.Stderr = child.Stdout
		if err := child.Run(); err != nil {
			t.Fatal(err)
		}
		return
	}
	if err := offline.Enter(); err != nil {
		t.Fatal(err)
	}

	weed := startSeaweed(t, program)
	f := startCluster(t, 1, cluster.Options{Nodes: 3, NodeArgs: []string{cluster.AllowPrivate, cluster.FilesPrivate}}).withOutbox()
	hook := f.addBucket(bucketAt(seaweedFolder))
	f.wantIn("PATCH", hook, object{"s3": object{"secret": "wrong"}}, http.StatusBadRequest, "SignatureDoesNotMatch")

	senders := []string{f.ana, f.addPhone("Eva"), f.addPhone("Luz")}
	contents := make(map[string]string) // by message ID
	for i := range 200 {
		content := strings.Repeat(fmt.Sprint(i, " "), 20_000)
		id, err := f.Emulator.Write(waitCtx(t), senders[i%len(senders)], f.pdfWith(content))
		f.must(err)
		f.waitAcked(f.c, id)
		contents[id] = content

		switch i {
		case 50, 120:
			f.failOver()
		case 90:
			weed.Kill()
		case 150:
			f.must(weed.Start(testCtx(t)))
		}
	}

	for id, content := range contents {
		f.wantInSeaweed(id, []byte(content), func() {})
	}
	f.checkMemoryOfLargeCopy(hook)
}

// checkMemoryOfLargeCopy sends a large file during a pause, so that only its copy to the bucket is measured.
func (f *outboxFixture) checkMemoryOfLargeCopy(hook string) {
	owner := f.owner(f.c)
	content := bytes.Repeat([]byte(samplePDF), 100_000_000/len(samplePDF))
	f.mustDo(owner, "POST", hook+"/pause", f.c, nil, http.StatusOK, nil)
	id := f.sendVia(owner, "POST", "/send", f.c, object{"to": f.ana, "type": "document", "file": object{"url": f.serveFile(content)}})

	before, err := process.Resident(owner.PID())
	f.must(err)
	peak := before
	f.mustDo(owner, "POST", hook+"/pause", f.c, object{"paused": false}, http.StatusOK, nil)
	f.wantInSeaweed(id, content, func() {
		now, err := process.Resident(owner.PID())
		f.must(err)
		peak = max(peak, now)
	})

	f.t.Logf("a file of 100 MB added %.1f MB to the node's %.1f MB", float64(peak-before)/1e6, float64(before)/1e6)
	if peak-before >= 50e6 {
		f.t.Error("want less than 50 MB")
	}
}

// wantInSeaweed waits until a message's object has the content, and calls meanwhile at each check.
func (f *outboxFixture) wantInSeaweed(id string, content []byte, meanwhile func()) {
	f.t.Helper()
	name := pdfObjectOf(f.waitEventOf(f.c, id))
	f.must(testkit.Await(testCtx(f.t), name, func(ctx context.Context) (bool, string, error) {
		meanwhile()
		status, got := askSeaweed(ctx, "GET", seaweedFolder+name, "")
		return bytes.Equal(got, content), fmt.Sprintf("%d %.200q", status, got), nil
	}))
}

// startSeaweed starts SeaweedFS with a bucket that everyone may read. The node's key may only write.
func startSeaweed(t *testing.T, program string) *process.Process {
	dir := t.TempDir()
	config := fmt.Appendf(nil, `{"identities": [{"name": "anonymous", "actions": ["Read"]},
		{"name": "node", "credentials": [{"accessKey": %q, "secretKey": %q}], "actions": ["Write"]}]}`, bucketKeyID, bucketSecret)
	if err := os.WriteFile(filepath.Join(dir, "s3.json"), config, 0o600); err != nil {
		t.Fatal(err)
	}

	weed := process.New(process.Spec{
		Name: "weed", Path: program, Dir: dir, Log: filepath.Join(dir, "weed.log"),
		Args: strings.Fields("server -dir . -ip 127.0.0.1 -master.telemetry=false -master.volumeSizeLimitMB 100 -volume.max 30 " +
			"-s3 -s3.config s3.json"),
		Ready: func(ctx context.Context, _ string) (bool, error) {
			askSeaweed(ctx, "PUT", "http://127.0.0.1:8888/buckets/files/probe", "probe") // the filer creates the bucket
			_, got := askSeaweed(ctx, "GET", "http://127.0.0.1:8333/files/probe", "")
			return string(got) == "probe", nil
		},
	})
	t.Cleanup(weed.Kill)
	if err := weed.Start(testCtx(t)); err != nil {
		t.Fatal(err)
	}
	return weed
}

// askSeaweed makes an anonymous request. The status is 0 if there is no response.
func askSeaweed(ctx context.Context, method, url, body string) (status int, content []byte) {
	request, _ := http.NewRequestWithContext(ctx, method, url, strings.NewReader(body))
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return 0, nil
	}
	defer response.Body.Close()

	content, _ = io.ReadAll(response.Body)
	return response.StatusCode, content
}
