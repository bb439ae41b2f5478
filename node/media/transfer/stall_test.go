package transfer

import (
	"errors"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"session-manager/node/lib/bubble"
)

// slowTransport transfers 10 KB a second.
type slowTransport struct {
	stalls bool // stall after the first bytes
	slept  time.Duration
}

func (s *slowTransport) sleep(r *http.Request, d time.Duration) error {
	if s.stalls && s.slept > 0 {
		<-r.Context().Done()
		return r.Context().Err()
	}
	time.Sleep(d)
	s.slept += d
	return r.Context().Err()
}

func (s *slowTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	for r.Body != nil {
		n, err := io.CopyN(io.Discard, r.Body, 10<<10)
		if err := s.sleep(r, time.Duration(n)*time.Second/(10<<10)); err != nil {
			return nil, err
		}
		if err != nil {
			break
		}
	}
	body := io.NopCloser(strings.NewReader(`{"direct_path":"/v/x"}`))
	return &http.Response{StatusCode: http.StatusOK, Body: body, Request: r}, nil
}

// A transfer may take any time as long as it makes progress.
func TestOnlyStallsEndTransfers(t *testing.T) {
	s := encrypt(t, noise(1<<20))
	for _, stalls := range []bool{false, true} {
		bubble.Test(t, func(t *testing.T) {
			transport := &slowTransport{stalls: stalls}
			c := &Client{HTTP: &http.Client{Transport: transport}, Stall: 5 * time.Second}
			_, err := c.Upload(t.Context(), (&account{hosts: []string{"host"}, auths: []string{"a"}}).connect, s)
			if stalls && !errors.Is(err, errStalled) || !stalls && (err != nil || transport.slept < 100*time.Second) {
				t.Errorf("stops %v: %v after %v", stalls, err, transport.slept)
			}
		})
	}
}
