package endtoend_test

import (
	"fmt"
	"net/http/httptest"
	"path"
	"slices"
	"testing"

	"session-manager/bench/emulator/server"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// requestChannelRoutes requests every route about channels, for the test of the OpenAPI document.
func (f *fixture) requestChannelRoutes(n *cluster.Node, c ownership.Cliente) {
	f.t.Helper()
	var own struct {
		ID     string
		Invite string `json:"invite_url"`
	}
	f.mustDo(n, "POST", "/channels", c, object{"name": "Bakery news"}, 201, &own)
	f.mustDo(n, "GET", "/channels", c, nil, 200, nil)
	f.mustDo(n, "GET", "/channels/"+own.ID, c, nil, 200, nil)
	f.mustDo(n, "GET", "/channels/invite/"+path.Base(own.Invite), c, nil, 200, nil)
	f.mustDo(n, "GET", "/channels/1@newsletter", c, nil, 404, nil)

	var post struct {
		ServerID int `json:"server_id"`
	}
	f.mustDo(n, "POST", "/send", c, object{"to": own.ID, "message": "Fresh bread"}, 200, &post)
	f.mustDo(n, "POST", "/send", c, object{"to": own.ID, "type": "image", "file": object{"data": sampleJPEG(f.t)}}, 200, nil)
	f.mustDo(n, "POST", fmt.Sprintf("/messages/%d/reaction", post.ServerID), c, object{"chat": own.ID, "emoji": "👍"}, 200, nil)
	f.mustDo(n, "GET", "/channels/"+own.ID+"/messages", c, nil, 200, nil)

	other, err := f.Emulator.AddChannel(waitCtx(f.t), server.NewChannel{Owner: f.ana, Name: "Ana's recipes"})
	f.must(err)
	f.mustDo(n, "PUT", "/channels/"+other.ID+"/follow", c, nil, 204, nil)
	f.mustDo(n, "POST", "/send", c, object{"to": other.ID, "message": "hola"}, 403, nil)
	f.mustDo(n, "DELETE", "/channels/"+other.ID+"/follow", c, nil, 204, nil)
}

func TestPostsReachOnlyWebhooksThatNameThem(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := startCluster(t, 1, cluster.Options{Nodes: 1, NodeArgs: []string{cluster.AllowPrivate}})
	c, named, wildcard := f.accounts[0], &eventSink{t: t}, &eventSink{t: t}
	for sink, event := range map[*eventSink]string{named: "channel.message", wildcard: "*"} {
		endpoint := httptest.NewServer(sink)
		defer endpoint.Close()
		_, err := f.Client().AddWebhook(waitCtx(t), c, cluster.Webhook{URL: endpoint.URL, Events: []string{event}})
		f.must(err)
	}
	news, err := f.Emulator.AddChannel(waitCtx(t), server.NewChannel{Owner: f.ana, Name: "News", Followers: []string{cluster.NumberOf(c)}})
	f.must(err)
	inChannel := func(e envelope) bool { return e.Payload["chat"] == news.ID }
	testwait.Eventually(t, "channel.message", func() bool { // a node drops live events until it has loaded the webhook
		_, err := f.Emulator.PostToChannel(waitCtx(t), news.ID, server.NewPost{Text: "hola"})
		f.must(err)
		return slices.ContainsFunc(named.eventsOf(c), inChannel)
	})
	_, err = f.Emulator.SendMessage(waitCtx(t), f.ana, cluster.NumberOf(c), "direct")
	f.must(err)
	testwait.Eventually(t, "the direct message", func() bool {
		return slices.ContainsFunc(wildcard.eventsOf(c), func(e envelope) bool { return e.Event == "message" })
	})
	var list struct{ Chats []object }
	f.mustDo(f.Nodes()[0], "GET", "/chats", c, nil, 200, &list)
	if slices.ContainsFunc(wildcard.eventsOf(c), inChannel) || len(list.Chats) != 1 {
		t.Errorf("got the events %v and the chats %v, want nothing about the channel", wildcard.eventsOf(c), list.Chats)
	}
}
