package router

import (
	"strings"
	"testing"
)

func TestOutboxCheckRejectsBadRequests(t *testing.T) {
	t.Parallel()
	url, _ := startOutbox(t, nil)
	for _, c := range [][2]string{
		{`{}`, "to must be"},
		{`{"to":[` + strings.Repeat(`"1",`, 500) + `"1"]}`, "at most 500"},
		{`{"to":[],"national":true}`, "requires default_country"},
		{`{"to":[],"default_country":"Narnia"}`, "country"},
		{`{"to":[],"forecast":{}}`, "items must be"},
		{`{"to":[],"forecast":{"items":1,"new_chats":2}}`, "new_chats must be"},
		{`{"to":[],"forecast":{"items":1,"when":2}}`, "no field when"},
	} {
		expect(t, c[0], fetch(t, "POST", url+"/check", c[0], cliente), 400, c[1])
	}
}
