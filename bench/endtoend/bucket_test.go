package endtoend_test

import (
	"bytes"
	"fmt"
	"io"
	"mime"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/chromedp/chromedp"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
)

const bucketKeyID, bucketSecret = "WRITER", "the-writers-secret"

// fakeBucket is an S3 server that accepts only uploads. It checks the key's ID, and leaves signatures to the test with SeaweedFS.
type fakeBucket struct {
	t       *testing.T
	url     string
	objects sync.Map // bucketObject by name
	isDown  atomic.Bool
}

type bucketObject struct {
	header  http.Header
	content string
}

func startBucket(t *testing.T) *fakeBucket {
	b := &fakeBucket{t: t}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		content, err := io.ReadAll(r.Body)
		switch {
		case err != nil, b.isDown.Load():
			w.WriteHeader(http.StatusBadGateway)
		case !strings.Contains(r.Header.Get("Authorization"), "Credential="+bucketKeyID+"/"):
			http.Error(w, "<Error><Code>InvalidAccessKeyId</Code></Error>", http.StatusForbidden)
		case r.Method != http.MethodPut, r.ContentLength < 0, r.Header.Get("X-Amz-Content-Sha256") != sha256Hex(content):
			t.Errorf("the bucket got %s %s with %v", r.Method, r.URL, r.Header)
		default:
			b.objects.Store(strings.TrimPrefix(r.URL.Path, "/files/wa/"), bucketObject{r.Header, string(content)})
		}
	}))
	t.Cleanup(server.Close)

	b.url = server.URL + "/files/wa/"
	return b
}

// want waits for an object, checks its content, and returns its headers.
func (b *fakeBucket) want(name, content string) http.Header {
	b.t.Helper()
	var found any
	testwait.Eventually(b.t, "the object "+name, func() (ok bool) {
		found, ok = b.objects.Load(name)
		return ok
	})

	if got := found.(bucketObject).content; got != content {
		b.t.Errorf("%s has %.50q, want %.50q", name, got, content)
	}
	return found.(bucketObject).header
}

func (b *fakeBucket) wantCount(want int) {
	b.t.Helper()
	var names []any
	for name := range b.objects.Range {
		if !strings.HasPrefix(name.(string), "_test") {
			names = append(names, name)
		}
	}
	if len(names) != want {
		b.t.Errorf("the bucket has %q, want %d files", names, want)
	}
}

func bucketAt(url string) object {
	return object{"format": "s3", "url": url, "s3": object{"key_id": bucketKeyID, "secret": bucketSecret}}
}

// addBucket creates a webhook, and returns its path.
func (f *outboxFixture) addBucket(body object) string {
	f.t.Helper()
	response := f.call("POST", "/webhooks", body, http.StatusCreated, nil)
	if strings.Contains(response, "secret") {
		f.t.Errorf("the response has a secret: %s", response)
	}
	return "/webhooks/" + stringField(f.t, response, "id")
}

// pdfObjectOf derives an object's name from an event, as a receiver would.
func pdfObjectOf(e envelope) string {
	return fmt.Sprintf("%s/%s/%s/%s.pdf", e.Cliente, e.Payload["chat"], e.Payload["from"], e.ID)
}

func (f *outboxFixture) pdfWith(content string) phone.SendRequest {
	file := &phone.Attachment{Data: []byte(content), Mimetype: "application/pdf", Filename: "../año  1.pdf"}
	return phone.SendRequest{To: cluster.NumberOf(f.c), Type: "document", File: file}
}

// hearPDF makes a phone send a document, and returns the name of its object.
func (f *outboxFixture) hearPDF(from, content string) string {
	return pdfObjectOf(f.waitEventOf(f.c, f.receive(f.c, from, f.pdfWith(content))))
}

func startForBucket(t *testing.T, flags ...string) (*outboxFixture, *fakeBucket) {
	o := oneNode(cluster.SQLite)
	o.NodeArgs = append(flags, cluster.AllowPrivate)
	return startCluster(t, 1, o).withOutbox(), startBucket(t)
}

func TestBucketGetsFiles(t *testing.T) {
	t.Parallel()
	testbin.Full(t)
	f, bucket := startForBucket(t, "--store-key-file", createKeyFile(t))
	hook := f.addBucket(bucketAt(bucket.url))
	if bytes.Contains(f.storeContent(), []byte(bucketSecret)) {
		t.Error("the encrypted database has the bucket's secret")
	}

	f.hear(f.ana, "no file")
	f.sendFile("image", openPicture, object{"view_once": true})
	header := bucket.want(f.hearPDF(f.ana, "received"), "received")
	kind, parameters, _ := mime.ParseMediaType(header.Get("Content-Disposition"))
	if kind != "attachment" || parameters["filename"] != "año  1.pdf" || header.Get("Content-Type") != "application/pdf" {
		t.Errorf("the object has the headers %v", header)
	}
	bucket.want(pdfObjectOf(f.waitEventOf(f.c, f.sendFile("document", []byte(samplePDF)).ID)), samplePDF)

	// Files wait through an outage and a suspension. Meanwhile one is deleted, and another is erased with its sender.
	f.call("PATCH", hook, object{"max_attempts": 1}, http.StatusOK, nil)
	bucket.isDown.Store(true)
	eva := f.addPhone("Eva")
	f.hearPDF(eva, "erased")
	deleted := f.receive(f.c, f.ana, f.pdfWith("deleted"))
	kept := f.hearPDF(f.ana, "kept")
	f.waitBody(f.c, hook+"/attempts", "returned 502")

	deletion, err := f.Emulator.Revoke(waitCtx(t), f.ana, phone.SendRequest{ID: deleted})
	f.must(err)
	f.waitAcked(f.c, deletion)
	f.deleteUntilErased(f.c, "/contacts/"+eva+"/data")

	f.setPlan(object{"suspended": true})
	bucket.isDown.Store(false)
	f.wantError("POST", hook+"/test", nil, http.StatusForbidden, "ACCOUNT_SUSPENDED")
	late := f.hearPDF(f.ana, "late")
	bucket.wantCount(2)

	f.setPlan(object{"suspended": false})
	bucket.want(kept, "kept")
	bucket.want(late, "late")
	f.waitBody(f.c, hook, `"waiting":0`, `"dead":0`)
	bucket.wantCount(4)
}

