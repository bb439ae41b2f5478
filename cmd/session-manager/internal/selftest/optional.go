package selftest

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"time"

	"session-manager/node/account"
	"session-manager/node/codes"
)

// groupSubject is the name of the test group. Runs reuse the group, because WhatsApp restricts numbers that create many.
const groupSubject = "session-manager selftest"

type group struct {
	ID           string
	Subject      string
	Participants []member
}

type member struct{ Phone string }

func (r *run) checkGroup(ctx context.Context) error {
	g, err := r.findGroup(ctx)
	if err != nil {
		return err
	}
	if g.ID == "" {
		request := Request{
			Account: r.first.id, Method: http.MethodPost, Path: "/groups", Key: "selftest-" + r.id + "-group",
			Body: object{"subject": groupSubject, "participants": []string{r.second.Phone}},
		}
		if err := r.write(ctx, 1, request, &g); err != nil {
			return err
		}
	}
	if !r.hasOnlyBoth(g) {
		return fmt.Errorf("%w: the group %q must have exactly the two numbers; correct that on the phone", errWrongResult, groupSubject)
	}

	for _, from := range []*side{r.first, r.second} {
		id, err := r.act(ctx, from, http.MethodPost, "/send", object{"to": g.ID, "message": r.label("group")})
		if err != nil {
			return err
		}
		got, err := r.awaitMessage(ctx, r.other(from), id)
		if err := expect(err, got.Chat == g.ID, "the message arrived in another chat"); err != nil {
			return err
		}
	}
	return nil
}

// findGroup returns the test group with its current members, or the zero value if there is none.
func (r *run) findGroup(ctx context.Context) (g group, err error) {
	query := url.Values{"exclude": {"participants"}}
	for {
		var page struct {
			Groups []group
			Next   string `json:"next_cursor"`
		}
		if err := r.get(ctx, r.first, "/groups?"+query.Encode(), &page); err != nil {
			return g, err
		}

		if i := slices.IndexFunc(page.Groups, func(g group) bool { return g.Subject == groupSubject }); i >= 0 {
			err = r.get(ctx, r.first, "/groups/"+page.Groups[i].ID, &g)
			return g, err
		}
		if page.Next == "" {
			return g, nil
		}
		query.Set("cursor", page.Next)
	}
}

// hasOnlyBoth reports whether a group's members are the two accounts, so that a message reaches no third number.
func (r *run) hasOnlyBoth(g group) bool {
	return len(g.Participants) == 2 && slices.Contains(g.Participants, member{r.second.Phone})
}

func (r *run) checkAbout(ctx context.Context) error {
	var before struct{ About string }
	if err := r.get(ctx, r.first, "/profile", &before); err != nil {
		return err
	}
	r.printf("        The About text of account %d is %q.", r.first.id, before.About)

	set := func(ctx context.Context, text string) error {
		return r.do(ctx, r.first, http.MethodPatch, "/profile", object{"about": text}, nil)
	}
	restore := r.change(fmt.Sprintf("restore the About text %q", before.About), func(ctx context.Context) error {
		return set(ctx, before.About)
	})

	text := r.label("about")
	if err := set(ctx, text); err != nil {
		return err
	}
	if err := r.awaitAbout(ctx, text); err != nil {
		return err
	}
	return restore(ctx)
}

// awaitAbout waits until the second account sees a text in the first account's profile. No event reports that.
func (r *run) awaitAbout(ctx context.Context, text string) error {
	const interval = 5 * time.Second // each request counts as a lookup
	for deadline := time.Now().Add(r.Wait); ; {
		var seen struct{ About string }
		if err := r.get(ctx, r.second, "/contacts/"+r.first.Phone+"/about", &seen); err != nil || seen.About == text {
			return err
		}
		if time.Now().After(deadline) {
			return fmt.Errorf("%w at account %d within %v; may that number see the About text?", errNotSeen, r.second.id, r.Wait)
		}

		select {
		case <-time.After(interval):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func (r *run) checkHistory(ctx context.Context) error {
	request := Request{Account: r.first.id, Method: http.MethodPost, Path: "/chats/" + r.second.Phone + "/history"}
	if err := r.write(ctx, 1, request, nil); err != nil {
		return err
	}

	_, err := r.awaitEvent(ctx, r.first, account.EventChatHistory, func(payload) bool { return true })
	if errors.Is(err, errNotSeen) {
		return fmt.Errorf("%w; is WhatsApp open on its phone?", err)
	}
	return err
}

// checkStatus can only check that WhatsApp accepts a status, because the product doesn't receive statuses.
func (r *run) checkStatus(ctx context.Context) error {
	request := Request{
		Account: r.first.id, Method: http.MethodPost, Path: "/stories", Key: "selftest-" + r.id + "-status",
		Body: object{"to": []string{r.second.Phone}, "message": r.label("status")},
	}
	var status struct{ ID string }
	err := r.write(context.WithoutCancel(ctx), 1, request, &status) // the deletion needs the ID, also after Ctrl-C
	if failure, ok := errors.AsType[*APIError](err); ok && failure.Code == codes.StoryNoRecipients.Name {
		return fmt.Errorf("%w; has the first phone saved the second number as a contact?", err)
	}
	if err != nil {
		return err
	}

	remove := r.change("delete the status", func(ctx context.Context) error {
		return r.write(ctx, 1, Request{Account: r.first.id, Method: http.MethodDelete, Path: "/stories/" + status.ID}, nil)
	})

	visible := 10 * r.Pace
	r.printf("        Open Updates on the phone of +%s now. The status is deleted in %v.", r.second.Phone, visible)
	select {
	case <-time.After(visible):
	case <-ctx.Done():
		return ctx.Err()
	}

	r.toLookAt = append(r.toLookAt, "the status appeared under Updates, and is gone now")
	return remove(ctx)
}
