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

// oldEtcd is a fake server that responds to a ping and reports an unsupported version.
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

func TestOldEtcdIsRejectedAtStartup(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	s := grpc.NewServer()
	pb.RegisterKVServer(s, oldEtcd{})
	pb.RegisterMaintenanceServer(s, oldEtcd{})
	served := make(chan error, 1)
	go func() { served <- s.Serve(l) }()
	defer func() { s.Stop(); <-served }()
	a := &app{opts: Options{Timing: ownership.DefaultTiming(), Log: slog.New(slog.DiscardHandler),
		Etcd: Etcd{Endpoints: []string{"http://" + l.Addr().String()}}}}
	if err := a.openEtcd(t.Context()); err != nil {
		t.Fatal(err)
	}
	defer a.etcd.Close()
	err = a.checkEtcd(t.Context())
	var config ConfigError
	if !errors.As(err, &config) || !strings.Contains(err.Error(), "3.5.12") || !strings.Contains(err.Error(), "upgrade etcd") {
		t.Errorf("got %v, want a ConfigError that names the version and asks for an upgrade", err)
	}
}
