package sessions

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"session-manager/bench/measure/report"
	"session-manager/bench/measure/testbed"
	"session-manager/node/ownership"
)

// dialsAtOnce is how many connections are made at a time.
const dialsAtOnce = 16

// measureStreams measures the memory that a node takes for an open stream of events, against a connection that is kept after a status.
func measureStreams(ctx context.Context, w *testbed.Accounts, n int, into *report.Scenario) error {
	idle, err := connectionCost(ctx, w, n, "/status")
	if err != nil {
		return err
	}
	open, err := connectionCost(ctx, w, n, "/events")
	if err != nil {
		return err
	}
	prefix := fmt.Sprintf("%d open streams: ", n)
	into.AtMost(barStream, prefix+"memory of each, against an idle connection", "x", open/idle)
	into.Tell(prefix+"memory of each", "KB", open/1024)
	into.Tell(fmt.Sprintf("%d idle connections: memory of each", n), "KB", idle/1024)
	return nil
}

// connectionCost starts the node again, makes so many connections that each ask once, and returns what each costs the node, in bytes.
func connectionCost(ctx context.Context, w *testbed.Accounts, n int, path string) (each float64, err error) {
	if err := errors.Join(w.Drain(ctx), w.StartAgain(ctx), w.AwaitReady(ctx, w.Count)); err != nil {
		return 0, err
	}
	before, err := w.SettledMemory(ctx, w.FirstNode().PID(), testbed.CollectNode(w.FirstNode()))
	if err != nil {
		return 0, err
	}
	conns := make([]net.Conn, n)
	defer func() {
		for _, conn := range conns {
			if conn != nil {
				_ = conn.Close()
			}
		}
	}()
	var dials errgroup.Group
	dials.SetLimit(dialsAtOnce)
	for i := range conns {
		dials.Go(func() (err error) {
			conns[i], err = ask(w.FirstNode().URL(), path, ownership.Cliente(i%w.Count+1))
			return err
		})
	}
	if err := dials.Wait(); err != nil {
		return 0, err
	}
	after, err := w.SettledMemory(ctx, w.FirstNode().PID(), testbed.CollectNode(w.FirstNode()))
	return float64(after-before) / float64(n), err
}

// ask makes a connection, asks for a path, and returns when the answer has come, or has begun where it does not end.
func ask(base, path string, c ownership.Cliente) (net.Conn, error) {
	host := strings.TrimPrefix(base, "http://")
	conn, err := net.DialTimeout("tcp", host, testbed.CallTimeout)
	if err != nil {
		return nil, err
	}
	err = conn.SetDeadline(time.Now().Add(testbed.CallTimeout))
	if err == nil {
		_, err = fmt.Fprintf(conn, "GET %s HTTP/1.1\r\nHost: %s\r\nX-Cliente-Id: %d\r\n\r\n", path, host, c)
	}
	var answer *http.Response
	if err == nil {
		answer, err = http.ReadResponse(bufio.NewReader(conn), nil)
	}
	switch {
	case err != nil:
	case answer.StatusCode != http.StatusOK:
		err = fmt.Errorf("%s: %s", path, answer.Status)
	case answer.ContentLength >= 0:
		_, err = io.Copy(io.Discard, answer.Body)
	}
	return conn, err
}
