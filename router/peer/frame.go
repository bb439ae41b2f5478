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

// Calls and answers share a connection in frames. Numbers are big-endian.
//
//	every frame   length of what follows these two numbers (4 bytes), number of the call (4)
//	a call        action (1), cliente (8), milliseconds left (4), lengths of key (1), ID (1) and arguments (2), key, ID, arguments, body
//	an argument   length (1), name, length (2), value
//	a report      as a call, with action 255, number 0 and no body; it is not answered (report.go)
//	an answer     status (2), count of headers (1), of each: length (1), name, length (2), value; body
//
// A change of the layout takes another path (server.go).
const (
	report = 255 // action of a frame that reports

	frameHead    = 8
	callHead     = 17
	argsLengthAt = callHead - 2 // offset of the length of the arguments in a call
	answerHead   = 3
	mostShort    = 255       // bytes of a key, an ID or a name, whose length is one byte
	mostArgs     = 1<<16 - 1 // bytes of all arguments

	promptSpace = 4 << 10 // bytes that are made for a frame before any of them has come
)

var errFrame = errors.New("malformed frame")

// fits reports whether a call can go in a frame. A long one would keep those behind it waiting.
func fits(q *call.Call) bool {
	size := 0
	for _, a := range q.Args {
		size += 3 + len(a.Name) + len(a.Value)
	}
	return len(q.Body) <= mostSpare && len(q.Key) <= mostShort && len(q.RequestID) <= mostShort && size <= mostArgs
}

// appendCall appends the frame of a call that fits. left is the time until its caller gives up.
func appendCall(b []byte, number uint32, q *call.Call, left time.Duration) []byte {
	begin := len(b)
	b = binary.BigEndian.AppendUint32(append(b, 0, 0, 0, 0), number)
	b = append(b, q.Action.Number)
	b = binary.BigEndian.AppendUint64(b, uint64(q.Cliente))
	b = binary.BigEndian.AppendUint32(b, uint32(max(0, left.Milliseconds())))
	b = append(b, byte(len(q.Key)), byte(len(q.RequestID)), 0, 0)
	b = append(append(b, q.Key...), q.RequestID...)
	if args := len(b); len(q.Args) > 0 {
		for _, a := range q.Args {
			b = append(append(b, byte(len(a.Name))), a.Name...)
			b = append(binary.BigEndian.AppendUint16(b, uint16(len(a.Value))), a.Value...)
		}
		binary.BigEndian.PutUint16(b[begin+frameHead+argsLengthAt:], uint16(len(b)-args))
	}
	b = append(b, q.Body...)
	binary.BigEndian.PutUint32(b[begin:], uint32(len(b)-begin-frameHead))
	return b
}

// asked is a call as it came, before anybody knows whether this release has its action.
type asked struct {
	call.Call
	number byte // of the action
	left   time.Duration
}

// parseCall takes a frame apart, without its head. Only the body refers to the frame's bytes.
func parseCall(b []byte) (q asked, err error) {
	if len(b) < callHead {
		return q, errFrame
	}
	key, id, args := int(b[13]), int(b[14]), int(binary.BigEndian.Uint16(b[argsLengthAt:]))
	if len(b) < callHead+key+id+args {
		return q, errFrame
	}
	q.number, q.Cliente = b[0], ownership.Cliente(binary.BigEndian.Uint64(b[1:]))
	if q.Cliente < 1 || q.Cliente > ownership.MaxCliente {
		return q, fmt.Errorf("%w: cliente %d", errFrame, q.Cliente)
	}
	q.left = time.Duration(binary.BigEndian.Uint32(b[9:])) * time.Millisecond
	b = b[callHead:]
	q.Key, q.RequestID = string(b[:key]), string(b[key:key+id])
	b = b[key+id:]
	for list := b[:args]; len(list) > 0; {
		name, rest, ok := cutFront(list, 1)
		value, rest, whole := cutFront(rest, 2)
		if !ok || !whole {
			return q, errFrame
		}
		q.Args, list = append(q.Args, call.Arg{Name: string(name), Value: string(value)}), rest
	}
	q.Body = b[args:]
	return q, nil
}

// appendAnswer appends the frame of an answer.
func appendAnswer(b []byte, number uint32, a *call.Answer) []byte {
	begin := len(b)
	b = append(b, make([]byte, frameHead)...)
	b = binary.BigEndian.AppendUint16(b, uint16(a.Status))
	count := len(b)
	b = append(b, 0)
	a.Headers(true, func(name, value string) { // the product's own names and values are short
		b = append(append(b, byte(len(name))), name...)
		b = append(binary.BigEndian.AppendUint16(b, uint16(len(value))), value...)
		b[count]++
	})
	b = append(b, a.Body...)
	binary.BigEndian.PutUint32(b[begin:], uint32(len(b)-begin-frameHead))
	binary.BigEndian.PutUint32(b[begin+4:], number)
	return b
}

// parseAnswer reads an answer from a frame without its head.
func parseAnswer(b []byte) (a call.Answer, err error) {
	if len(b) < answerHead {
		return a, errFrame
	}
	a.Status = int(binary.BigEndian.Uint16(b))
	text := string(b[answerHead:]) // one copy for all headers
	for range b[2] {
		name, rest, ok := cutFront(text, 1)
		value, rest, whole := cutFront(rest, 2)
		if !ok || !whole {
			return a, errFrame
		}
		a.SetHeader(name, value)
		text = rest
	}
	a.Body = []byte(text)
	return a, nil
}

// cutFront cuts off a part that stands behind its own length, a number of one or two bytes.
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

// readHead reads the head of a frame, and fails where more than limit bytes are to follow it.
func readHead(r *bufio.Reader, limit int) (number uint32, length int, err error) {
	head, err := r.Peek(frameHead)
	if err != nil {
		return 0, 0, err
	}
	number, length = binary.BigEndian.Uint32(head[4:]), int(binary.BigEndian.Uint32(head))
	if length > limit {
		return 0, 0, fmt.Errorf("%w: %d bytes", errFrame, length)
	}
	_, err = r.Discard(frameHead)
	return number, length, err
}

// readRest reads what follows a head into space, or into a larger one that it makes. That grows with what has
// come: a length alone, which costs its writer nothing, takes no memory here.
func readRest(r *bufio.Reader, length int, space []byte) ([]byte, error) {
	space = space[:0]
	for len(space) < length {
		if cap(space) < length {
			space = slices.Grow(space, min(length-len(space), max(len(space), promptSpace)))
		}
		have := len(space)
		space = space[:min(length, cap(space))]
		if n, err := io.ReadFull(r, space[have:]); err != nil {
			return space[:have+n], err
		}
	}
	return space, nil
}
