package convert

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"session-manager/node/media/inspect"
)

func TestVideosBecomePlayable(t *testing.T) {
	t.Parallel()
	const plain, withSound = "h264 yuv420p 64x48", "h264 yuv420p 64x48, aac 1ch"
	const hdr = "-pix_fmt yuv420p10le -color_trc arib-std-b67 -color_primaries bt2020 -colorspace bt2020nc "
	for _, c := range []struct {
		input     string
		as        inspect.Type
		mode      Mode
		want      string
		isEncoded bool
	}{
		{halves + tone + hevc + "iphone.mov", inspect.Video, IfNeeded, withSound, true},
		{halves + hevc + hdr + "hdr.mov", inspect.Video, IfNeeded, plain, true},
		{halves + tone + "-c:v libvpx -live 1 browser.webm", inspect.Video, IfNeeded, withSound, true},
		{halves + "-vf scale=65:49 odd.gif", inspect.Video, IfNeeded, plain, true},
		{halves + indexFirst + "-c:v libvpx-vp9 vp9.mp4", "", IfNeeded, plain, true},
		{halves + indexFirst + "-pix_fmt yuv444p 444.mp4", inspect.Video, IfNeeded, plain, true},
		{halves + tone + h264 + "index-last.mp4", inspect.Video, IfNeeded, withSound, false},
		{halves + tone + h264 + "-c:a libopus opus.mkv", inspect.Video, IfNeeded, withSound, false},
		{halves + h264 + indexFirst + "-timecode 00:00:00:00 data-stream.mp4", inspect.Video, IfNeeded, plain, false},
		{halves + h264 + "old.avi", inspect.Video, IfNeeded, plain, true},
		{halves + hevc + "hevc.mp4", inspect.Video, IfNeeded, "hevc yuv420p 64x48", false},
		{halves + hevc + indexFirst + "strict.mp4", inspect.Video, Strict, plain, true},
		{halves + tone + h264 + indexFirst + "sound.mp4", inspect.GIF, IfNeeded, plain, false},
		{halves + tone + h264 + indexFirst + "wide.mp4", inspect.VideoNote, IfNeeded, "h264 yuv420p 48x48, aac 1ch", true},
	} {
		t.Run(lastWord(c.input), func(t *testing.T) {
			t.Parallel()
			r, isEncoded := request(generate(t, c.input), c.as), false
			r.Mode, r.Acquire = c.mode, func(_ context.Context, lane Lane) (func(), error) {
				isEncoded = isEncoded || lane == Video
				return func() {}, nil
			}
			f, out := prepare(t, newConverter(t), r)
			if got := streamsOf(t, out); got != c.want || isEncoded != c.isEncoded || f.Info.Duration.Round(time.Second) != 2*time.Second {
				t.Fatalf("got %s of %v, encoded: %v, skipped: %v", got, f.Info.Duration, isEncoded, f.Skipped)
			}
			if bytes.Index(out, []byte("moov")) > bytes.Index(out, []byte("mdat")) {
				t.Error("the index is at the end")
			}
			if got := corners(t, f.Info.Thumbnail); got != "72x54 red blue" && got != "72x72 red blue" {
				t.Errorf("the thumbnail is %s", got)
			}
		})
	}
}

func TestVideosStayUprightAndLoseTheirLocation(t *testing.T) {
	t.Parallel()
	const location = "+48.8584+002.2945/"
	for _, input := range []string{hevc + "encoded.mov", h264 + "remuxed.mov", h264 + "-movflags +faststart+use_metadata_tags kept.mp4"} {
		file := generate(t, halves+"-movflags +use_metadata_tags -metadata com.apple.quicktime.location.ISO6709="+location+" "+input)
		if !bytes.Contains(file, []byte(location)) {
			t.Fatalf("%s has no location", input)
		}
		f, out := prepare(t, newConverter(t), request(turnClockwise(file), inspect.Video))
		if got := corners(t, f.Info.Thumbnail); got != "54x72 red blue" || f.Info.Width != 48 || bytes.Contains(out, []byte(location)) {
			t.Errorf("%s: got the thumbnail %s and a width of %d, or the location was kept", input, got, f.Info.Width)
		}
	}
}

// turnClockwise sets the matrix of an MP4's first track, as a phone does that is held upright.
func turnClockwise(file []byte) []byte {
	matrix := file[bytes.Index(file, []byte("tkhd"))+44:]
	copy(matrix, "\x00\x00\x00\x00\x00\x01\x00\x00\x00\x00\x00\x00\xff\xff\x00\x00\x00\x00\x00\x00")
	return file
}

