package api

import (
	"encoding/json"
	"slices"
	"unicode/utf8"

	"session-manager/node/account"
	"session-manager/router/call"
	"session-manager/router/internal/jsonbody"
)

const partsNeedAlbum = `files and items can be sent only with "type":"album"`

// album reads the items of an album. The files that were uploaded with the request go, in order, to the items that name no other source.
func (r *Fields) album(req *call.Request, m *account.Message) {
	const want = `a list of {"type","file","caption"}`
	list := Field[[]map[string]json.RawMessage](r, "items", want)
	if len(list) < account.MinAlbumItems || len(list) > account.MaxAlbumItems {
		r.Fail("items must be %s, with %d to %d entries", want, account.MinAlbumItems, account.MaxAlbumItems)
		return
	}
	var uploaded []account.File
	if req.File != nil {
		if uploaded = req.File.SplitParts(); uploaded == nil {
			r.Fail("The files of an album belong in items, or in form parts named files")
		}
	}
	for i, raw := range list {
		item := Fields{Raw: raw}
		item.Only([]string{"type", "file", "caption"})
		kind, caption := item.Text("type"), item.Text("caption")
		if kind != "image" && kind != "video" {
			item.Fail("type must be image or video")
		}
		if utf8.RuneCountInString(caption) > MaxText {
			item.Fail("caption must be at most %d characters", MaxText)
		}
		var attached *account.File
		switch {
		case req.File == nil || item.namesSource():
		case len(uploaded) == 0:
			item.Fail("file is missing: the request has fewer files than items")
		default:
			attached, uploaded = &uploaded[0], uploaded[1:]
		}
		file := item.file(req, attached, kind)
		if item.Problem != "" {
			r.Fail("items[%d]: %s", i, item.Problem)
			return
		}
		file.Mimetype = "" // unused for these types, and known only if the data wasn't streamed, so it must not affect the hash
		m.Album = append(m.Album, account.AlbumItem{File: *file, Caption: caption})
	}
	if len(uploaded) > 0 {
		r.Fail("The request has more files than items that need one; each item has exactly one source")
	}
}

// namesSource reports whether the field file has a source. Base64 content that was streamed to disk has left an empty string behind.
func (r *Fields) namesSource() bool {
	file := Field[map[string]json.RawMessage](r, "file", "an object")
	return slices.ContainsFunc(sourceFields, func(name string) bool { return !jsonbody.IsEmpty(file[name]) })
}
