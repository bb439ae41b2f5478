package etcd

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"

	"session-manager/node/lib/textfile"
)

// keepAliveTime is the ping interval of an idle connection, and gRPC's minimum. A node with a lease writes every
// second, so it notices a vanished server within DialKeepAliveTimeout, which gRPC also sets as the socket's
// TCP_USER_TIMEOUT.
const keepAliveTime = 10 * time.Second

// window is how many bytes etcd may send ahead: the keys of some 20,000 accounts.
const window = 4 << 20

func dialOptions(d *authInterceptor) []grpc.DialOption {
	return []grpc.DialOption{
		// gRPC's default backoff grows to 120 s. With it, clients stay away for another 8-16 s after a 30 s outage, and
		// every lease is lost.
		grpc.WithConnectParams(grpc.ConnectParams{
			Backoff:           backoff.Config{BaseDelay: 100 * time.Millisecond, Multiplier: 1.6, Jitter: 0.2, MaxDelay: time.Second},
			MinConnectTimeout: time.Second,
		}),
		// Without fixed windows, gRPC estimates the bandwidth with a ping after each response, which wakes both sides
		// again.
		grpc.WithStaticStreamWindowSize(window), grpc.WithStaticConnWindowSize(window),
		grpc.WithStatsHandler(trace{}),
		grpc.WithChainUnaryInterceptor(d.intercept),
	}
}

// authInterceptor keeps Open from blocking, and supplies the password from the file.
//
// Given a user name, the etcd client requests a token before it returns, and fails if the server is down. Until open is
// set, the interceptor responds to that request like a server without authentication. The first real request then
// fetches the token, as it does whenever a token has expired.
type authInterceptor struct {
	open         atomic.Bool
	passwordFile string // "": none
}

func (a *authInterceptor) intercept(ctx context.Context, method string, request, reply any, conn *grpc.ClientConn, invoke grpc.UnaryInvoker,
	opts ...grpc.CallOption) error {
	if method == authenticate && !a.open.Load() {
		return rpctypes.ErrGRPCAuthNotEnabled
	}
	if login, ok := request.(*etcdserverpb.AuthenticateRequest); ok && a.passwordFile != "" {
		text, err := textfile.Read(a.passwordFile)
		if err != nil {
			return fmt.Errorf("read the etcd password: %w", err)
		}
		request = &etcdserverpb.AuthenticateRequest{Name: login.Name, Password: strings.TrimSpace(string(text))}
	}
	return invoke(ctx, method, request, reply, conn, opts...)
}
