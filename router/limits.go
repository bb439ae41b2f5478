package router

import (
	"cmp"
	"time"

	"session-manager/router/call"
)

// Limits keep a node from taking on more than it can serve. A zero field selects its default.
type Limits struct {
	SendTimeout    time.Duration // for a send and other slow routes, and for opening an event stream
	RequestTimeout time.Duration // for all other requests
	ReadTimeout    time.Duration // for reading a whole request
	IdleTimeout    time.Duration // for an idle keep-alive connection
	ReadyWait      time.Duration // how long a send waits for a session to become READY
	QRWait         time.Duration // how long POST .../qr waits for a pending QR code
	Reserve        time.Duration // subtracted from the time that the owner is given, to leave time for its response
	Unreachable    time.Duration // how long a node may be unreachable before requests for its accounts fail fast
	StartWait      time.Duration // how long after startup requests wait for the node; 0 means that they don't wait
	FileTimeout    time.Duration // for a send with a file
	UploadSlack    time.Duration // how far an upload may fall behind the minimum rate, and therefore also its longest pause
	MaxFile        int64         // file size in bytes
	MaxBody        int           // size of a body without a file, in bytes
	MaxHeader      int           // size of a request's header in bytes
	BodyMemory     int64         // total bytes of all bodies in flight, not counting small ones
	MaxPeerConns   int           // concurrent connections to another node, not counting streams
	MaxInFlight    int           // concurrent requests per account
	MaxOperator    int64         // concurrent requests to operator routes
	MaxWaiting     int64         // concurrent requests that wait for an owner
	Rate           float64       // requests per second, per key and per account; 0 means no limit
}

func (l Limits) withDefaults() Limits {
	return Limits{
		SendTimeout:    cmp.Or(l.SendTimeout, 24500*time.Millisecond),   // clients time out after 25 to 30 s
		RequestTimeout: cmp.Or(l.RequestTimeout, 4200*time.Millisecond), // the API promises a response within 4.5 s
		ReadTimeout:    cmp.Or(l.ReadTimeout, 10*time.Second),
		IdleTimeout:    cmp.Or(l.IdleTimeout, 90*time.Second),
		ReadyWait:      cmp.Or(l.ReadyWait, 15*time.Second),
		QRWait:         cmp.Or(l.QRWait, 4*time.Second), // less than RequestTimeout
		Reserve:        cmp.Or(l.Reserve, 500*time.Millisecond),
		Unreachable:    cmp.Or(l.Unreachable, 8*time.Second), // longer than a failover
		StartWait:      l.StartWait,
		FileTimeout:    cmp.Or(l.FileTimeout, 5*time.Minute),
		UploadSlack:    cmp.Or(l.UploadSlack, 30*time.Second),
		MaxFile:        cmp.Or(l.MaxFile, 100e6),
		MaxBody:        cmp.Or(l.MaxBody, 1<<20),
		MaxHeader:      cmp.Or(l.MaxHeader, 16<<10),
		BodyMemory:     cmp.Or(l.BodyMemory, 8<<20),
		MaxPeerConns:   cmp.Or(l.MaxPeerConns, 4096),
		MaxInFlight:    cmp.Or(l.MaxInFlight, 128), // the size of a session's send queue
		MaxOperator:    cmp.Or(l.MaxOperator, 32),
		MaxWaiting:     cmp.Or(l.MaxWaiting, 4096),
		Rate:           l.Rate,
	}
}

// maxPeerResponse is the size limit for an owner's response to another node. A group of 20,000 members, the most that
// official clients read, takes 2.3 MB.
const maxPeerResponse = 4 << 20

// timeout returns the time limit for a request. Slow routes get the longer one: browsers don't reconnect a stream that
// starts with an error, so opening it must outlast a failover, and WhatsApp has 5 s to confirm a logout.
func (l Limits) timeout(a *call.Action) time.Duration {
	if a.Flags&call.Slow != 0 {
		return l.SendTimeout
	}
	return min(l.RequestTimeout, l.SendTimeout)
}

// maxTimeout returns the longest time limit that a request can have. A request gets FileTimeout if it has a file, even by URL.
func (l Limits) maxTimeout(a *call.Action) time.Duration {
	if a.Flags&call.AcceptsFile != 0 {
		return l.FileTimeout
	}
	return l.timeout(a)
}
