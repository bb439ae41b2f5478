package convert

import (
	"slices"
	"testing"

	"session-manager/bench/testkit/samples"
	"session-manager/node/media/inspect"
)

var allPrograms = Programs{FFmpeg: "ffmpeg", FFprobe: "ffprobe", HEIF: "heif-convert"}

func TestTypeIsChosenByContent(t *testing.T) {
	t.Parallel()
	photo := samples.JPEG(8, 8, 0)
	movie := generate(t, halves+h264+"a.mov")
	padding := slices.Concat([]byte("\x01\x00\x00\x08free"), make([]byte, inspect.MaxInlineSize))
	for name, row := range map[string]struct {
		content []byte
		want    string // alone, with a caption, and without programs
	}{
		"JPEG":                 {photo, "image image image"},
		"JPEG without its end": {photo[:len(photo)-2], "image image image"},
		"truncated JPEG":       {photo[:len(photo)/2], "document document document"},
		"large JPEG":           {slices.Concat(photo, make([]byte, inspect.MaxInlineSize)), "document document document"},
		"HEIC":                 {[]byte("\x00\x00\x00\x18ftypheic\x00\x00\x00\x00mif1heic"), "image image document"},
		"TIFF":                 {tiffWith(orientationTag, 1), "document document document"},
		"sticker":              {samples.WebP(512, 512, false, 1000), "sticker image sticker"},
		"animated sticker":     {samples.WebP(512, 512, true, 1000), "sticker document sticker"},
		"GIF":                  {generate(t, moving+"a.gif"), "gif gif document"},
		"still GIF":            {generate(t, moving+oneFrame+"a.gif"), "image image document"},
		"MP4":                  {samples.MP4(64, 48, 1000), "video video video"},
		"MOV":                  {movie, "video video document"},
		"large MOV":            {slices.Concat(movie, padding), "video video document"},
		"WebM":                 {generate(t, halves+tone+"-t 0.2 a.webm"), "video video document"},
		"WebM without video":   {generate(t, tone+"a.webm"), "audio document document"},
		"Opus":                 {samples.OggOpus(10, 312), "audio document audio"},
		"text":                 {[]byte("hola"), "document document document"},
	} {
		choose := func(p Programs, hasCaption bool) string {
			chosen, err := p.ChooseType(t.Context(), request(row.content, "").Content, hasCaption)
			must(t, err)
			return string(chosen)
		}

		if got := choose(allPrograms, false) + " " + choose(allPrograms, true) + " " + choose(Programs{}, false); got != row.want {
			t.Errorf("%s: got %s, want %s", name, got, row.want)
		}
	}
}

func TestTypeIsChosenByName(t *testing.T) {
	t.Parallel()
	for opts, want := range map[inspect.Options]inspect.Type{
		{SourceName: "a.JPG"}:                                       inspect.Image,
		{SourceName: "a.webp"}:                                      inspect.Image,
		{SourceName: "a.opus"}:                                      inspect.Audio,
		{SourceName: "a.m4a"}:                                       inspect.Audio,
		{SourceName: "get", Filename: "a.mov"}:                      inspect.Video,
		{SourceName: "a.tif", Mimetype: "image/png"}:                inspect.Image,
		{SourceName: "a.png", Mimetype: "image/svg+xml"}:            inspect.Document,
		{SourceName: "a.png", Mimetype: "application/octet-stream"}: inspect.Image,
		{SourceName: "get"}:                                         inspect.Document,
	} {
		if got := allPrograms.ChooseTypeByName(opts, false); got != want {
			t.Errorf("%+v: got %s, want %s", opts, got, want)
		}
	}
}
