package router

import (
	"cmp"
	"time"

	"session-manager/router/call"
)

// Limits keep a node from taking on more than it can serve. A zero field selects its default.
type Limits struct {
	Answer      time.Duration // for a send and other slow routes, and for opening an event stream
	Look        time.Duration // for all other requests
	Read        time.Duration // for reading a whole request
	Idle        time.Duration // for an idle keep-alive connection
	ReadyWait   time.Duration // how long a send waits for a session to become READY
	QRWait      time.Duration // how long POST .../qr waits for a pending QR code
	Reserve     time.Duration // subtracted from the time that the owner is given, to leave time for its response
	Unreachable time.Duration // how long a node may be unreachable before requests for its accounts fail fast
	Start       time.Duration // how long after startup requests wait for the node; 0 means that they don't wait
	File        time.Duration // for a send with a file
	Largest     int64         // file size in bytes
	Body        int           // size of a body without a file, in bytes
	Header      int           // size of a request's header in bytes
	Bodies      int64         // total bytes of all bodies in flight, not counting small ones
	Peer        int           // concurrent connections to another node, not counting streams
	InFlight    int           // concurrent requests per account
	Operator    int64         // concurrent requests to operator routes
	Waiting     int64         // concurrent requests that wait for an owner
	Rate        float64       // requests per second, per key and per account; 0 means no limit
}

func (l Limits) withDefaults() Limits {
	return Limits{
		Answer:      cmp.Or(l.Answer, 24500*time.Millisecond), // clients time out after 25 to 30 s
		Look:        cmp.Or(l.Look, 4200*time.Millisecond),    // the API promises a response within 4.5 s
		Read:        cmp.Or(l.Read, 10*time.Second),
		Idle:        cmp.Or(l.Idle, 90*time.Second),
		ReadyWait:   cmp.Or(l.ReadyWait, 15*time.Second),
		QRWait:      cmp.Or(l.QRWait, 4*time.Second), // less than RequestTimeout
		Reserve:     cmp.Or(l.Reserve, 500*time.Millisecond),
		Unreachable: cmp.Or(l.Unreachable, 8*time.Second), // longer than a failover
		Start:       l.Start,
		File:        cmp.Or(l.File, 5*time.Minute),
		Largest:     cmp.Or(l.Largest, 100e6),
		Body:        cmp.Or(l.Body, 1<<20),
		Header:      cmp.Or(l.Header, 16<<10),
		Bodies:      cmp.Or(l.Bodies, 8<<20),
		Peer:        cmp.Or(l.Peer, 4096),
		InFlight:    cmp.Or(l.InFlight, 128), // the size of a session's send queue
		Operator:    cmp.Or(l.Operator, 32),
		Waiting:     cmp.Or(l.Waiting, 4096),
		Rate:        l.Rate,
	}
}

// maxPeerResponse is the size limit for an owner's response to another node. A group of 20,000 members, the most that
// official clients read, takes 2.3 MB.
const maxPeerResponse = 4 << 20

// timeout returns the time limit for a request. Slow routes get the longer one: browsers don't reconnect a stream that
// starts with an error, so opening it must outlast a failover, and WhatsApp has 5 s to confirm a logout.
func (l Limits) timeout(a *call.Action) time.Duration {
	if a.Is&call.Slow != 0 {
		return l.Answer
	}
	return min(l.Look, l.Answer)
}
