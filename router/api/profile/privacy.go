package profile

import (
	"context"
	"net/http"
	"slices"
	"strings"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/router/api"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
)

// privacyResponse has every setting, with null for one that WhatsApp didn't report.
func privacyResponse(p account.Privacy) call.Response {
	body := make(map[string]*string)
	for _, setting := range account.PrivacySettings {
		body[setting.Name] = rest.OrNull(p[setting.Name])
	}
	return call.JSON(http.StatusOK, body)
}

// Privacy handles GET /profile/privacy.
func (h *handler) Privacy(ctx context.Context, req *call.Request, s account.Session) call.Response {
	var read account.ReadPrivacy
	if resp, ok := h.api.Do(ctx, req, s, &read); !ok {
		return resp
	}
	return privacyResponse(read.Privacy)
}

// ChangePrivacy handles PATCH /profile/privacy.
func (h *handler) ChangePrivacy(ctx context.Context, req *call.Request, s account.Session) call.Response {
	var names []string
	for _, setting := range account.PrivacySettings {
		names = append(names, setting.Name)
	}
	r, change := readChange(req, names...), account.ChangePrivacy{Change: account.Privacy{}}
	for _, setting := range account.PrivacySettings {
		if _, ok := r.Raw[setting.Name]; !ok {
			continue
		}
		if change.Change[setting.Name] = r.Text(setting.Name); !slices.Contains(setting.Values, change.Change[setting.Name]) {
			r.Fail("%s must be one of %s", setting.Name, strings.Join(setting.Values, ", "))
		}
	}
	if r.Problem != "" {
		return req.Reject(codes.InvalidRequest, r.Problem)
	}
	if resp, ok := h.api.Do(ctx, req, s, &change); !ok {
		return api.WithApplied(resp, change.Applied)
	}
	return privacyResponse(change.Privacy)
}
