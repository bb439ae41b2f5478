package convert

import (
	"bytes"
	"errors"
	"log/slog"
	"strings"
	"testing"

	"session-manager/node/media/inspect"
	"session-manager/node/media/spool"
)

func TestFilesThatNeedNoChangeKeepTheirBytes(t *testing.T) {
	t.Parallel()
	c, photo := newConverter(t), withEXIF(generate(t, halves+oneFrame+"photo.jpg"))
	for name, f := range map[string]struct {
		content []byte
		as      inspect.Type
		mode    Mode
	}{
		"video":            {generate(t, halves+tone+h264+indexFirst+"-fflags +bitexact a.mp4"), inspect.Video, Strict},
		"HEVC":             {generate(t, halves+hevc+indexFirst+"-fflags +bitexact a.mp4"), inspect.Video, IfNeeded},
		"image":            {generate(t, halves+oneFrame+"a.png"), inspect.Image, IfNeeded},
		"voice":            {generate(t, tone+"a.opus"), inspect.Voice, IfNeeded},
		"audio":            {generate(t, tone+"a.mp3"), inspect.Audio, IfNeeded},
		"AAC":              {generate(t, tone+"a.m4a"), inspect.Audio, IfNeeded},
		"document":         {photo, inspect.Document, Strict},
		"unchanged photo":  {photo, inspect.Image, Never},
		"unchanged video":  {generate(t, halves+"-pix_fmt yuv444p a.mp4"), inspect.Video, Never},
		"WAV without type": {generate(t, tone+"a.wav"), "", IfNeeded},
	} {
		r := request(f.content, f.as)
		r.Mode = f.mode
		if prepared, out := prepare(t, c, r); !bytes.Equal(out, f.content) || f.as.IsVideo() && prepared.Info.Thumbnail == nil {
			t.Errorf("%s has changed, or has no thumbnail", name)
		}
		if would, err := c.WouldChange(t.Context(), r); would || err != nil {
			t.Errorf("%s: WouldChange returned %v, %v", name, would, err)
		}
	}
}

func TestWouldChangeSeesMetadataAndCodecs(t *testing.T) {
	t.Parallel()
	for name, content := range map[string][]byte{
		"photo":    withEXIF(generate(t, halves+oneFrame+"photo.jpg")),
		"location": generate(t, halves+h264+indexFirst+"-metadata location=+48.8584+002.2945/ a.mp4"),
		"codec":    generate(t, halves+indexFirst+"-fflags +bitexact -pix_fmt yuv444p a.mp4"),
	} {
		if would, err := newConverter(t).WouldChange(t.Context(), request(content, "")); !would || err != nil {
			t.Errorf("%s: got %v, %v", name, would, err)
		}
	}
}

func TestFilesAreRejectedIfConversionIsOffOrImpossible(t *testing.T) {
	t.Parallel()
	c, wav := newConverter(t), generate(t, tone+"a.wav")
	never := request(wav, inspect.Voice)
	never.Mode = Never
	wantRejection(t, c, never, "must be Ogg with Opus")
	wantRejection(t, c, request(wav, inspect.Image), "converted to the type image")
	wantRejection(t, c, request(generate(t, halves+"silent.mp4"), inspect.Voice), "has no sound")
	c.Programs = Programs{}
	wantRejection(t, c, request(wav, inspect.Voice), "needs ffmpeg")
}

func TestUnsupportedFormatsAreNamed(t *testing.T) {
	t.Parallel()
	c := newConverter(t)
	wantRejection(t, c, request(generate(t, tone+"a.wma"), inspect.Voice), "can't be converted to the type voice")

	const subfileType, compression, dngVersion = 254, 259, 50706
	wantRejection(t, c, request(tiffWith(compression, 7), inspect.Image), "a TIFF with JPEG compression")
	wantRejection(t, c, request(tiffWith(dngVersion, 1), inspect.Image), "a raw photo")
	wantRejection(t, c, request(tiffWith(subfileType, 1), inspect.Image), "a raw photo")
}

func TestMissingEncoderIsNotBlamedOnTheFile(t *testing.T) {
	t.Parallel()
	c := newConverter(t)
	c.Programs.FFmpeg = save(t, "ffmpeg", []byte("#!/bin/sh\necho \"Unknown encoder 'libopus'\" >&2; exit 1"))
	wantRejection(t, c, request(generate(t, tone+"a.wav"), inspect.Voice), "ffmpeg lacks a codec or an option (Unknown encoder 'libopus')")
}

func TestPlaylistsAreNotFollowed(t *testing.T) {
	t.Parallel()
	playlist := "#EXTM3U\n#EXT-X-TARGETDURATION:2\n#EXTINF:2,\n" + save(t, "other.mp3", generate(t, tone+"a.mp3")) + "\n#EXT-X-ENDLIST\n"
	wantRejection(t, newConverter(t), request([]byte(playlist), inspect.Voice), "can't be converted")
}

func TestHangingConverterIsStopped(t *testing.T) {
	t.Parallel()
	c := newConverter(t)
	c.Programs.FFmpeg = save(t, "ffmpeg", []byte("#!/bin/sh\nexec sleep 3600\n"))
	wantRejection(t, c, request(generate(t, halves+"a.gif"), inspect.Video), "ffmpeg stopped responding")
}

func TestOutputCountsAgainstTheLimits(t *testing.T) {
	t.Parallel()
	c, r := newConverter(t), request(generate(t, tone+"a.wav"), inspect.Audio)
	c.Spool = spool.New(t.TempDir(), 1<<20) // enough for the input only
	if _, err := c.Prepare(t.Context(), r); !errors.Is(err, spool.ErrFull) || c.Spool.Reserved() > 0 {
		t.Errorf("got %v and %d reserved bytes, want ErrFull and none", err, c.Spool.Reserved())
	}
	c.MaxSize = 1000
	if _, err := c.Prepare(t.Context(), r); !errors.Is(err, ErrTooLarge) {
		t.Errorf("got %v, want ErrTooLarge", err)
	}
}

func TestCheckLogsWhatCannotBeConverted(t *testing.T) {
	t.Parallel()
	for want, p := range map[string]Programs{"without ffmpeg": {}, "without heif-convert": {FFmpeg: "/a", FFprobe: "/b"}} {
		var log strings.Builder
		if usable := p.Check(t.Context(), slog.New(slog.NewTextHandler(&log, nil))); usable != p || strings.Count(log.String(), want) != 1 {
			t.Errorf("got %+v and the log %q, want one line with %q", usable, &log, want)
		}
	}
}
