package app

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"strings"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"

	"session-manager/node/ownership"
)

// oldEtcd answers a first question, and says its version.
type oldEtcd struct {
	pb.UnimplementedKVServer
	pb.UnimplementedMaintenanceServer
}

func (oldEtcd) Range(context.Context, *pb.RangeRequest) (*pb.RangeResponse, error) {
	return &pb.RangeResponse{Header: &pb.ResponseHeader{}}, nil
}

func (oldEtcd) Status(context.Context, *pb.StatusRequest) (*pb.StatusResponse, error) {
	return &pb.StatusResponse{Version: "3.5.12"}, nil
}

// A node doesn't start with an etcd that is too old, and says what to do.
func TestOldEtcdIsRefusedAtTheStart(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	s := grpc.NewServer()
	pb.RegisterKVServer(s, oldEtcd{})
	pb.RegisterMaintenanceServer(s, oldEtcd{})
	ended := make(chan error, 1)
	go func() { ended <- s.Serve(l) }()
	defer func() { s.Stop(); <-ended }()
	a := &assembly{o: Options{Timing: ownership.DefaultTiming(), Log: slog.New(slog.DiscardHandler),
		Etcd: Etcd{Endpoints: []string{"http://" + l.Addr().String()}}}}
	if err := a.openEtcd(t.Context()); err != nil {
		t.Fatal(err)
	}
	defer a.etcd.Close()
	err = a.reachEtcd(t.Context())
	var config ConfigError
	if !errors.As(err, &config) || !strings.Contains(err.Error(), "3.5.12") || !strings.Contains(err.Error(), "upgrade etcd") {
		t.Errorf("got %v", err)
	}
}
