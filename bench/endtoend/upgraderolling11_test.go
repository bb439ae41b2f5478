package endtoend_test

import (
	"crypto/rand"
	"fmt"
	"net/http/httptest"
	"strings"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/lib/testwait"
)

// usedBeside11 lists the features that came with release 1.1. They must work at the nodes of both releases, despite --keep-rollback.
var usedBeside11 = []rollingFeature{
	(*rollingFixture).plansApply,
	(*rollingFixture).keysChange,
	(*rollingFixture).bucketsGetFiles,
	(*rollingFixture).addressedGroupsAreFiltered,
	(*rollingFixture).groupsAreIgnored,
	(*rollingFixture).voiceNotesAreTranscribed,
	(*rollingFixture).recoverMissedStaysOff,
}

// write makes Ana send a message, and returns its ID. Unlike receive, it doesn't read the event log, which grows long here.
func (f *rollingFixture) write(message phone.SendRequest) string {
	f.t.Helper()
	id, err := f.Emulator.Write(waitCtx(f.t), f.ana, message)
	f.must(err)
	return id
}

func (f *rollingFixture) plansApply() func(*cluster.Node) {
	const path = "/session/plan"
	want := object{"retention_seconds": 86400.0, "storage_bytes": 5e8, "max_new_chats_per_day": 400.0}
	f.request(f.Nodes()[0], "PATCH", path, want, 200)

	return func(n *cluster.Node) {
		f.changeOneField(n, path, want, "suspended", true)
		for _, sender := range f.Nodes() {
			f.request(sender, "POST", "/send", textTo(f.ana, "suspended"), 403)
		}
		f.changeOneField(n, path, want, "suspended", false)
	}
}

// keysChange changes the key that the previous check has rotated, so that keys pass between the releases in both directions.
func (f *rollingFixture) keysChange() func(*cluster.Node) {
	var path string
	var want object
	rotateNewKey := func(n *cluster.Node) {
		name := strings.ToLower(rand.Text())
		path = "/keys/" + name
		f.request(n, "POST", "/keys", object{"name": name, "clientes": "51"}, 201)

		rotated := f.request(n, "POST", path+"/rotate-secret", nil, 200)
		want = object{"former_secret_ends": rotated["former_secret_ends"].(string), "default_cliente_id": 51.0}
	}
	rotateNewKey(f.Nodes()[0])

	return func(n *cluster.Node) {
		f.changeOneField(n, path, want, "clientes", "51,52")
		rotateNewKey(n)
	}
}

func (f *rollingFixture) bucketsGetFiles() func(*cluster.Node) {
	bucket := startBucket(f.t)
	path := fmt.Sprint("/webhooks/", f.request(f.Nodes()[0], "POST", "/webhooks", bucketAt(bucket.url), 201)["id"])
	o := &outboxFixture{fixture: f.fixture, c: f.accounts[0]}

	return func(n *cluster.Node) {
		f.changeOneField(n, path, object{"format": "s3"}, "max_attempts", 4.0) // n rewrites the webhook

		content := rand.Text()
		f.write(o.pdfWith(content))
		testwait.Eventually(f.t, "the file to reach the bucket", func() bool {
			for _, stored := range bucket.objects.Range {
				if stored.(bucketObject).content == content {
					return true
				}
			}
			return false
		})
	}
}

func (f *rollingFixture) addressedGroupsAreFiltered() func(*cluster.Node) {
	own := cluster.NumberOf(f.accounts[0])
	group, err := f.Emulator.AddGroup(waitCtx(f.t), "friends", []string{own, f.ana})
	f.must(err)

	endpoint := new(flakyEndpoint)
	server := httptest.NewServer(endpoint)
	f.t.Cleanup(server.Close)
	want := object{"url": server.URL, "events": []any{"message"}, "groups": "addressed"}
	path := fmt.Sprint("/webhooks/", f.request(f.Nodes()[0], "POST", "/webhooks", want, 201)["id"])

	return func(n *cluster.Node) {
		f.changeOneField(n, path, want, "metadata", object{"change": rand.Text()})

		chatter := f.write(phone.SendRequest{To: group, Text: "chatter"})
		mention := f.write(phone.SendRequest{To: group, Text: "@" + own, Mentions: []string{own}})
		testwait.Eventually(f.t, "the mention to reach the webhook", func() bool { return endpoint.count(mention) > 0 })
		if endpoint.count(chatter) > 0 {
			f.t.Fatalf("after a change at %s, the webhook got a message that doesn't address the account", n.Name())
		}
	}
}

// groupsAreIgnored turns the setting on only during its check, because other checks need the account's groups.
func (f *rollingFixture) groupsAreIgnored() func(*cluster.Node) {
	c := f.accounts[0]
	group, err := f.Emulator.AddGroup(waitCtx(f.t), "neighbors", []string{cluster.NumberOf(c), f.ana})
	f.must(err)

	return func(n *cluster.Node) {
		f.changeOneField(n, "/session/settings", object{}, "ignore_groups", true)
		ignored := f.write(phone.SendRequest{To: group, Text: "ignored"})
		f.waitBody(c, "/messages/"+f.sendInbound(c, "later"))

		f.request(n, "GET", "/messages/"+ignored, nil, 404)
		f.request(n, "PATCH", "/session/settings", object{"ignore_groups": false}, 200)
	}
}

func (f *rollingFixture) voiceNotesAreTranscribed() func(*cluster.Node) {
	c := f.accounts[0]
	f.request(f.Nodes()[0], "PATCH", "/session/settings", object{"transcription": "es"}, 200)

	return func(n *cluster.Node) {
		note := f.write(spokenNote(cluster.NumberOf(c), 1))
		f.waitBody(c, "/messages/"+note)
		if got := f.request(n, "GET", transcriptPath(note), nil, 200); got["text"] != spokenWords+" es" {
			f.t.Fatalf("the transcript at %s is %v", n.Name(), got)
		}
	}
}

func (f *rollingFixture) recoverMissedStaysOff() func(*cluster.Node) {
	const path = "/session/settings"
	f.request(f.Nodes()[0], "PATCH", path, object{"recover_missed": false}, 200)

	return func(n *cluster.Node) {
		if f.request(n, "GET", path, nil, 200)["recover_missed"] != false {
			f.t.Fatalf("%s has lost recover_missed", n.Name())
		}
	}
}
