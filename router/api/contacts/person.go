package contacts

import (
	"context"
	"net/http"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/codes"
	"session-manager/router/api"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
)

// ProfilePicture responds with the link to the picture of a person or a group.
func ProfilePicture(ctx context.Context, base *api.Handler, req *call.Request, s account.Session, of string) call.Response {
	size := req.Arg("size")
	if size != "" && size != "preview" && size != "full" {
		return req.Reject(codes.InvalidRequest, "size must be preview or full")
	}
	read := account.ReadPicture{Of: of, Full: size == "full"}
	if resp, ok := base.Do(ctx, req, s, &read); !ok {
		return resp
	}
	return call.JSON(http.StatusOK, PictureOf(read.Picture))
}

// Person is the JSON form of a person's addresses.
type Person struct {
	Phone *string `json:"phone"`
	LID   *string `json:"lid"`
	JID   string  `json:"jid"` // address to send messages to
}

// PersonOf returns the JSON form of a person.
func PersonOf(p address.Person) Person {
	b := Person{Phone: rest.OrNull(p.Phone), LID: rest.OrNull(p.LID), JID: p.LID}
	if p.Phone != "" {
		b.JID = p.Phone + address.PhoneSuffix
	}
	return b
}
