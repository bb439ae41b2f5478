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

// dialConcurrency is the number of connections opened concurrently.
const dialConcurrency = 16

// measureStreams compares the memory of an open event stream with that of an idle keep-alive connection.
func measureStreams(ctx context.Context, a *testbed.Accounts, n int, into *report.Scenario) error {
	idle, err := connectionCost(ctx, a, n, "/status")
	if err != nil {
		return err
	}
	open, err := connectionCost(ctx, a, n, "/events")
	if err != nil {
		return err
	}
	prefix := fmt.Sprintf("%d open streams: ", n)
	into.AtMost(maxStreamMemory, prefix+"memory per stream relative to an idle connection", "x", open/idle)
	into.Record(prefix+"memory per stream", "KB", open/1024)
	into.Record(fmt.Sprintf("%d idle connections: memory per connection", n), "KB", idle/1024)
	return nil
}

// connectionCost restarts the node, opens n connections with one request each, and returns the node's memory per
// connection in bytes.
func connectionCost(ctx context.Context, a *testbed.Accounts, n int, path string) (perConn float64, err error) {
	if err := errors.Join(a.Drain(ctx), a.StartAgain(ctx), a.AwaitReady(ctx, a.Count)); err != nil {
		return 0, err
	}
	before, err := a.SettledMemory(ctx, a.FirstNode().PID(), testbed.CollectNode(a.FirstNode()))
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
	dials.SetLimit(dialConcurrency)
	for i := range conns {
		dials.Go(func() (err error) {
			conns[i], err = dialAndGet(a.FirstNode().URL(), path, ownership.Cliente(i%a.Count+1))
			return err
		})
	}
	if err := dials.Wait(); err != nil {
		return 0, err
	}
	after, err := a.SettledMemory(ctx, a.FirstNode().PID(), testbed.CollectNode(a.FirstNode()))
	return float64(after-before) / float64(n), err
}

// dialAndGet opens a connection and requests path. It reads the whole response, or only the headers of a stream.
func dialAndGet(base, path string, c ownership.Cliente) (net.Conn, error) {
	host := strings.TrimPrefix(base, "http://")
	conn, err := net.DialTimeout("tcp", host, testbed.CallTimeout)
	if err != nil {
		return nil, err
	}
	err = conn.SetDeadline(time.Now().Add(testbed.CallTimeout))
	if err == nil {
		_, err = fmt.Fprintf(conn, "GET %s HTTP/1.1\r\nHost: %s\r\nX-Cliente-Id: %d\r\n\r\n", path, host, c)
	}
	var resp *http.Response
	if err == nil {
		resp, err = http.ReadResponse(bufio.NewReader(conn), nil)
	}
	switch {
	case err != nil:
	case resp.StatusCode != http.StatusOK:
		err = fmt.Errorf("%s: %s", path, resp.Status)
	case resp.ContentLength >= 0:
		_, err = io.Copy(io.Discard, resp.Body)
	}
	return conn, err
}
