package impaired

import (
	"context"
	"crypto/rand"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"

	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/upload"
	"session-manager/node/ownership"
)

func allowPrivate(harness.Options) []string {
	return []string{cluster.AllowPrivate, cluster.FilesPrivate}
}

// serve starts a web server that all nodes can reach.
func serve(handler http.HandlerFunc) (*httptest.Server, error) {
	listener, err := net.Listen("tcp", harness.BridgeHost+":0")
	if err != nil {
		return nil, err
	}

	server := &httptest.Server{Listener: listener, Config: &http.Server{Handler: handler}}
	server.Start()
	return server, nil
}

// otherThan returns a node that isn't n.
func otherThan(fx *harness.Fixture, n *cluster.Node) *cluster.Node {
	if first := fx.Nodes()[0]; first != n {
		return first
	}
	return fx.Nodes()[1]
}

// sendFile sends a new document of the given size through a node, and returns the message's ID.
func sendFile(ctx context.Context, via *cluster.Node, c ownership.Cliente, size int) (string, error) {
	content := make([]byte, size)
	copy(content, rand.Text())

	body, err := upload.File(harness.FriendOf(c), "file.bin", content)
	if err != nil {
		return "", err
	}
	return upload.NewClient(0).Send(ctx, upload.Request{Cliente: c, Key: rand.Text(), Body: body}, via.URL())
}

// sendURL sends the document at a URL through a node.
func sendURL(ctx context.Context, via *cluster.Node, c ownership.Cliente, url string) error {
	body := upload.Text(fmt.Appendf(nil, `{"to":%q,"type":"document","file":{"url":%q}}`, harness.FriendOf(c), url))
	_, err := upload.NewClient(0).Send(ctx, upload.Request{Cliente: c, Key: rand.Text(), Body: body}, via.URL())
	return err
}

// download makes a node download and cache a message's file.
func download(ctx context.Context, n *cluster.Node, c ownership.Cliente, id string) error {
	return n.Client().Command(ctx, http.MethodGet, "/messages/"+id+"/media", c)
}
