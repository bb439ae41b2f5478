package load

import (
	"fmt"
	"net/http"
	"strconv"
	"strings"
)

// Request returns the wire form of an HTTP request. headers alternates names and values.
func Request(method, path string, body []byte, headers ...string) []byte {
	if len(headers)%2 != 0 {
		panic(fmt.Sprintf("load: a header has no value: %q", headers))
	}
	var text strings.Builder
	text.WriteString(method + " " + path + " HTTP/1.1\r\nHost: bench\r\n")
	for i := 0; i < len(headers); i += 2 {
		text.WriteString(headers[i] + ": " + headers[i+1] + "\r\n")
	}
	if body != nil {
		text.WriteString("Content-Length: " + strconv.Itoa(len(body)) + "\r\n")
	}
	text.WriteString("\r\n")
	return append([]byte(text.String()), body...)
}

// Status returns a GET /status request for an account, with the headers that the hub's client (axios on Node.js) sends.
func Status(account string) []byte {
	return Request(http.MethodGet, "/status", nil, "X-Cliente-Id", account, "Accept", "application/json, text/plain, */*",
		"User-Agent", "axios/1.7.9", "Accept-Encoding", "gzip, compress, deflate, br", "Connection", "keep-alive")
}
