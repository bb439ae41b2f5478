package load

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strconv"
)

// Buffer sizes for reading responses.
const (
	initialBufferSize = 4 << 10
	maxResponseSize   = 4 << 20
)

var errUnsupported = errors.New("unsupported response")

// response holds the parts of an HTTP response that the load needs.
type response struct {
	status  int
	body    []byte // valid until the next response is read
	closing bool   // the server closes the connection
}

// responseReader reads successive responses from a connection.
type responseReader struct {
	buffer []byte
	filled int // bytes in buffer
	used   int // bytes that belong to the previous response
}

func (rr *responseReader) reset() { rr.filled, rr.used = 0, 0 }

// next reads one complete response.
func (rr *responseReader) next(r io.Reader) (response, error) {
	rr.filled = copy(rr.buffer, rr.buffer[rr.used:rr.filled])
	rr.used = 0
	end := 0
	for {
		if end = bytes.Index(rr.buffer[:rr.filled], []byte("\r\n\r\n")); end >= 0 {
			break
		}
		if err := rr.fill(r); err != nil {
			return response{}, err
		}
	}
	resp, length, err := parseHead(rr.buffer[:end+2])
	if err != nil {
		return response{}, err
	}
	total := end + 4 + length
	for rr.filled < total {
		if err := rr.fill(r); err != nil {
			return response{}, err
		}
	}
	rr.used, resp.body = total, rr.buffer[end+4:total]
	return resp, nil
}

// fill reads more data into the buffer, growing it if necessary.
func (rr *responseReader) fill(r io.Reader) error {
	if rr.filled == len(rr.buffer) {
		if len(rr.buffer) >= maxResponseSize {
			return fmt.Errorf("%w: longer than %d bytes", errUnsupported, maxResponseSize)
		}
		rr.buffer = append(rr.buffer, make([]byte, max(initialBufferSize, len(rr.buffer)))...)
	}
	n, err := r.Read(rr.buffer[rr.filled:])
	rr.filled += n
	if n > 0 {
		return nil
	}
	if errors.Is(err, io.EOF) {
		return io.ErrUnexpectedEOF
	}
	return err
}

// parseHead parses the status line and headers, and returns the length of the body.
func parseHead(head []byte) (resp response, length int, err error) {
	line, rest, _ := bytes.Cut(head, []byte("\r\n"))
	if len(line) < len("HTTP/1.1 200") || !bytes.HasPrefix(line, []byte("HTTP/1.")) {
		return resp, 0, fmt.Errorf("%w: it starts with %q", errUnsupported, line[:min(len(line), 40)])
	}
	if resp.status, err = strconv.Atoi(string(line[9:12])); err != nil {
		return resp, 0, fmt.Errorf("%w: it starts with %q", errUnsupported, line[:min(len(line), 40)])
	}
	length = -1
	for len(rest) > 0 {
		line, rest, _ = bytes.Cut(rest, []byte("\r\n"))
		if len(line) == 0 || line[0]|0x20 != 'c' && line[0]|0x20 != 't' {
			continue // not one of the headers below
		}
		name, value, _ := bytes.Cut(line, []byte(":"))
		value = bytes.TrimSpace(value)
		switch {
		case bytes.EqualFold(name, []byte("Content-Length")):
			if length, err = strconv.Atoi(string(value)); err != nil || length < 0 {
				return resp, 0, fmt.Errorf("%w: Content-Length %q", errUnsupported, value)
			}
		case bytes.EqualFold(name, []byte("Connection")):
			resp.closing = bytes.EqualFold(value, []byte("close"))
		case bytes.EqualFold(name, []byte("Transfer-Encoding")):
			return resp, 0, fmt.Errorf("%w: Transfer-Encoding %s", errUnsupported, value)
		}
	}
	if length < 0 {
		if resp.status != 204 && resp.status != 304 {
			return resp, 0, fmt.Errorf("%w: no Content-Length", errUnsupported)
		}
		length = 0
	}
	return resp, length, nil
}
