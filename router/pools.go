package router

import "session-manager/node/lib/fair"

// pools holds what all callers of a router share. deploy/docs/shared-pools.md and node/DESIGN.md list them with the node's other pools.
type pools struct {
	bodies     *fair.Pool // bytes of bodies in flight
	operators  *fair.Pool // requests to operator routes in flight
	tenants    *fair.Pool // equally expensive tenant requests in flight
	waiting    *fair.Pool // requests that wait for an owner
	streamsOut *fair.Pool // event streams served to other nodes
	streamsIn  *fair.Pool // event streams received from other nodes
	filesOut   *fair.Pool // files that are being forwarded to other nodes

	maxStreamsPerKey int64 // event streams of one key, wherever their accounts run
}

func newPools(l Limits) pools {
	// An expensive request occupies a database connection, so the usual share would let one tenant take them all.
	expensive := max(l.MaxOperator/4, 1)
	// Each stream and each file takes a connection between nodes. With these sizes, one tenant's shares of both still leave some free.
	streams, files := max(int64(l.MaxPeerConns)*3/4, 1), max(int64(l.MaxPeerConns)/2, 1)
	return pools{
		bodies:     fair.NewPool(l.BodyMemory),
		operators:  fair.NewPool(l.MaxOperator),
		tenants:    fair.NewPool(l.MaxOperator).WithKeyLimit(expensive).WithAccountLimit(expensive),
		waiting:    fair.NewPool(l.MaxWaiting),
		streamsOut: fair.NewPool(streams),
		streamsIn:  fair.NewPool(streams),
		filesOut:   fair.NewPool(files),

		maxStreamsPerKey: max(streams*3/4, 1),
	}
}
