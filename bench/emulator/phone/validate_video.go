package phone

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"time"

	"go.mau.fi/whatsmeow/proto/waE2E"

	"session-manager/bench/emulator/phone/probe"
)

const maxVideoNoteSeconds = 60

// The codecs that phones play in an MP4. The empty name stands for a missing track.
var (
	videoCodecs = []string{"", "h264", "hevc", "mpeg4", "h263"}
	audioCodecs = []string{"", "aac", "amr"}
)

// videoProblems returns the defects of a video, GIF or video note.
func videoProblems(v *waE2E.VideoMessage, isNote bool, file probe.Info) (out problems) {
	out.addIf(len(v.GetJPEGThumbnail()) == 0, "no jpegThumbnail")
	out.addIf(isBlack(bytes.NewReader(v.GetJPEGThumbnail())), blackThumbnail)
	out.addIf(v.GetSeconds() == 0, "a video without seconds")
	out.addIf(file.Format != probe.MP4 && v.GetGifPlayback(), "a GIF that is no MP4")
	out.addIf(file.Format != probe.MP4 && !v.GetGifPlayback(), "a video that is no MP4")
	out.addIf(!slices.Contains(videoCodecs, file.VideoCodec), "a video in %s: want h264 or hevc", file.VideoCodec)
	out.addIf(file.Chroma != "" && file.Chroma != "4:2:0", "H.264 in %s: want 4:2:0", file.Chroma)
	out.addIf(file.BitDepth > 8, "H.264 of %d bits: want 8", file.BitDepth)
	out.addIf(file.Format == probe.MP4 && !slices.Contains(audioCodecs, file.AudioCodec),
		"a video with sound in %s: want aac or amr", file.AudioCodec)
	out.addIf(file.IndexLast, "an MP4 with its index at the end")
	if !isNote {
		return out
	}
	sides := func(width, height int) string {
		if width == height {
			return ""
		}
		return fmt.Sprintf("%d by %d", width, height)
	}
	oblong := cmp.Or(sides(file.Width, file.Height), sides(int(v.GetWidth()), int(v.GetHeight())))
	out.addIf(oblong != "", "a video note of %s pixels: want a square", oblong)
	seconds := max(int(v.GetSeconds()), int(file.Duration.Round(time.Second).Seconds()))
	out.addIf(seconds > maxVideoNoteSeconds, "a video note of %d seconds: want %d at most", seconds, maxVideoNoteSeconds)
	return out
}
