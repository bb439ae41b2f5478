package router

import (
	"fmt"
	"net/url"
	"strings"
	"testing"

	"session-manager/node/account"
)

const someChannel = "120363100000000001@newsletter"

func TestChannelsArePagedByID(t *testing.T) {
	t.Parallel()
	base := "http://" + startPair(t, func(command account.Command) error {
		command.(*account.ListChannels).Channels = []account.Channel{{ID: "1@newsletter"}, {ID: "2@newsletter"}, {ID: "3@newsletter"}}
		return nil
	})[1].public
	for query, want := range map[string]string{
		"limit=2": `2 "2"}`, "limit=2&cursor=2": "1 null}", "limit=3": "3 null}", "cursor=3": "0 null}",
	} {
		got := fetch(t, "GET", base+"/channels?"+query, "", cliente)
		_, next, _ := strings.Cut(got.body, `],"next_cursor":`)
		if page := fmt.Sprint(strings.Count(got.body, "@newsletter"), " ", next); page != want {
			t.Errorf("%s: got %d %s, want a count and a cursor of %s", query, got.code, got.body, want)
		}
	}
}

func TestChannelLinksAreReducedToTheirCode(t *testing.T) {
	t.Parallel()
	base := "http://" + startPair(t, func(command account.Command) error {
		c := command.(*account.ReadChannel)
		c.Channel.InviteCode = c.InviteCode
		return nil
	})[1].public
	const code = "0029Va4K0PZ5a245NkngBA2M"
	for _, link := range []string{
		code, "whatsapp.com/channel/" + code, url.PathEscape("https://whatsapp.com/channel/" + code),
		url.PathEscape("https://www.whatsapp.com/channel/" + code + "/123?x=1"),
	} {
		expect(t, link, fetch(t, "GET", base+"/channels/invite/"+link, "", cliente), 200, `"https://whatsapp.com/channel/`+code+`"`)
	}
}

func TestInvalidChannelRequestsReachNoSession(t *testing.T) {
	t.Parallel()
	base := "http://" + startPair(t, func(command account.Command) error {
		t.Errorf("ran %+v", command)
		return nil
	})[1].public
	for _, request := range [][3]string{
		{"GET", "/channels?cursor=x"}, {"GET", "/channels?limit=0"}, {"GET", "/channels/" + someChannel + "/messages?cursor=-1"},
		{"GET", "/channels/invite/short"}, {"GET", "/channels/invite/chat.whatsapp.com/0029Va4K0PZ5a245"},
		{"POST", "/channels", `{}`}, {"POST", "/channels", `{"name":" "}`}, {"POST", "/channels", `{"name":"a","picture":"b"}`},
		{"POST", "/channels", `{"name":"` + strings.Repeat("é", 101) + `"}`},
		{"POST", "/channels", `{"name":"a","description":"` + strings.Repeat("a", 2049) + `"}`},
	} {
		expect(t, fmt.Sprint(request), fetch(t, request[0], base+request[1], request[2], cliente), 400, "INVALID_REQUEST")
	}
}

func TestOutboxRejectsChannels(t *testing.T) {
	t.Parallel()
	outbox, _ := startOutbox(t, nil)
	expect(t, "a post", fetch(t, "POST", outbox, `{"to":"`+someChannel+`","message":"hi"}`, cliente), 400, "INVALID_RECIPIENT", "POST /send")
}
