package router

import (
	"bufio"
	"context"
	"io"
	"net"
	"net/http"
	"sync"
	"testing"
)

// exchangePort returns an address at which each connection is an exchange with the node's peer port, so that a test can send it any HTTP
// request as another node.
func exchangePort(t *testing.T, node *testNode) string {
	t.Helper()
	port, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}

	var relays sync.WaitGroup
	relays.Go(func() {
		for {
			caller, err := port.Accept()
			if err != nil {
				return
			}
			relays.Go(func() { relayExchange(t, caller, node.peer) })
		}
	})
	t.Cleanup(func() {
		_ = port.Close()
		relays.Wait()
	})
	return port.Addr().String()
}

func relayExchange(t *testing.T, caller net.Conn, address string) {
	defer caller.Close()
	node, err := net.Dial("tcp", address)
	if err != nil {
		t.Error(err)
		return
	}
	defer node.Close()
	defer context.AfterFunc(t.Context(), func() { _ = node.Close() })()

	_, _ = io.WriteString(node, "GET /exchange HTTP/1.1\r\nHost: node\r\n\r\n")
	if _, err := http.ReadResponse(bufio.NewReader(node), nil); err != nil {
		t.Error(err)
		return
	}

	go func() { _, _ = io.Copy(node, caller) }() // ends when caller is closed
	_, _ = io.Copy(caller, node)
}
