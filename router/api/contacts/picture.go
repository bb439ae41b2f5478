package contacts

import (
	"cmp"

	"session-manager/node/account"
	"session-manager/router/api"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
)

// Picture is the JSON form of a link to a picture.
type Picture struct {
	URL       string  `json:"url"`
	ID        string  `json:"id"`
	ExpiresAt *string `json:"expires_at"`
}

// PictureOf returns the JSON form of a link to a picture.
func PictureOf(link account.PictureLink) Picture {
	return Picture{link.URL, link.ID, rest.TimeOrNull(link.Expires)}
}

// ReadPictureFile reads the body of a request that sets the picture of the account or of a group. problem is empty if the body is valid.
func ReadPictureFile(req *call.Request) (file *account.File, problem string) {
	r := api.ReadFields(req, "file", "mimetype", "filename")
	var m account.Message
	if r.Problem == "" {
		r.File(req, &m, "image")
	}
	if m.File != nil && (m.File.Of != nil || m.File.MediaID != "") {
		r.Fail("file: exactly one of url and data is required")
	}
	return m.File, cmp.Or(r.Problem, req.Arg(call.Rejection))
}
