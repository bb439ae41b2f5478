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

// A report tells an account's owner that the response to a send was delivered to the caller. It goes over the stream to
// the owner if there is one, and otherwise as an HTTP request. The sender doesn't wait, and a report may be lost.

const (
	reportPath = "/told"
	// reportTimeout limits a report sent over HTTP.
	reportTimeout = time.Second
	// maxReports limits concurrent reports over HTTP. Further reports are dropped.
	maxReports = 64

	headerCliente = "X-Cliente-Id"
	headerKey     = "Idempotency-Key"
)

// reports tracks the HTTP reports in flight.
type reports struct {
	mu       sync.Mutex // guards the fields below
	closed   bool
	inFlight int
	work     sync.WaitGroup
}

var reportAction = &call.Action{Number: reportNumber}

// Report tells the node at address that the response for an idempotency key was delivered. It doesn't block.
func (c *Client) Report(address string, cliente ownership.Cliente, key string) {
	c.pool.mu.Lock()
	var s *stream
	if l := c.pool.entries[address]; l != nil {
		s = l.stream
	}
	c.pool.mu.Unlock()
	if s != nil {
		req := &call.Request{Action: reportAction, Cliente: cliente, Key: key}
		if _, ok := s.out.add(false, func(b []byte) []byte { return appendRequest(b, 0, req, 0) }); ok {
			return
		}
	}
	if c.reports.begin() {
		go func() {
			defer c.reports.end()
			if err := c.reportByHTTP(address, cliente, key); err != nil {
				c.cfg.Log.Debug("sending delivery report failed", "cliente", cliente, "peer", address, "err", err)
			}
		}()
	}
}

// reportByHTTP sends a report on a new connection and waits for the response.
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
	response, err := http.ReadResponse(bufio.NewReader(io.LimitReader(conn, int64(c.cfg.MaxHeader))), request)
	if err != nil {
		return err
	}
	return response.Body.Close()
}

func (t *reports) begin() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.closed || t.inFlight >= maxReports {
		return false
	}
	t.inFlight++
	t.work.Add(1)
	return true
}

func (t *reports) end() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.inFlight--
	t.work.Done()
}

// close rejects new reports and waits for those in flight.
func (t *reports) close() {
	t.mu.Lock()
	t.closed = true
	t.mu.Unlock()
	t.work.Wait()
}
