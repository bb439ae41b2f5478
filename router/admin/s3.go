package admin

import (
	"cmp"
	"encoding/json"
	"maps"
	"strings"

	"session-manager/node/account"
	"session-manager/router/internal/jsonbody"
	"session-manager/router/internal/rest"
)

// s3Params is the field s3 of a request. Nil fields are left unchanged.
type s3Params struct {
	KeyID  *string `json:"key_id"`
	Secret *string `json:"secret"`
	Region *string `json:"region"`
}

// parseS3 decodes the field s3, which may be absent or null.
func parseS3(raw json.RawMessage) (p s3Params, err error) {
	if jsonbody.IsNull(raw) {
		return p, nil
	}
	if err := jsonbody.Decode(raw, &p); err != nil {
		return p, rest.InvalidError(`s3 must be an object such as {"key_id":"…","secret":"…"}: ` + err.Error())
	}
	return p, nil
}

// applyS3 copies the credentials for a bucket to w, whose other fields aren't changed yet.
func (p *webhookParams) applyS3(w *account.Webhook) {
	// Only someone who knows the secret may choose what it signs. A header could make objects public, or copy others.
	if p.URL != nil && *p.URL != w.URL || p.Headers != nil && !maps.Equal(p.Headers, w.Headers) {
		w.S3.Secret = ""
	}

	w.S3.KeyID = strings.TrimSpace(*cmp.Or(p.s3.KeyID, &w.S3.KeyID))
	w.S3.Secret = strings.TrimSpace(*cmp.Or(p.s3.Secret, &w.S3.Secret))
	w.S3.Region = strings.TrimSpace(*cmp.Or(p.s3.Region, &w.S3.Region))
}
