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

// slow is a connection that moves 10 KB a second.
type slow struct {
	stops bool // after the first bytes
	slept time.Duration
}

func (s *slow) sleep(r *http.Request, d time.Duration) error {
	if s.stops && s.slept > 0 {
		<-r.Context().Done()
		return r.Context().Err()
	}
	time.Sleep(d)
	s.slept += d
	return r.Context().Err()
}

func (s *slow) RoundTrip(r *http.Request) (*http.Response, error) {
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

// A transfer may last, as long as it moves.
func TestOnlyStallsEndTransfers(t *testing.T) {
	s := sealed(t, noise(1<<20))
	for _, stops := range []bool{false, true} {
		bubble.Test(t, func(t *testing.T) {
			line := &slow{stops: stops}
			c := &Client{HTTP: &http.Client{Transport: line}, Stall: 5 * time.Second}
			_, err := c.Upload(t.Context(), (&account{hosts: []string{"host"}, auths: []string{"a"}}).connect, s)
			if stops && !errors.Is(err, errStalled) || !stops && (err != nil || line.slept < 100*time.Second) {
				t.Errorf("stops %v: %v after %v", stops, err, line.slept)
			}
		})
	}
}