func TestThumbnailSkipsABlackBeginning(t *testing.T) {
	t.Parallel()
	file := generate(t, "-f lavfi -i color=red:64x48:r=5:d=6,fade=in:st=2:d=0.2 "+h264+indexFirst+"fade.mp4")
	if f, _ := prepare(t, newConverter(t), request(file, inspect.Video)); corners(t, f.Info.Thumbnail) != "72x54 red red" {
		t.Errorf("the thumbnail is %s", corners(t, f.Info.Thumbnail))
	}
}

func TestTransparentGIFBecomesAVideoOnWhite(t *testing.T) {
	t.Parallel()
	file := generate(t, transparent+"-vf split[a][b];[a]palettegen[p];[b][p]paletteuse logo.gif")
	if f, _ := prepare(t, newConverter(t), request(file, inspect.GIF)); corners(t, f.Info.Thumbnail) != "72x54 white blue" {
		t.Errorf("the thumbnail is %s", corners(t, f.Info.Thumbnail))
	}
}

func TestVideoNotesLastAtMostAMinute(t *testing.T) {
	t.Parallel()
	c := newConverter(t)
	for _, input := range []string{h264 + "known.mp4", "-c:v libvpx -live 1 unknown.webm"} {
		wantRejection(t, c, request(generate(t, "-f lavfi -i color=red:32x16:r=1:d=90 "+input), inspect.VideoNote), "longer than 60 seconds")
	}
	prepare(t, c, request(generate(t, "-f lavfi -i color=red:32x16:r=1:d=60 "+h264+"minute.mp4"), inspect.VideoNote))
}

func TestTruncatedVideosAreRejectedWithoutAProgram(t *testing.T) {
	t.Parallel()
	for _, input := range []string{indexFirst + "a.mp4", "b.mp4", indexFirst + "a.mov", "b.mov", "-c:v libvpx a.webm"} {
		file := generate(t, moving+input)
		r := request(file[:len(file)*2/3], inspect.Video)
		r.Acquire = func(context.Context, Lane) (func(), error) { return nil, errors.New("a program was about to run") }
		wantRejection(t, newConverter(t), r, "truncated")
	}
}

func TestMP4ThatCannotBeConvertedIsSentAsItIs(t *testing.T) {
	t.Parallel()
	unknownCodec := bytes.ReplaceAll(generate(t, halves+"-c:v libvpx-vp9 -fflags +bitexact a.mp4"), []byte("vp09"), []byte("none"))
	c, r := newConverter(t), request(unknownCodec, inspect.Video)
	if f, out := prepare(t, c, r); f.Skipped == nil || len(out) != len(unknownCodec) || f.Info.Thumbnail != nil {
		t.Errorf("got %+v", f)
	}
	r.Mode = Strict
	wantRejection(t, c, r, "ffmpeg can't convert the file")
}

func TestWaitingUntilTheDeadlineIsTemporary(t *testing.T) {
	t.Parallel()
	r := request(generate(t, halves+"a.gif"), inspect.Video)
	r.Acquire = func(ctx context.Context, _ Lane) (func(), error) { <-ctx.Done(); return nil, ctx.Err() }
	j := newConverter(t).newJob(t.Context(), r)
	j.deadline = time.Now()
	if _, err := j.convert(t.Context(), "rejected"); !errors.Is(err, ErrBusy) {
		t.Errorf("got %v, want ErrBusy", err)
	}
}

func TestQueuedVideoHoldsNoCopyOfItsInput(t *testing.T) {
	t.Parallel()
	c, r := newConverter(t), request(generate(t, halves+"a.gif"), inspect.Video)
	var reserved []int64
	r.Acquire = func(_ context.Context, lane Lane) (func(), error) {
		if lane == Video {
			reserved = append(reserved, c.Spool.Reserved())
		}
		return func() {}, nil
	}
	if prepare(t, c, r); !slices.Equal(reserved, []int64{0}) {
		t.Errorf("reserved %v bytes while waiting", reserved)
	}
}

func TestGIFKeepsThePauseOnItsLastFrame(t *testing.T) {
	t.Parallel()
	file := generate(t, moving+"-t 1 -final_delay 150 pause.gif")

	f, _ := prepare(t, newConverter(t), request(file, inspect.GIF))
	if got := f.Info.Duration.Round(100 * time.Millisecond); got != 2300*time.Millisecond {
		t.Errorf("got %v, want 2.3 seconds", got)
	}
}