func TestBucketPassesOverUnavailableFiles(t *testing.T) {
	t.Parallel()
	testbin.Full(t)
	f, bucket := startForBucket(t, "--media-max=1MiB")

	// Only the phone still has this file.
	old := f.hearPDF(f.ana, "old")
	f.inbox(cluster.NumberOf(f.c))
	_, err := f.Emulator.DropMedia(waitCtx(t), "")
	f.must(err)
	body := bucketAt(bucket.url)
	body["from"] = 1
	hook := f.addBucket(body)
	bucket.want(old, "old")

	f.hearPDF(f.ana, strings.Repeat("large", 1<<18))
	f.waitBody(f.c, hook, `"dead":1`, "too large")
	bucket.want(f.hearPDF(f.ana, "next"), "next")

	f.call("PATCH", hook, object{"max_attempts": 1}, http.StatusOK, nil)
	f.must(f.Emulator.SetFault(waitCtx(t), fault.Fault{Kind: fault.Media, Method: "GET", Status: 500}))
	failed := f.hearPDF(f.ana, "failed")
	f.waitBody(f.c, hook, `"dead":2`)

	f.must(f.Emulator.ClearFaults(waitCtx(t)))
	f.call("POST", hook+"/redrive", nil, http.StatusOK, nil)
	bucket.want(failed, "failed")
}

func TestBucketSettingsAreChecked(t *testing.T) {
	t.Parallel()
	testbin.Full(t)
	f, bucket := startForBucket(t)
	hook := f.addBucket(bucketAt(bucket.url))

	for reason, change := range map[string]object{
		"InvalidAccessKeyId": {"s3": object{"key_id": "other"}},
		"must be an object":  {"s3": object{"key": "other"}},
		"region must be":     {"s3": object{"region": "a/b"}},
		"a new url":          {"url": bucket.url + "other"},
		"new headers":        {"headers": object{"X-Amz-Acl": "public-read"}},
		"must name a bucket": {"url": bucket.url + "?acl"},
		"to or from s3":      {"format": "event"},
		"takes only":         {"events": []string{"message.ack"}},
	} {
		f.wantIn("PATCH", hook, change, http.StatusBadRequest, reason)
	}
	f.wantIn("POST", "/webhooks", object{"url": bucket.url, "format": "s3"}, http.StatusBadRequest, "key_id and secret")
	f.wantIn("POST", "/webhooks", object{"url": bucket.url, "s3": object{"secret": "x"}}, http.StatusBadRequest, "requires format s3")
	f.wantIn("POST", hook+"/rotate-secret", nil, http.StatusBadRequest, "no signing secret")

	f.wantIn("PATCH", hook, object{"s3": object{"region": "auto"}}, http.StatusOK, `"s3":{"key_id":"WRITER","region":"auto"}`)
	f.wantIn("POST", hook+"/test", nil, http.StatusOK, `"ok":true`)
}

func TestBucketNeedsAKeyThatReadsAllChats(t *testing.T) {
	t.Parallel()
	testbin.Full(t)
	f := startChatKeyFixture(t)
	body := bucketAt(startBucket(t).url)
	hook := "/webhooks/" + stringField(t, f.asOperator("POST", "/webhooks", body), "id")
	f.want(http.StatusForbidden, "POST", "/webhooks", body)
	f.want(http.StatusForbidden, "PATCH", hook, body)

	f.key = stringField(t, f.asOperator("POST", "/keys", object{"name": "hooks", "clientes": "51", "scopes": "webhooks"}), "key")
	for method, path := range map[string]string{"POST": "/webhooks", "PATCH": hook} {
		testwait.Eventually(t, method+" to need the scope read", func() bool {
			status, text := f.call(f.nodes[0], method, path, body)
			return status == http.StatusForbidden && strings.Contains(text, "copying files")
		})
	}
}

func TestConsoleConnectsABucket(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f, bucket := startForBucket(t)

	b := f.browse(f.node, fmt.Sprintf("/#/accounts/%s/webhooks", f.c))
	b.run(chromedp.Click("#add-bucket"), chromedp.SendKeys("dialog [name=url]", bucket.url),
		chromedp.SendKeys("dialog [name=key_id]", bucketKeyID), chromedp.SendKeys("dialog [name=secret]", bucketSecret))
	b.clickButton("dialog", "Connect")
	b.waitText("webhooks", "Files in a bucket")

	b.chooseFromMenu(`*[@id="webhooks"]`, "Edit")
	b.run(chromedp.SendKeys("dialog [name=region]", "auto"))
	b.clickButton("dialog", "Connect")
	f.waitBody(f.c, "/webhooks", `"region":"auto"`)
}

func (f *rollingFixture) bucketsAreRefused() func(*cluster.Node) {
	body := bucketAt(startBucket(f.t).url)
	return func(n *cluster.Node) {
		want := map[bool]int{true: 409, false: 400}[f.isUpgraded[n]]
		response, text := f.roundTrip(n, "", keyedRequest{method: "POST", path: "/webhooks", body: body})
		if response.StatusCode != want {
			f.t.Fatalf("a bucket at %s: %s %s, want %d", n.Name(), response.Status, text, want)
		}
	}
}
