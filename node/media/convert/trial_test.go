package convert

import (
	"log/slog"
	"strings"
	"testing"
)

func TestTrialLogsWhatTheProgramsLack(t *testing.T) {
	t.Parallel()
	installed := newConverter(t).Programs
	script := func(text string) string { return save(t, "program", []byte("#!/bin/sh\n"+text)) }
	complete := script("echo ' libopus aac libx264 mjpeg libwebp libwebp_anim '")
	heif := func(version, decoders string) string {
		return script("echo 'libheif version: " + version + "' >&2; echo 'HEIC decoders:\n" + decoders + "'; test $# = 1")
	}
	broken := script("echo 'libpulse.so: cannot open' >&2; exit 127")

	for _, row := range []struct {
		ffmpeg, heif, want string
		isUsable           bool
	}{
		{installed.FFmpeg, heif("1.18.0", "- libde265"), "", true},
		{script("echo ' opus aac libx264 mjpeg libwebp libwebp_anim '"), "", "encoder=libopus", true},
		{broken, "", "libpulse.so", false},
		{complete, broken, "heif-convert fails", false},
		{complete, heif("1.17.6", "- libde265"), "older than 1.18", true},
		{complete, heif("1.19.8", "JPEG decoders:"), "no HEVC decoder", true},
	} {
		var log strings.Builder
		p := Programs{FFmpeg: row.ffmpeg, HEIF: row.heif}
		usable := p.Try(t.Context(), slog.New(slog.NewTextHandler(&log, nil)))

		if got := log.String(); (usable == p) != row.isUsable || !strings.Contains(got, row.want) || row.want == "" && got != "" {
			t.Errorf("got %+v and the log %q, want %q", usable, got, row.want)
		}
	}
}
