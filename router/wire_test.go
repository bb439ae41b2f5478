package router

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
)

// variableHeaders matches the headers that differ between requests.
var variableHeaders = regexp.MustCompile(`(Date|X-Request-Id|X-Session-Left): [^\r]*\r\n`)

// These messages are fixed byte for byte, apart from variableHeaders: an owner's response, a forwarded request and a
// forwarded response.
func TestWireFormat(t *testing.T) {
	t.Parallel()
	const request = "GET /status?x=%20y HTTP/1.1\r\nHost: lb:3001\r\nUser-Agent: hub/1.0\r\nAccept: */*\r\nX-Cliente-Id: 51\r\n" +
		"X-API-Key: secret\r\nAuthorization: Bearer secret\r\nConnection: keep-alive\r\nX-Session-Owner: forged\r\nX-Session-Forwarded: " +
		"forged\r\n" +
		"X-Session-Peer: forged\r\nX-Session-Epoch: forged\r\nX-Session-Not-Started: forged\r\nX-Forwarded-For: 10.0.0.1\r\nCookie: a=b\r\n\r\n"
	const head = "Server: session-manager\r\nContent-Type: application/json; charset=utf-8\r\nContent-Length: "
	owned := fmt.Sprintf("HTTP/1.1 200 OK\r\n%s%d\r\nX-Session-Owner: n1\r\nX-Session-Epoch: 1.7\r\nCache-Control: no-store\r\n\r\n%s",
		head, len(statusBody), statusBody)

	own := startLocal(t)
	for _, row := range []struct{ request, want string }{
		{request, owned},
		{"GET /status HTTP/1.0\r\nHost: lb\r\nX-Cliente-Id: 51\r\n\r\n", strings.Replace(owned, "no-store\r\n",
			"no-store\r\nConnection: close\r\n", 1)},
		{"GET /status HTTP/1.1\r\nHost: lb\r\n\r\n",
			"HTTP/1.1 400 Bad Request\r\n" + head + "83\r\n\r\n" + `{"error":true,"code":"MISSING_HEADER","message":"Header X-Cliente-Id es ` +
				`requerido"}`},
		{"GET /nope HTTP/1.1\r\nHost: lb\r\n\r\n",
			"HTTP/1.1 404 Not Found\r\n" + head + "64\r\n\r\n" + `{"error":true,"code":"NOT_FOUND","message":"Endpoint not found"}`},
	} {
		if got := rawResponse(t, own.public, row.request); got != row.want {
			t.Errorf("%q\ngot\n%q\nwant\n%q", row.request, got, row.want)
		}
	}

	hop := start(t, ownedBy(own.peer), nil)
	if got := rawResponse(t, hop.public, request); got != owned {
		t.Errorf("forwarded response: got\n%q\nwant\n%q", got, owned)
	}
	seen := make(chan string, 1)
	rawResponse(t, start(t, ownedBy(recordingPeer(t, seen)), nil).public,
		strings.Replace(request, "Host: ", "X-Request-Id: id-1\r\nHost: ", 1))
	// The frame holds only action 0, account 51, the remaining time, the lengths of the key, ID and arguments, and the
	// ID.
	frame := <-seen
	if want := "\x00" + "\x00\x00\x00\x00\x00\x00\x00\x33"; frame[8:17] != want || frame[21:] != "\x00\x04\x00\x00id-1" {
		t.Errorf("the owner received\n%q", frame)
	}
}

// rawResponse returns the whole response to a request, without variableHeaders.
func rawResponse(t *testing.T, address, request string) string {
	t.Helper()
	resp, err := dialRaw(t, address).roundTrip([]byte(request))
	if err != nil {
		t.Fatal(err)
	}
	return string(variableHeaders.ReplaceAll(resp, nil))
}
