package edge

import (
	"errors"
	"io"
	"net"
	"time"
)

const (
	// minUploadRate is the slowest upload that is accepted, in bytes per second. A GPRS connection is several times faster.
	minUploadRate = 1000
	// uploadSlack is how far an upload may fall behind minUploadRate, and therefore also its longest pause.
	uploadSlack = 30 * time.Second
)

var errUploadTooSlow = errors.New("the upload is too slow")

// rateChecker reads a request body that has no overall deadline, and fails with errUploadTooSlow if the body arrives more slowly than
// minUploadRate. Waiting uses up the slack and each byte restores some. The slack never exceeds uploadSlack, so a fast start does not pay
// for a trickle later. Time between reads is the server's own and does not count.
type rateChecker struct {
	body   io.Reader
	conn   net.Conn
	behind time.Duration // the part of uploadSlack that is used up
}

func (r *rateChecker) Read(b []byte) (int, error) {
	start := time.Now()
	_ = r.conn.SetReadDeadline(start.Add(uploadSlack - r.behind)) // if this fails, so does the read
	n, err := r.body.Read(b)
	r.behind = max(0, r.behind+time.Since(start)-time.Duration(n)*time.Second/minUploadRate)
	if network, ok := errors.AsType[net.Error](err); ok && network.Timeout() {
		err = errUploadTooSlow
	}
	return n, err
}
