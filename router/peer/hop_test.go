package peer

import (
	"bytes"
	"context"
	"io"
	"net"
	"net/http"
	"testing"
	"time"

	"google.golang.org/grpc"
	insecurely "google.golang.org/grpc/credentials/insecure"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"session-manager/router/call"
)

// BenchmarkHop compares transports for a small request and response: frames on one stream, HTTP/1.1 with a connection
// per request, and gRPC and HTTP/2 on one connection. Both ends run in this process, so compare the CPU time of whole
// runs, for example: time go test ./router/peer -run - -bench Hop/frames -benchtime 200000x.
func BenchmarkHop(b *testing.B) {
	body := bytes.Repeat([]byte("x"), 280) // the size of a status response
	address := startServer(b, ServerConfig{Serve: func(*call.Request) call.Response { return okResponse(string(body)) },
		Exchange: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(body) })})
	c := newTestClient(b, ClientConfig{})
	ask := func(b *testing.B, by func(string, *call.Request) (call.Response, error)) {
		runCallers(b, func() func() error {
			return func() error { _, err := by(address, newRequest(time.Minute)); return err }
		})
	}
	b.Run("HTTP", func(b *testing.B) { ask(b, c.doExchange) })
	b.Run("frames", func(b *testing.B) { ask(b, c.Do) })
	b.Run("gRPC", func(b *testing.B) { benchmarkGRPC(b, body) })
	b.Run("HTTP2", func(b *testing.B) { benchmarkHTTP2(b, body) })
}

func benchmarkGRPC(b *testing.B, body []byte) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		b.Fatal(err)
	}
	response := wrapperspb.Bytes(body)
	server := grpc.NewServer()
	server.RegisterService(&grpc.ServiceDesc{ServiceName: "hop", HandlerType: (*any)(nil), Methods: []grpc.MethodDesc{{
		MethodName: "Ask",
		Handler: func(_ any, _ context.Context, decode func(any) error, _ grpc.UnaryServerInterceptor) (any, error) {
			return response, decode(new(wrapperspb.BytesValue))
		},
	}}}, nil)
	go func() { _ = server.Serve(l) }() // until Stop
	defer server.Stop()
	conn, err := grpc.NewClient(l.Addr().String(), grpc.WithTransportCredentials(insecurely.NewCredentials()))
	if err != nil {
		b.Fatal(err)
	}
	defer conn.Close()
	request := wrapperspb.Bytes(make([]byte, requestHeaderSize))
	runCallers(b, func() func() error {
		return func() error {
			return conn.Invoke(context.Background(), "/hop/Ask", request, new(wrapperspb.BytesValue))
		}
	})
}

func benchmarkHTTP2(b *testing.B, body []byte) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		b.Fatal(err)
	}
	var protocols http.Protocols
	protocols.SetUnencryptedHTTP2(true)
	handler := func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(body) }
	server := &http.Server{Protocols: &protocols, Handler: http.HandlerFunc(handler)}
	go func() { _ = server.Serve(l) }() // until Close
	defer server.Close()
	transport := &http.Transport{Protocols: &protocols}
	defer transport.CloseIdleConnections()
	runCallers(b, func() func() error {
		return func() error {
			request, err := http.NewRequest(http.MethodGet, "http://"+l.Addr().String()+"/status", nil)
			if err != nil {
				return err
			}
			response, err := transport.RoundTrip(request)
			if err != nil {
				return err
			}
			_, err = io.Copy(io.Discard, response.Body)
			_ = response.Body.Close()
			return err
		}
	})
}

// runCallers sends requests from 32 goroutines per core.
func runCallers(b *testing.B, caller func() (ask func() error)) {
	b.ReportAllocs()
	b.SetParallelism(32)
	b.ResetTimer()
	b.RunParallel(func(pb *testing.PB) {
		for ask := caller(); pb.Next(); {
			if err := ask(); err != nil {
				b.Error(err)
				return
			}
		}
	})
}
