// Package receiver provides a webhook endpoint on loopback that checks its deliveries: signatures must be valid, each
// account's events must arrive in order, and no message may arrive as two events.
//
// [Receiver.SetBehavior] and [Receiver.Down] make the endpoint fail. It remembers every accepted event, so that a
// caller can find the lost ones.
package receiver

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"strings"
	"sync"
	"time"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"session-manager/bench/testkit"
	"session-manager/bench/testkit/ports"
)

const (
	maxBody = 1 << 20 // bytes; a text has at most 65,536 characters
	// statusInvalid is the response to a request with an invalid signature or body. The sender eventually gives up on
	// such an event.
	statusInvalid = http.StatusBadRequest
)

// Behavior determines how the endpoint responds. The zero value accepts every event immediately.
type Behavior struct {
	FailRate     float64       // fraction of requests, from 0 to 1, that get status 503
	Delay        time.Duration // delay before each response
	Status       int           // if not 0, the status of every response
	RejectSuffix string        // if not empty, messages whose text has this suffix get status 500
}

// Receiver is the endpoint of one webhook. It is safe for concurrent use.
type Receiver struct {
	port      *ports.Port
	hasSecret chan struct{} // closed by SetSecret
	calls     sync.WaitGroup
	served    sync.WaitGroup

	mu       sync.Mutex // guards the fields below
	key      *standardwebhooks.Webhook
	behavior Behavior
	inspect  func(body []byte) // may be nil
	random   *rand.Rand
	server   *http.Server // nil while down
	history  history
}

// Start starts a receiver, which the caller must close. seed determines which requests fail under Behavior.FailRate.
func Start(seed uint64) (*Receiver, error) { return StartOn(ports.Loopback, seed) }

// StartOn is like Start, but listens on another IP address of this machine.
func StartOn(host string, seed uint64) (*Receiver, error) {
	port, err := ports.Reserve(host)
	if err != nil {
		return nil, err
	}
	r := &Receiver{port: port, hasSecret: make(chan struct{}), random: rand.New(rand.NewPCG(seed, 0)), history: newHistory()}
	if err := r.Up(); err != nil {
		port.Close()
		return nil, err
	}
	return r, nil
}

// URL returns the URL to post events to.
func (r *Receiver) URL() string { return "http://" + r.port.Address() + "/events" }

// SetSecret sets the webhook's secret ("whsec_…"). It may be called only once, and earlier requests wait for it.
func (r *Receiver) SetSecret(secret string) error {
	key, err := standardwebhooks.NewWebhook(secret)
	if err != nil {
		return fmt.Errorf("parsing the webhook secret: %w", err)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.key != nil {
		return errors.New("the webhook secret is already set")
	}
	r.key = key
	close(r.hasSecret)
	return nil
}

// SetBehavior sets the behavior for later requests.
func (r *Receiver) SetBehavior(c Behavior) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.behavior = c
}

// SetInspector sets a function that gets the body of each later request. It may be called concurrently.
func (r *Receiver) SetInspector(inspect func(body []byte)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.inspect = inspect
}

// Down closes the listener and all connections, and waits for the requests in flight.
func (r *Receiver) Down() {
	r.mu.Lock()
	server := r.server
	r.server = nil
	r.mu.Unlock()
	if server != nil {
		_ = server.Close() // abrupt on purpose
	}
	r.served.Wait()
	r.calls.Wait()
}

// Up listens again at the same address after Down.
func (r *Receiver) Up() error {
	listener, err := net.Listen("tcp", r.port.Address())
	if err != nil {
		return err
	}
	server := &http.Server{Handler: r, ReadHeaderTimeout: 10 * time.Second}
	r.mu.Lock()
	r.server = server
	r.mu.Unlock()
	r.served.Go(func() { _ = server.Serve(listener) }) // runs until Down
	return nil
}

// Close stops the receiver. Its findings and arrivals remain available.
func (r *Receiver) Close() {
	r.Down()
	r.port.Close()
}

// ServeHTTP accepts or fails a delivery, according to the current behavior.
func (r *Receiver) ServeHTTP(w http.ResponseWriter, req *http.Request) {
	at := time.Now()
	if !r.startRequest() {
		panic(http.ErrAbortHandler) // the connection is closed, so send no response
	}
	defer r.finishRequest()
	body, err := io.ReadAll(http.MaxBytesReader(w, req.Body, maxBody))
	if err != nil {
		return // the sender has disconnected
	}
	select {
	case <-r.hasSecret:
	case <-req.Context().Done():
		return
	}
	r.mu.Lock()
	inspect := r.inspect
	r.mu.Unlock()
	if inspect != nil {
		inspect(body)
	}
	delay, status := r.nextResponse()
	if testkit.Sleep(req.Context(), delay) != nil {
		return
	}
	w.WriteHeader(r.record(at, req.Header, body, status))
}

// startRequest registers a request for Down to wait for. It returns false if the receiver is already down.
func (r *Receiver) startRequest() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.server == nil {
		return false
	}
	r.calls.Add(1)
	r.history.inFlight++
	r.history.maxInFlight = max(r.history.maxInFlight, r.history.inFlight)
	return true
}

func (r *Receiver) finishRequest() {
	r.mu.Lock()
	r.history.inFlight--
	r.mu.Unlock()
	r.calls.Done()
}

// nextResponse returns the delay and status for the next request. The status is 0 if the event may be accepted.
func (r *Receiver) nextResponse() (delay time.Duration, status int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.random.Float64() < r.behavior.FailRate {
		return r.behavior.Delay, http.StatusServiceUnavailable
	}
	return r.behavior.Delay, r.behavior.Status
}

// record checks a request and returns the status of the response. It accepts the event only if status is 0.
func (r *Receiver) record(at time.Time, header http.Header, body []byte, status int) int {
	err := r.key.Verify(body, header) // key doesn't change once hasSecret is closed
	var e event
	if err == nil {
		e, err = parseEvent(body, header.Get(standardwebhooks.HeaderWebhookID))
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.history.calls++
	if status == 0 && r.behavior.RejectSuffix != "" && strings.HasSuffix(e.Payload.Text, r.behavior.RejectSuffix) {
		status = http.StatusInternalServerError
	}
	switch {
	case err != nil:
		r.history.forged = append(r.history.forged, fmt.Sprintf("%s: %v", header.Get(standardwebhooks.HeaderWebhookID), err))
		return statusInvalid
	case status != 0:
		r.history.failed++
		r.history.tries[e.ID]++
		return status
	}
	r.history.add(at, e)
	return http.StatusNoContent
}

// Await waits until the messages with the given IDs have arrived or ctx is done. It returns the IDs that are still
// missing.
func (r *Receiver) Await(ctx context.Context, messages []string) (missing []string) {
	missing = messages
	_ = testkit.Await(ctx, "messages at the webhook", func(context.Context) (bool, string, error) { // a timeout shows in the result
		missing = r.notArrived(missing)
		return len(missing) == 0, "", nil
	})
	return missing
}

func (r *Receiver) notArrived(messages []string) (missing []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, id := range messages {
		if _, ok := r.history.messages[id]; !ok {
			missing = append(missing, id)
		}
	}
	return missing
}

// Message returns the arrival of the message with the given ID.
func (r *Receiver) Message(id string) (Arrival, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	n, ok := r.history.messages[id]
	if !ok {
		return Arrival{}, false
	}
	return r.history.arrivals[n], true
}

// Count returns the number of distinct events that were accepted.
func (r *Receiver) Count() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.history.arrivals)
}
