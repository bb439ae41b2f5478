package edge

import (
	"errors"
	"io"
	"net"
	"time"
)

// minUploadRate is the slowest upload that is accepted, in bytes per second. A GPRS connection is several times faster.
const minUploadRate = 1000

// slowUploadError reports that an upload fell behind minUploadRate by more than slack.
type slowUploadError struct{ slack time.Duration }

func (slowUploadError) Error() string { return "the upload is too slow" }

// rateChecker reads a request body that has no overall deadline, and fails with a slowUploadError if the body arrives more slowly than
// minUploadRate. Waiting uses up the slack and each byte restores some. The slack never exceeds its initial value, so a fast start does
// not pay for a trickle later. Time between reads is the server's own and does not count.
type rateChecker struct {
	body   io.Reader
	conn   net.Conn
	slack  time.Duration // how far the upload may fall behind
	behind time.Duration // the part of slack that is used up
}

func (r *rateChecker) Read(b []byte) (int, error) {
	start := time.Now()
	_ = r.conn.SetReadDeadline(start.Add(r.slack - r.behind)) // if this fails, so does the read
	n, err := r.body.Read(b)
	r.behind = max(0, r.behind+time.Since(start)-time.Duration(n)*time.Second/minUploadRate)
	if network, ok := errors.AsType[net.Error](err); ok && network.Timeout() {
		err = slowUploadError{r.slack}
	}
	return n, err
}
