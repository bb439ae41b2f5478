package router

import (
	"context"
	"errors"
	"io"
	"net/http"
	"time"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/media/spool"
	"session-manager/router/call"
)

// A request with a file is forwarded as an HTTP exchange of its own. The forwarding node keeps the file until it has a
// response, so that it can retry at the next owner.

// forwardFile forwards a request with a file to another node.
func (r *Router) forwardFile(req *call.Request, address string) (result call.Response, err error) {
	ctx, cancel := context.WithDeadline(r.ctx, req.Deadline)
	defer cancel()
	holder := req.CallerHolder()
	if r.filesOut.Acquire(ctx, holder, 1) != nil {
		return req.Reject(codes.MediaBusy), nil
	}
	defer r.filesOut.Release(holder, 1)
	request := req.HTTPRequest(time.Until(req.Deadline) - r.cfg.Limits.Reserve).WithContext(ctx)
	if err := req.Attach(request); err != nil {
		return result, err
	}
	resp, err := r.peerClient.Exchange(address, request)
	if err != nil {
		return result, err
	}
	defer resp.Body.Close()
	result = call.FromResponse(resp)
	result.Body, err = io.ReadAll(io.LimitReader(resp.Body, int64(r.cfg.Limits.MaxBody)))
	return result, err
}

// readForwarded reads the body of a forwarded request into req. If a file is attached, it stays open until done is
// called.
func (r *Router) readForwarded(w http.ResponseWriter, request *http.Request, req *call.Request, attached bool) (done func(),
	rejected *call.Response) {
	done = func() {}
	reject := func(code *codes.Code, why string, message ...string) (func(), *call.Response) {
		resp := req.Reject(code, message...)
		resp.Owner, resp.NotStarted = r.cfg.Node, why
		return done, &resp
	}
	if !attached {
		var err error
		if req.Body, err = io.ReadAll(http.MaxBytesReader(w, request.Body, int64(r.cfg.Limits.MaxBody))); err != nil {
			return reject(codes.BodyTooLarge, "")
		}
		return done, nil
	}
	if at := r.directory().Locate(req.Cliente); !at.Mine && (at.Owner != "" || !at.PlacementMine) { // reject before reading the whole file
		return reject(codes.NotOwner, "it does not own the account")
	}
	f, err := r.cfg.Spool.Open(req.Holder())
	if err == nil {
		done = func() { _ = f.Close() }
		err = req.ReadAttached(request.Body, r.cfg.Limits.MaxBody, f)
	}
	switch {
	case errors.Is(err, spool.ErrFull):
		code, message := codes.Of(account.MediaBusy(err))
		return reject(code, "", message)
	case err != nil:
		return reject(codes.BadRequest, err.Error())
	}
	return done, nil
}
