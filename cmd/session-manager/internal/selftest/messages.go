package selftest

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"session-manager/node/account"
)

func (r *run) checkText(ctx context.Context) error {
	text := r.label("text, with accents (ñ, ç) and an emoji 👋")
	got, err := r.deliver(ctx, r.first, object{"message": text})
	r.text = got.ID
	return expect(err, got.Text == text, "the text differs")
}

func (r *run) checkDelivered(ctx context.Context) error {
	if r.text == "" {
		return errSkipped
	}
	return r.awaitAck(ctx, account.AckDevice)
}

func (r *run) checkRead(ctx context.Context) error {
	if r.text == "" {
		return errSkipped
	}
	if err := r.do(ctx, r.second, http.MethodPost, "/chats/"+r.first.Phone+"/read", object{"message_ids": []string{r.text}}, nil); err != nil {
		return err
	}

	if err := r.awaitAck(ctx, account.AckRead); err != nil {
		return fmt.Errorf("%w; are read receipts turned on for both numbers?", err)
	}
	return nil
}

// awaitAck waits until the first text has reached a delivery state.
func (r *run) awaitAck(ctx context.Context, want account.Ack) error {
	_, err := r.awaitEvent(ctx, r.first, account.EventAck, func(p payload) bool { return p.ID == r.text && p.Ack >= want })
	return err
}

func (r *run) checkReply(ctx context.Context) error {
	body := object{"message": r.label("reply")}
	if r.text != "" { // the other direction is worth a check even without a text to quote
		body["reply_to"] = r.text
	}

	got, err := r.deliver(ctx, r.second, body)
	r.reply = got.ID
	return expect(err, got.ReplyTo.ID == r.text, "the reply doesn't quote the text")
}

// changeMessage sends a change of an earlier message, and returns the event that the other account gets for it.
func (r *run) changeMessage(ctx context.Context, from *side, method, id, action string, body object, event string) (payload, error) {
	if id == "" {
		return payload{}, errSkipped
	}

	to := r.other(from)
	path := "/messages/" + id + action
	if body == nil {
		path += "?chat=" + to.Phone
	} else {
		body["chat"] = to.Phone
	}

	change, err := r.act(ctx, from, method, path, body)
	if err != nil {
		return payload{}, err
	}
	return r.awaitEvent(ctx, to, event, func(p payload) bool { return p.ID == change && p.RefersTo.ID == id })
}

func (r *run) checkReaction(ctx context.Context) error {
	got, err := r.changeMessage(ctx, r.second, http.MethodPost, r.text, "/reaction", object{"emoji": "👍"}, account.EventReaction)
	return expect(err, got.Emoji == "👍", "the emoji differs")
}

func (r *run) checkEdit(ctx context.Context) error {
	text := r.label("edited text")
	got, err := r.changeMessage(ctx, r.first, http.MethodPut, r.text, "", object{"message": text}, account.EventEdited)
	if err == nil {
		r.toLookAt = append(r.toLookAt, "the first text is marked as edited")
	}
	return expect(err, got.Text == text, "the text differs")
}

func (r *run) checkPin(ctx context.Context) error {
	if r.text == "" {
		return errSkipped
	}

	got, err := r.changeMessage(ctx, r.first, http.MethodPost, r.text, "/pin", object{"seconds": 86400}, account.EventPinned)
	if _, rejected := errors.AsType[*APIError](err); rejected {
		return err
	}
	unpin := r.change("unpin the test message", func(ctx context.Context) error {
		_, err := r.act(ctx, r.first, http.MethodDelete, "/messages/"+r.text+"/pin?chat="+r.second.Phone, nil)
		return err
	})
	if err := expect(err, got.Pinned, "the message isn't pinned"); err != nil {
		return err
	}

	if err := unpin(ctx); err != nil {
		return err
	}
	_, err = r.awaitEvent(ctx, r.second, account.EventPinned, func(p payload) bool { return p.RefersTo.ID == r.text && !p.Pinned })
	return err
}

func (r *run) checkForward(ctx context.Context) error {
	if r.reply == "" {
		return errSkipped
	}
	id, err := r.act(ctx, r.first, http.MethodPost, "/messages/"+r.reply+"/forward", object{"chat": r.second.Phone, "to": r.second.Phone})
	if err != nil {
		return err
	}

	got, err := r.awaitMessage(ctx, r.second, id)
	return expect(err, got.Forward && got.Text == r.label("reply"), "the copy differs, or isn't marked as forwarded")
}

func (r *run) checkDeletion(ctx context.Context) error {
	got, err := r.deliver(ctx, r.first, object{"message": r.label("to be deleted")})
	if err != nil {
		return err
	}

	_, err = r.changeMessage(ctx, r.first, http.MethodDelete, got.ID, "", nil, account.EventRevoked)
	if err == nil {
		r.toLookAt = append(r.toLookAt, "one message is shown as deleted")
	}
	return err
}

func (r *run) checkPoll(ctx context.Context) error {
	got, err := r.deliver(ctx, r.first, object{"type": "poll", "poll": object{"name": r.label("poll"), "options": []string{"Yes", "No"}}})
	r.poll = got.ID
	return expect(err, got.Type == "poll", "the message isn't a poll")
}

func (r *run) checkVote(ctx context.Context) error {
	vote := []string{"Yes"}
	got, err := r.changeMessage(ctx, r.second, http.MethodPost, r.poll, "/vote", object{"options": vote}, account.EventVote)
	if err == nil {
		r.toLookAt = append(r.toLookAt, `the poll has one vote for "Yes"`)
	}
	return expect(err, slices.Equal(got.Options, vote), "the vote differs, or can't be decrypted")
}

func (r *run) checkRepeatedKey(ctx context.Context) error {
	text := r.label("sent twice, shown once")
	request := Request{
		Account: r.first.id, Method: http.MethodPost, Path: "/send", Key: "selftest-" + r.id + "-repeated",
		Body: object{"to": r.second.Phone, "message": text},
	}
	var responses [2]sendResponse
	for i := range responses {
		if err := r.write(ctx, 1, request, &responses[i]); err != nil {
			return err
		}
	}

	// A second copy would arrive before this message.
	_, err := r.deliver(ctx, r.first, object{"message": r.label("after the repeated text")})
	copies := r.second.count(account.EventMessage, func(p payload) bool { return p.Text == text })
	return expect(err, responses[0].ID == responses[1].ID && copies == 1, fmt.Sprintf("%d copies arrived", copies))
}

func (r *run) checkRestart(ctx context.Context) error {
	start := r.change(fmt.Sprint("start account ", r.second.id), func(ctx context.Context) error {
		return r.do(ctx, r.second, http.MethodPost, "/session/start", nil, nil)
	})
	if err := r.do(ctx, r.second, http.MethodPost, "/session/stop", nil, nil); err != nil {
		return err
	}

	id, sendErr := r.act(ctx, r.first, http.MethodPost, "/send", object{"to": r.second.Phone, "message": r.label("sent while stopped")})
	if err := errors.Join(sendErr, start(ctx)); err != nil {
		return err
	}
	_, err := r.awaitMessage(ctx, r.second, id)
	return err
}
