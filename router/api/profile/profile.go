// Package profile serves the routes under /profile, and business profiles. All of them run at the account's owner.
package profile

import (
	"context"
	"net/http"
	"slices"
	"strings"
	"unicode/utf8"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/router/api"
	"session-manager/router/api/contacts"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
	"session-manager/router/keys"
)

// WhatsApp's limits, in characters.
const maxName, maxAbout = 25, 50

// Routes returns the rows of the route table for profiles.
func Routes(base *api.Handler) []call.Action {
	h := &handler{base}
	const change = call.Slow | call.Idempotent | call.Audited
	return []call.Action{
		{Name: "profile", Route: "GET /profile", Scope: keys.Read, Number: 60, Flags: call.Slow, Owner: h.Profile},
		{Name: "change-profile", Route: "PATCH /profile", Scope: keys.Control, Number: 61, Flags: change | call.HasBody,
			Owner: h.ChangeProfile},
		{Name: "change-profile", Route: "PUT /profile/picture", Scope: keys.Control, Number: 62,
			Flags: change | call.HasBody | call.AcceptsFile, Owner: h.SetPicture},
		{Name: "change-profile", Route: "DELETE /profile/picture", Scope: keys.Control, Number: 63, Flags: change, Owner: h.RemovePicture},
		{Name: "profile", Route: "GET /profile/privacy", Scope: keys.Read, Number: 64, Flags: call.Slow, Owner: h.Privacy},
		{Name: "change-profile", Route: "PATCH /profile/privacy", Scope: keys.Control, Number: 65, Flags: change | call.HasBody,
			Owner: h.ChangePrivacy},
		{Name: "person", Route: "GET /contacts/{number}/business", Scope: keys.Read, Number: 66, Flags: call.Slow, Owner: h.Business},
	}
}

type handler struct{ api *api.Handler }

type profileBody struct {
	contacts.Person
	Name         *string           `json:"name"`
	About        *string           `json:"about"`
	Picture      *contacts.Picture `json:"picture"`
	DefaultTimer *int              `json:"disappearing_seconds"`
}

func profileResponse(p account.Profile) call.Response {
	body := profileBody{
		Person: contacts.PersonOf(p.Person), Name: rest.OrNull(p.Name), About: rest.OrNull(p.About), DefaultTimer: p.DefaultTimer,
	}
	if p.Picture.URL != "" {
		body.Picture = new(contacts.PictureOf(p.Picture))
	}
	return call.JSON(http.StatusOK, body)
}

// Profile handles GET /profile.
func (h *handler) Profile(ctx context.Context, req *call.Request, s account.Session) call.Response {
	var read account.ReadProfile
	if resp, ok := h.api.Do(ctx, req, s, &read); !ok {
		return resp
	}
	return profileResponse(read.Profile)
}

// ChangeProfile handles PATCH /profile.
func (h *handler) ChangeProfile(ctx context.Context, req *call.Request, s account.Session) call.Response {
	r := readChange(req, "name", "about", "disappearing_seconds")
	change := account.ChangeProfile{Change: profileChange(&r)}
	if r.Problem != "" {
		return req.Reject(codes.InvalidRequest, r.Problem)
	}
	if resp, ok := h.api.Do(ctx, req, s, &change); !ok {
		return api.WithApplied(resp, change.Applied)
	}
	return profileResponse(change.Profile)
}

// readChange parses the body of a PATCH, which must have at least one of the fields.
func readChange(req *call.Request, fields ...string) api.Fields {
	r := api.ReadFields(req, fields...)
	if len(r.Raw) == 0 {
		r.Fail("The body must contain at least one field to change")
	}
	return r
}

// profileChange reads the fields of PATCH /profile. Only about may be null, which clears it.
func profileChange(r *api.Fields) (c account.ProfileChange) {
	c.Name = r.Name(maxName)
	if _, ok := r.Raw["about"]; ok {
		text := r.Text("about")
		if c.About = new(strings.TrimSpace(text)); utf8.RuneCountInString(text) > maxAbout {
			r.Fail("about must be at most %d characters", maxAbout)
		}
	}
	if _, ok := r.Raw["disappearing_seconds"]; ok {
		c.DefaultTimer = api.Field[*int](r, "disappearing_seconds", "a number of seconds")
		if c.DefaultTimer == nil || !slices.Contains(api.Lifetimes, *c.DefaultTimer) {
			r.Fail("disappearing_seconds must be 0, 86400, 604800 or 7776000")
		}
	}
	return c
}

// SetPicture handles PUT /profile/picture.
func (h *handler) SetPicture(ctx context.Context, req *call.Request, s account.Session) call.Response {
	file, problem := contacts.ReadPictureFile(req)
	if problem != "" {
		return req.Reject(codes.InvalidRequest, problem)
	}
	set := account.SetProfilePicture{File: file}
	if resp, ok := h.api.Do(ctx, req, s, &set); !ok {
		return resp
	}
	return call.JSON(http.StatusOK, struct {
		ID string `json:"id"`
	}{set.PictureID})
}

// RemovePicture handles DELETE /profile/picture.
func (h *handler) RemovePicture(ctx context.Context, req *call.Request, s account.Session) call.Response {
	return h.api.Run(ctx, req, s, new(account.SetProfilePicture))
}
