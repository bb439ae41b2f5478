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

// What goes into a frame comes out of it.
func TestFrames(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		text := func(most int, name string) string { return string(rapid.SliceOfN(rapid.Byte(), 0, most).Draw(t, name)) }
		sent := call.Call{
			Action:  &call.Action{Number: rapid.Uint8().Draw(t, "action")},
			Cliente: ownership.Cliente(rapid.Int64Range(1, int64(ownership.MaxCliente)).Draw(t, "cliente")),
			Key:     text(mostShort, "key"), RequestID: text(mostShort, "id"), Body: rapid.SliceOf(rapid.Byte()).Draw(t, "body"),
		}
		left := time.Duration(rapid.Int64Range(0, 60_000).Draw(t, "left")) * time.Millisecond
		number := rapid.Uint32().Draw(t, "number")
		for range rapid.IntRange(0, 3).Draw(t, "arguments") {
			sent.Args = append(sent.Args, call.Arg{Name: text(mostShort, "name"), Value: text(1000, "value")})
		}
		in := bufio.NewReader(bytes.NewReader(appendCall([]byte{}, number, &sent, left)))
		got, err := parseCall(frameOf(t, in, number))
		if err != nil || got.number != sent.Action.Number || got.Cliente != sent.Cliente || got.left != left || got.Key != sent.Key ||
			got.RequestID != sent.RequestID || !bytes.Equal(got.Body, sent.Body) || !slices.Equal(got.Args, sent.Args) {
			t.Errorf("%+v became %+v, %v", sent, got, err)
		}
		said := call.Answer{
			Status: rapid.IntRange(200, 599).Draw(t, "status"), Body: rapid.SliceOf(rapid.Byte()).Draw(t, "answer"),
			RetryAfter: rapid.IntRange(0, 1e6).Draw(t, "retry"), Owner: text(200, "owner"), Epoch: text(40, "epoch"), Reason: text(300, "reason"),
			Location: text(300, "location"), Report: text(100, "report"), Replayed: rapid.Bool().Draw(t, "replayed"),
			Started: rapid.Bool().Draw(t, "started"),
		}
		in = bufio.NewReader(bytes.NewReader(appendAnswer([]byte("before"), number, &said)[len("before"):]))
		if heard, err := parseAnswer(frameOf(t, in, number)); err != nil || !reflect.DeepEqual(heard, said) {
			t.Errorf("%+v became %+v, %v", said, heard, err)
		}
	})
}

func frameOf(t rapid.TB, in *bufio.Reader, want uint32) []byte {
	number, length, err := readHead(in, 1<<20)
	if err != nil || number != want {
		t.Fatalf("number %d, want %d: %v", number, want, err)
	}
	frame, err := readRest(in, length, nil)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := in.ReadByte(); !errors.Is(err, io.EOF) {
		t.Fatalf("something is left: %v", err)
	}
	return frame
}

// Whatever comes is taken apart or refused.
func TestMalformedFrames(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		frame := rapid.SliceOf(rapid.Byte()).Draw(t, "frame")
		if a, err := parseCall(frame); err != nil && !errors.Is(err, errFrame) || err == nil && a.Cliente < 1 {
			t.Errorf("%+v, %v", a, err)
		}
		if _, err := parseAnswer(frame); err != nil && !errors.Is(err, errFrame) {
			t.Error(err)
		}
		if _, length, err := readHead(bufio.NewReader(bytes.NewReader(frame)), 100); err == nil && length > 100 {
			t.Errorf("%d bytes", length)
		}
	})
}
