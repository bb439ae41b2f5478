package router

import (
	"context"
	"errors"
	"io"
	"net/http"
	"time"

	"session-manager/node/codes"
	"session-manager/node/media/spool"
	"session-manager/router/call"
	"session-manager/router/peer"
)

// A call with a file goes to the owner by an exchange of its own. The node that the caller asked keeps the file until there is an
// answer, so that it can ask the next owner.

// passFile has another node answer a call with a file.
func (r *Router) passFile(q *call.Call, address string) (a call.Answer, err error) {
	ctx, end := context.WithDeadline(r.life, q.Deadline)
	defer end()
	request := q.Request(time.Until(q.Deadline) - r.cfg.Limits.Reserve).WithContext(ctx)
	if err := q.Attach(request); err != nil {
		return a, err
	}
	answer, err := r.toNodes.Exchange(address, request)
	if errors.Is(err, peer.ErrUnsupported) {
		return call.Answer{Status: http.StatusNotFound}, nil
	}
	if err != nil {
		return a, err
	}
	defer answer.Body.Close()
	a = call.FromResponse(answer)
	a.Body, err = io.ReadAll(io.LimitReader(answer.Body, int64(r.cfg.Limits.Body)))
	return a, err
}

// receive reads the body of another node's request into the call. The file of an attached one is open until done is called.
func (r *Router) receive(w http.ResponseWriter, request *http.Request, q *call.Call, attached bool) (done func(), refused *call.Answer) {
	done = func() {}
	refuse := func(code *codes.Code, why string) (func(), *call.Answer) {
		a := q.Refuse(code)
		a.Owner, a.NotStarted = r.cfg.Node, why
		return done, &a
	}
	if !attached {
		var err error
		if q.Body, err = io.ReadAll(http.MaxBytesReader(w, request.Body, int64(r.cfg.Limits.Body))); err != nil {
			return refuse(codes.BodyTooLarge, "")
		}
		return done, nil
	}
	if at := r.directory().Locate(q.Cliente); !at.Mine && (at.Owner != "" || !at.PlacementMine) { // before all its bytes come
		return refuse(codes.NotOwner, "it does not own the cliente")
	}
	f, err := r.cfg.Spool.Open(q.Cliente.String())
	if err == nil {
		done = func() { _ = f.Close() }
		err = q.ReadAttached(request.Body, r.cfg.Limits.Body, f)
	}
	switch {
	case errors.Is(err, spool.ErrFull):
		return refuse(codes.MediaBusy, "")
	case err != nil:
		return refuse(codes.BadRequest, err.Error())
	}
	return done, nil
}
