package etcd

import (
	"context"
	"errors"
	"net"
	"strings"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"

	"session-manager/node/ownership"
)

// member is an etcd member that only reports its version.
type member struct {
	pb.UnimplementedMaintenanceServer
	version string
}

func (m member) Status(context.Context, *pb.StatusRequest) (*pb.StatusResponse, error) {
	return &pb.StatusResponse{Version: m.version}, nil
}

func serveVersion(t *testing.T, version string) (endpoint string) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	s := grpc.NewServer()
	pb.RegisterMaintenanceServer(s, member{version: version})
	ended := make(chan error, 1)
	go func() { ended <- s.Serve(l) }()
	t.Cleanup(func() { s.Stop(); <-ended })
	return "http://" + l.Addr().String()
}

// One member that is too old is enough for an error. A member that is down is skipped.
func TestOldServersAreRejected(t *testing.T) {
	t.Parallel()
	for version, old := range map[string]bool{
		"3.4.30": true, "3.5.12": true, "3.5.13": false, "3.5.21": false, "3.6.0": false, "3.10.1": false,
	} {
		t.Run(version, func(t *testing.T) {
			t.Parallel()
			c, err := Open(Config{Endpoints: []string{serveVersion(t, "3.6.1"), "http://" + closedPort(t), serveVersion(t, version)},
				Timing: ownership.DefaultTiming()})
			if err != nil {
				t.Fatal(err)
			}
			err = c.CheckVersions(t.Context())
			if errors.Is(err, ErrOldServer) != old || old && !strings.Contains(err.Error(), version) {
				t.Errorf("%s: %v", version, err)
			}
			if err := c.Close(); err != nil {
				t.Error(err)
			}
		})
	}
}
