package peer

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"reflect"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"session-manager/node/ownership"
	"session-manager/router/call"
)

func TestFramesRoundTrip(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		text := func(maxLen int, name string) string {
			return string(rapid.SliceOfN(rapid.Byte(), 0, maxLen).Draw(t, name))
		}
		sent := call.Request{
			Action:  &call.Action{Number: rapid.Uint8().Draw(t, "action")},
			Cliente: ownership.Cliente(rapid.Int64Range(1, int64(ownership.MaxCliente)).Draw(t, "cliente")),
			Key:     text(maxShortField, "key"), RequestID: text(maxShortField, "id"), Body: rapid.SliceOf(rapid.Byte()).Draw(t, "body"),
		}
		left := time.Duration(rapid.Int64Range(0, 60_000).Draw(t, "left")) * time.Millisecond
		number := rapid.Uint32().Draw(t, "number")
		for range rapid.IntRange(0, 3).Draw(t, "arguments") {
			sent.Args = append(sent.Args, call.Arg{Name: text(maxShortField, "name"), Value: text(1000, "value")})
		}
		in := bufio.NewReader(bytes.NewReader(appendRequest([]byte{}, number, &sent, left)))
		got, err := parseRequest(frameOf(t, in, number))
		if err != nil || got.number != sent.Action.Number || got.Cliente != sent.Cliente || got.left != left || got.Key != sent.Key ||
			got.RequestID != sent.RequestID || !bytes.Equal(got.Body, sent.Body) || !slices.Equal(got.Args, sent.Args) {
			t.Errorf("%+v became %+v, %v", sent, got, err)
		}
		response := call.Response{
			Status: rapid.IntRange(200, 599).Draw(t, "status"), Body: rapid.SliceOf(rapid.Byte()).Draw(t, "answer"),
			RetryAfter: rapid.IntRange(0, 1e6).Draw(t, "retry"), Owner: text(200, "owner"), Epoch: text(40, "epoch"), Reason: text(300, "reason"),
			Location: text(300, "location"), Report: text(100, "report"), Replayed: rapid.Bool().Draw(t, "replayed"),
			Started: rapid.Bool().Draw(t, "started"),
		}
		in = bufio.NewReader(bytes.NewReader(appendResponse([]byte("before"), number, &response)[len("before"):]))
		if received, err := parseResponse(frameOf(t, in, number)); err != nil || !reflect.DeepEqual(received, response) {
			t.Errorf("%+v became %+v, %v", response, received, err)
		}
	})
}

func frameOf(t rapid.TB, in *bufio.Reader, want uint32) []byte {
	number, length, err := readHeader(in, 1<<20)
	if err != nil || number != want {
		t.Fatalf("number %d, want %d: %v", number, want, err)
	}
	frame, err := readPayload(in, length, nil)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := in.ReadByte(); !errors.Is(err, io.EOF) {
		t.Fatalf("data remains after the frame: %v", err)
	}
	return frame
}

// Arbitrary input is either parsed or rejected with errFrame.
func TestMalformedFrames(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		frame := rapid.SliceOf(rapid.Byte()).Draw(t, "frame")
		if a, err := parseRequest(frame); err != nil && !errors.Is(err, errFrame) || err == nil && a.Cliente < 1 {
			t.Errorf("%+v, %v", a, err)
		}
		if _, err := parseResponse(frame); err != nil && !errors.Is(err, errFrame) {
			t.Error(err)
		}
		if _, length, err := readHeader(bufio.NewReader(bytes.NewReader(frame)), 100); err == nil && length > 100 {
			t.Errorf("%d bytes", length)
		}
	})
}
