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

// BenchmarkHop compares what may carry a small request and its answer between two nodes: frames on one stream,
// HTTP/1.1 with a connection for each call, and gRPC and HTTP/2 on one connection. Both ends run in this process.
// Compare the CPU time of whole runs: time go test ./router/peer -run - -bench Hop/frames -benchtime 200000x, and so on.
func BenchmarkHop(b *testing.B) {
	body := bytes.Repeat([]byte("x"), 280) // as long as a status
	address := port(b, ServerConfig{Serve: func(*call.Call) call.Answer { return answering(string(body)) },
		Exchange: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(body) })})
	c := client(b, ClientConfig{})
	ask := func(b *testing.B, by func(string, *call.Call) (call.Answer, error)) {
		callers(b, func() func() error {
			return func() error { _, err := by(address, asking(time.Minute)); return err }
		})
	}
	b.Run("HTTP", func(b *testing.B) { ask(b, c.askByExchange) })
	b.Run("frames", func(b *testing.B) { ask(b, c.Ask) })
	b.Run("gRPC", func(b *testing.B) { benchmarkGRPC(b, body) })
	b.Run("HTTP2", func(b *testing.B) { benchmarkHTTP2(b, body) })
}

func benchmarkGRPC(b *testing.B, body []byte) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		b.Fatal(err)
	}
	answer := wrapperspb.Bytes(body)
	server := grpc.NewServer()
	server.RegisterService(&grpc.ServiceDesc{ServiceName: "hop", HandlerType: (*any)(nil), Methods: []grpc.MethodDesc{{
		MethodName: "Ask",
		Handler: func(_ any, _ context.Context, decode func(any) error, _ grpc.UnaryServerInterceptor) (any, error) {
			return answer, decode(new(wrapperspb.BytesValue))
		},
	}}}, nil)
	go func() { _ = server.Serve(l) }() // until Stop
	defer server.Stop()
	conn, err := grpc.NewClient(l.Addr().String(), grpc.WithTransportCredentials(insecurely.NewCredentials()))
	if err != nil {
		b.Fatal(err)
	}
	defer conn.Close()
	request := wrapperspb.Bytes(make([]byte, callHead))
	callers(b, func() func() error {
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
	callers(b, func() func() error {
		return func() error {
			request, err := http.NewRequest(http.MethodGet, "http://"+l.Addr().String()+"/status", nil)
			if err != nil {
				return err
			}
			answer, err := transport.RoundTrip(request)
			if err != nil {
				return err
			}
			_, err = io.Copy(io.Discard, answer.Body)
			_ = answer.Body.Close()
			return err
		}
	})
}

// callers has 32 callers for each core ask again and again.
func callers(b *testing.B, caller func() (ask func() error)) {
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
