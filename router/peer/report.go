package peer

import (
	"bufio"
	"errors"
	"io"
	"net/http"
	"sync"
	"time"

	"session-manager/node/ownership"
	"session-manager/router/call"
)

// A node reports to the owner of a cliente, without waiting for an answer, that the caller of a message has its answer: by the stream
// to the owner's node, else by a request of its own. A report may be lost.

const (
	reportPath = "/told"
	// reportTimeout bounds a request that reports.
	reportTimeout = time.Second
	// mostReports go by requests of their own at once; further ones are lost.
	mostReports = 64

	headerCliente = "X-Cliente-Id"
	headerKey     = "Idempotency-Key"
)

// reports are the requests that report, under way.
type reports struct {
	mu     sync.Mutex // guards what follows
	closed bool
	now    int
	work   sync.WaitGroup
}

var reportAction = &call.Action{Number: report}

// Report tells the node at the address, at once, that the caller with a key has its answer.
func (c *Client) Report(address string, cliente ownership.Cliente, key string) {
	c.pool.mu.Lock()
	var s *stream
	if l := c.pool.links[address]; l != nil {
		s = l.stream
	}
	c.pool.mu.Unlock()
	if s != nil {
		q := &call.Call{Action: reportAction, Cliente: cliente, Key: key}
		if _, ok := s.out.add(false, func(b []byte) []byte { return appendCall(b, 0, q, 0) }); ok {
			return
		}
	}
	if c.reports.begin() {
		go func() {
			defer c.reports.end()
			if err := c.reportByHTTP(address, cliente, key); err != nil {
				c.cfg.Log.Debug("a report did not reach the owner", "cliente", cliente, "peer", address, "err", err)
			}
		}()
	}
}

// reportByHTTP sends a report on a connection of its own, and waits until the node has it.
func (c *Client) reportByHTTP(address string, cliente ownership.Cliente, key string) error {
	request, err := http.NewRequest(http.MethodPost, "http://"+address+reportPath, nil)
	if err != nil {
		return err
	}
	request.Header.Set(headerCliente, cliente.String())
	request.Header.Set(headerKey, key)
	deadline := time.Now().Add(reportTimeout)
	conn, err := c.dialer.dial(address)
	if err != nil {
		return err
	}
	defer conn.Close()
	if err := errors.Join(conn.SetDeadline(deadline), request.Write(conn)); err != nil {
		return err
	}
	response, err := http.ReadResponse(bufio.NewReader(io.LimitReader(conn, int64(c.cfg.Head))), request)
	if err != nil {
		return err
	}
	return response.Body.Close()
}

func (t *reports) begin() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.closed || t.now >= mostReports {
		return false
	}
	t.now++
	t.work.Add(1)
	return true
}

func (t *reports) end() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.now--
	t.work.Done()
}

// close returns when none is under way; none begins any more.
func (t *reports) close() {
	t.mu.Lock()
	t.closed = true
	t.mu.Unlock()
	t.work.Wait()
}
