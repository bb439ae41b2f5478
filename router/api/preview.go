package api

import (
	"cmp"
	"encoding/json"
	"strings"

	"session-manager/node/account"
	"session-manager/node/media/linkpreview"
	"session-manager/router/internal/jsonbody"
)

// wantsPreview reports whether the field link_preview is true or an object. Earlier releases ignored the field, so other values are not
// an error.
func wantsPreview(raw json.RawMessage) bool {
	wanted, _ := jsonbody.Bool(raw)
	return wanted || len(raw) > 0 && raw[0] == '{'
}

// IsRespelledPreview reports whether the field link_preview is true in a spelling that earlier releases ignored, such as "true".
func IsRespelledPreview(raw json.RawMessage) bool {
	wanted, _ := jsonbody.Bool(raw)
	return wanted && string(raw) != "true"
}

// linkPreview reads the field link_preview of a text. It returns nil if the caller wants no preview, or if the field is invalid.
func (r *Fields) linkPreview(text string) *account.LinkPreview {
	raw := r.Raw["link_preview"]
	if !wantsPreview(raw) {
		return nil
	} else if raw[0] != '{' {
		return new(account.LinkPreview)
	}
	p := Fields{Raw: Field[map[string]json.RawMessage](r, "link_preview", "an object")}
	p.Only([]string{"url", "title", "description", "image"})
	preview := &account.LinkPreview{URL: p.Text("url"), Title: p.Text("title"), Description: p.Text("description"), Image: p.previewImage()}
	switch {
	case !strings.Contains(text, preview.URL):
		p.Fail("url must appear in message, or phones show no preview")
	case preview.URL == "" && preview.Title != "" && linkpreview.First(text) == "":
		p.Fail("message has no link")
	case preview.Title == "" && (preview.Description != "" || preview.Image != nil):
		p.Fail("title is required with description or image")
	}
	if p.Problem != "" {
		r.Fail("link_preview: %s", p.Problem)
		return nil
	}
	return preview
}

// previewImage reads the field image, which is a URL, a data: URL, {"url"} or {"data"}.
func (r *Fields) previewImage() *account.File {
	raw := r.Raw["image"]
	if jsonbody.IsEmpty(raw) {
		return nil
	}
	source := Fields{Raw: map[string]json.RawMessage{"url": raw}}
	if raw[0] != '"' {
		source.Raw = Field[map[string]json.RawMessage](r, "image", `a URL, {"url"} or {"data"}`)
		source.Only([]string{"url", "data"})
	} else if strings.HasPrefix(r.Text("image"), "data:") {
		source.Raw = map[string]json.RawMessage{"data": raw}
	}
	image, doubt := source.fileSource(nil)
	if problem := cmp.Or(source.Problem, doubt); problem != "" {
		r.Fail("image: %s", problem)
	}
	return image
}
