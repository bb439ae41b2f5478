package peer

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"session-manager/node/ownership"
	"session-manager/router/call"
)

// Requests and responses share a connection as frames. Integers are big-endian, and sizes are in bytes.
//
//   - Every frame starts with the payload length (4) and a request number (4).
//   - A request is: action (1), account (8), milliseconds left (4), the lengths of the key (1), ID (1) and arguments
//     (2), then the key, ID, arguments and body.
//   - An argument or header is: length (1), name, length (2), value.
//   - A report is a request with action 255, number 0 and no body. It gets no response (see report.go).
//   - A response is: status (2), header count (1), headers, body.
//
// A change to this layout needs a new streamPath.
const (
	reportNumber = 255 // action number of a report

	frameHeaderSize    = 8
	requestHeaderSize  = 17
	argsLengthAt       = requestHeaderSize - 2 // offset of the arguments' length in a request
	responseHeaderSize = 3
	maxShortField      = 255       // longest key, ID or name; the length is one byte
	maxArgsSize        = 1<<16 - 1 // total size of the arguments

	initialBufferSize = 4 << 10 // initial buffer size for an incoming frame
)

var errFrame = errors.New("malformed frame")

// fitsFrame reports whether a request can be sent as a frame. A long request would delay those behind it.
func fitsFrame(req *call.Request) bool {
	size := 0
	for _, a := range req.Args {
		size += 3 + len(a.Name) + len(a.Value)
	}
	return len(req.Body) <= maxBufferSize && len(req.Key) <= maxShortField && len(req.RequestID) <= maxShortField && size <= maxArgsSize
}

// appendRequest appends the frame of a request, which must satisfy fitsFrame. left is the time until the deadline.
func appendRequest(b []byte, number uint32, req *call.Request, left time.Duration) []byte {
	start := len(b)
	b = binary.BigEndian.AppendUint32(append(b, 0, 0, 0, 0), number)
	b = append(b, req.Action.Number)
	b = binary.BigEndian.AppendUint64(b, uint64(req.Cliente))
	b = binary.BigEndian.AppendUint32(b, uint32(max(0, left.Milliseconds())))
	b = append(b, byte(len(req.Key)), byte(len(req.RequestID)), 0, 0)
	b = append(append(b, req.Key...), req.RequestID...)
	if args := len(b); len(req.Args) > 0 {
		for _, a := range req.Args {
			b = append(append(b, byte(len(a.Name))), a.Name...)
			b = append(binary.BigEndian.AppendUint16(b, uint16(len(a.Value))), a.Value...)
		}
		binary.BigEndian.PutUint16(b[start+frameHeaderSize+argsLengthAt:], uint16(len(b)-args))
	}
	b = append(b, req.Body...)
	binary.BigEndian.PutUint32(b[start:], uint32(len(b)-start-frameHeaderSize))
	return b
}

// wireRequest is a decoded request whose action has not been looked up yet.
type wireRequest struct {
	call.Request
	number byte // wire number of the action
	left   time.Duration
}

// parseRequest decodes the payload of a request frame. Only the body aliases b.
func parseRequest(b []byte) (q wireRequest, err error) {
	if len(b) < requestHeaderSize {
		return q, errFrame
	}
	key, id, args := int(b[13]), int(b[14]), int(binary.BigEndian.Uint16(b[argsLengthAt:]))
	if len(b) < requestHeaderSize+key+id+args {
		return q, errFrame
	}
	q.number, q.Cliente = b[0], ownership.Cliente(binary.BigEndian.Uint64(b[1:]))
	if q.Cliente < 1 || q.Cliente > ownership.MaxCliente {
		return q, fmt.Errorf("%w: account %d", errFrame, q.Cliente)
	}
	q.left = time.Duration(binary.BigEndian.Uint32(b[9:])) * time.Millisecond
	b = b[requestHeaderSize:]
	q.Key, q.RequestID = string(b[:key]), string(b[key:key+id])
	b = b[key+id:]
	for list := b[:args]; len(list) > 0; {
		name, rest, ok := cutFront(list, 1)
		value, rest, valueOK := cutFront(rest, 2)
		if !ok || !valueOK {
			return q, errFrame
		}
		q.Args, list = append(q.Args, call.Arg{Name: string(name), Value: string(value)}), rest
	}
	q.Body = b[args:]
	return q, nil
}

// appendResponse appends the frame of a response.
func appendResponse(b []byte, number uint32, resp *call.Response) []byte {
	start := len(b)
	b = append(b, make([]byte, frameHeaderSize)...)
	b = binary.BigEndian.AppendUint16(b, uint16(resp.Status))
	count := len(b)
	b = append(b, 0)
	resp.Headers(true, func(name, value string) { // our header names and values always fit
		b = append(append(b, byte(len(name))), name...)
		b = append(binary.BigEndian.AppendUint16(b, uint16(len(value))), value...)
		b[count]++
	})
	b = append(b, resp.Body...)
	binary.BigEndian.PutUint32(b[start:], uint32(len(b)-start-frameHeaderSize))
	binary.BigEndian.PutUint32(b[start+4:], number)
	return b
}

// parseResponse decodes the payload of a response frame.
func parseResponse(b []byte) (resp call.Response, err error) {
	if len(b) < responseHeaderSize {
		return resp, errFrame
	}
	resp.Status = int(binary.BigEndian.Uint16(b))
	text := string(b[responseHeaderSize:]) // one copy for all headers
	for range b[2] {
		name, rest, ok := cutFront(text, 1)
		value, rest, valueOK := cutFront(rest, 2)
		if !ok || !valueOK {
			return resp, errFrame
		}
		resp.SetHeader(name, value)
		text = rest
	}
	resp.Body = []byte(text)
	return resp, nil
}

// cutFront splits off a field that is prefixed with its length in size (1 or 2) bytes.
func cutFront[T string | []byte](b T, size int) (part, rest T, ok bool) {
	if len(b) < size {
		return part, rest, false
	}
	n := int(b[0])
	if size == 2 {
		n = n<<8 | int(b[1])
	}
	if len(b) < size+n {
		return part, rest, false
	}
	return b[size : size+n], b[size+n:], true
}

// readHeader reads a frame header. It fails if the payload is longer than limit.
func readHeader(r *bufio.Reader, limit int) (number uint32, length int, err error) {
	head, err := r.Peek(frameHeaderSize)
	if err != nil {
		return 0, 0, err
	}
	number, length = binary.BigEndian.Uint32(head[4:]), int(binary.BigEndian.Uint32(head))
	if length > limit {
		return 0, 0, fmt.Errorf("%w: %d bytes", errFrame, length)
	}
	_, err = r.Discard(frameHeaderSize)
	return number, length, err
}

// readPayload reads a payload into buf. It grows buf only as data arrives, so that a forged length can't force a large
// allocation.
func readPayload(r *bufio.Reader, length int, buf []byte) ([]byte, error) {
	buf = buf[:0]
	for len(buf) < length {
		if cap(buf) < length {
			buf = slices.Grow(buf, min(length-len(buf), max(len(buf), initialBufferSize)))
		}
		have := len(buf)
		buf = buf[:min(length, cap(buf))]
		if n, err := io.ReadFull(r, buf[have:]); err != nil {
			return buf[:have+n], err
		}
	}
	return buf, nil
}
