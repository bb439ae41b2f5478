package local

import (
	"bytes"
	"cmp"
	"context"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// kv handles the requests that etcd's client would send to a server.
type kv struct{ a *Authority }

func header(revision int64) *pb.ResponseHeader { return &pb.ResponseHeader{Revision: revision} }

// Range reads committed data. It doesn't wait for changes that are being written.
func (k kv) Range(_ context.Context, r *pb.RangeRequest, _ ...grpc.CallOption) (*pb.RangeResponse, error) {
	if k.a.ctx.Err() != nil {
		return nil, rpctypes.ErrGRPCStopped
	}
	k.a.mu.RLock()
	defer k.a.mu.RUnlock()
	d := &draft{state: k.a.state, revision: k.a.state.revision}
	if err := d.checkRevision(r.Revision); err != nil {
		return nil, err
	}
	return d.read(r), nil
}

func (k kv) Txn(ctx context.Context, r *pb.TxnRequest, _ ...grpc.CallOption) (*pb.TxnResponse, error) {
	var response *pb.TxnResponse // set by the writer's goroutine; safe to read only if change returns nil
	err := k.a.change(ctx, func(d *draft) (err error) {
		response, err = d.txn(r)
		return err
	})
	if err != nil {
		return nil, err
	}
	return response, nil
}

// singleOp returns a transaction with a single operation.
func singleOp(op *pb.RequestOp) *pb.TxnRequest { return &pb.TxnRequest{Success: []*pb.RequestOp{op}} }

func (k kv) one(ctx context.Context, op *pb.RequestOp) (*pb.ResponseOp, int64, error) {
	r, err := k.Txn(ctx, singleOp(op))
	if err != nil {
		return nil, 0, err
	}
	return r.Responses[0], r.Header.Revision, nil
}

func (k kv) Put(ctx context.Context, r *pb.PutRequest, _ ...grpc.CallOption) (*pb.PutResponse, error) {
	response, revision, err := k.one(ctx, &pb.RequestOp{Request: &pb.RequestOp_RequestPut{RequestPut: r}})
	if err != nil {
		return nil, err
	}
	put := response.GetResponsePut()
	put.Header = header(revision)
	return put, nil
}

func (k kv) DeleteRange(ctx context.Context, r *pb.DeleteRangeRequest, _ ...grpc.CallOption) (*pb.DeleteRangeResponse, error) {
	response, revision, err := k.one(ctx, &pb.RequestOp{Request: &pb.RequestOp_RequestDeleteRange{RequestDeleteRange: r}})
	if err != nil {
		return nil, err
	}
	deleted := response.GetResponseDeleteRange()
	deleted.Header = header(revision)
	return deleted, nil
}

// Compact does nothing, because earlier revisions are never kept.
func (k kv) Compact(context.Context, *pb.CompactionRequest, ...grpc.CallOption) (*pb.CompactionResponse, error) {
	if k.a.ctx.Err() != nil {
		return nil, rpctypes.ErrGRPCStopped
	}
	k.a.mu.RLock()
	defer k.a.mu.RUnlock()
	return &pb.CompactionResponse{Header: header(k.a.state.revision)}, nil
}

var errUnsupported = status.Error(codes.Unimplemented, "request not supported by the local etcd")

func (k kv) RangeStream(context.Context, *pb.RangeRequest, ...grpc.CallOption) (grpc.ServerStreamingClient[pb.RangeStreamResponse], error) {
	return nil, errUnsupported
}

// checkRevision returns an error for all revisions but the current one. 0 means the current one.
func (d *draft) checkRevision(revision int64) error {
	switch {
	case revision > d.revision:
		return rpctypes.ErrGRPCFutureRev
	case revision > 0 && revision < d.revision:
		return rpctypes.ErrGRPCCompacted
	}
	return nil
}

func (d *draft) read(r *pb.RangeRequest) *pb.RangeResponse {
	found := d.find(r.Key, r.RangeEnd)
	response := &pb.RangeResponse{Header: header(d.revision), Count: int64(len(found))}
	if n := int(r.Limit); n > 0 && n < len(found) {
		found, response.More = found[:n], true
	}
	if !r.CountOnly {
		response.Kvs = found
	}
	return response
}

func (d *draft) txn(r *pb.TxnRequest) (*pb.TxnResponse, error) {
	response := &pb.TxnResponse{Succeeded: true}
	operations := r.Success
	for _, c := range r.Compare {
		if !d.compare(c) {
			response.Succeeded, operations = false, r.Failure
		}
	}
	for _, op := range operations { // all checks come before the first change
		put := op.GetRequestPut()
		switch {
		case op.GetRequestTxn() != nil:
			return nil, errUnsupported
		case put != nil && len(put.Key) == 0:
			return nil, rpctypes.ErrGRPCEmptyKey
		case put != nil && put.Lease != 0 && !d.hasLease(put.Lease):
			return nil, rpctypes.ErrGRPCLeaseNotFound
		}
		if err := d.checkRevision(op.GetRequestRange().GetRevision()); err != nil {
			return nil, err
		}
	}
	m := d.begin()
	for _, op := range operations {
		response.Responses = append(response.Responses, d.do(m, op))
	}
	d.close(m)
	response.Header = header(d.revision)
	return response, nil
}

func (d *draft) do(m *changeSet, op *pb.RequestOp) *pb.ResponseOp {
	if put := op.GetRequestPut(); put != nil {
		previous := d.put(m, put.Key, put.Value, put.Lease)
		if !put.PrevKv {
			previous = nil
		}
		return &pb.ResponseOp{Response: &pb.ResponseOp_ResponsePut{ResponsePut: &pb.PutResponse{PrevKv: previous}}}
	}
	if r := op.GetRequestDeleteRange(); r != nil {
		matches := d.find(r.Key, r.RangeEnd)
		d.delete(m, matches)
		deleted := &pb.DeleteRangeResponse{Deleted: int64(len(matches))}
		if r.PrevKv {
			deleted.PrevKvs = matches
		}
		return &pb.ResponseOp{Response: &pb.ResponseOp_ResponseDeleteRange{ResponseDeleteRange: deleted}}
	}
	return &pb.ResponseOp{Response: &pb.ResponseOp_ResponseRange{ResponseRange: d.read(op.GetRequestRange())}}
}

// compare evaluates a comparison. As in etcd, the numbers of an absent key are zero, and any comparison of its value is
// false.
func (d *draft) compare(c *pb.Compare) bool {
	row := d.row(string(c.Key)).KeyValue
	if row == nil {
		if c.Target == pb.Compare_VALUE {
			return false
		}
		row = &mvccpb.KeyValue{}
	}
	var order int
	switch c.Target {
	case pb.Compare_VALUE:
		order = bytes.Compare(row.Value, c.GetValue())
	case pb.Compare_VERSION:
		order = cmp.Compare(row.Version, c.GetVersion())
	case pb.Compare_CREATE:
		order = cmp.Compare(row.CreateRevision, c.GetCreateRevision())
	case pb.Compare_MOD:
		order = cmp.Compare(row.ModRevision, c.GetModRevision())
	case pb.Compare_LEASE:
		order = cmp.Compare(row.Lease, c.GetLease())
	}
	switch c.Result {
	case pb.Compare_EQUAL:
		return order == 0
	case pb.Compare_NOT_EQUAL:
		return order != 0
	case pb.Compare_GREATER:
		return order > 0
	}
	return order < 0
}
