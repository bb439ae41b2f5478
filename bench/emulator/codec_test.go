package emulator

import (
	"bytes"
	"testing"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"

	"session-manager/bench/testkit/samples"
)

func TestPhonesReportVideosThatTheyCannotPlay(t *testing.T) {
	t.Parallel()
	c := startChat(t)
	for _, k := range []struct {
		video   samples.Video
		problem string
	}{
		{samples.Video{SPS: samples.SPSHigh, AudioCodec: "mp4a"}, ""},
		{samples.Video{Codec: "hvc1", AudioCodec: "samr"}, ""},
		{samples.Video{Codec: "vp09"}, "a video in vp9"},
		{samples.Video{Codec: "av01"}, "a video in av1"},
		{samples.Video{SPS: samples.SPSHigh444}, "H.264 in 4:4:4"},
		{samples.Video{SPS: samples.SPSHigh10}, "H.264 of 10 bits"},
		{samples.Video{AudioCodec: "Opus"}, "sound in opus"},
		{samples.Video{IndexLast: true}, "index at the end"},
	} {
		checkProblem(t, toJSON(t, k.video), c.shown(c.send(c.video(k.video.MP4()))).File.Problem, k.problem)
	}
	checkProblem(t, "truncated", c.shown(c.send(c.video(samples.MP4(64, 64, 1000)[:999]))).File.Problem, "truncated")
	checkProblem(t, "WebM", c.shown(c.send(c.video([]byte("\x1a\x45\xdf\xa3")))).File.Problem, "a video that is no MP4")
}

func TestPhonesCheckGIFsAndVideoNotes(t *testing.T) {
	t.Parallel()
	c := startChat(t)
	gif := func(data []byte) *waE2E.Message {
		m := c.video(data)
		m.VideoMessage.GifPlayback = new(true)
		return m
	}
	note := func(data []byte) *waE2E.Message { return &waE2E.Message{PtvMessage: c.video(data).VideoMessage} }
	for _, k := range []struct {
		message       *waE2E.Message
		kind, problem string
	}{
		{gif(samples.MP4(320, 240, 2000)), "gif", ""},
		{gif([]byte("GIF89a")), "gif", "a GIF that is no MP4"},
		{note(samples.MP4(480, 480, 60_020)), "video_note", ""},
		{note(samples.MP4(640, 480, 2000)), "video_note", "640 by 480 pixels: want a square"},
		{note(samples.MP4(480, 480, 61_000)), "video_note", "61 seconds"},
	} {
		got := c.shown(c.send(k.message))
		if got.Type != k.kind {
			t.Errorf("got type %q, want %q", got.Type, k.kind)
		}
		checkProblem(t, k.kind, got.File.Problem, k.problem)
	}
}

func TestPhonesReportRecordingsThatTheyCannotPlay(t *testing.T) {
	t.Parallel()
	c := startChat(t)
	vorbis := samples.AppendPage(nil, 1, 0, 2, 0, []byte("\x01vorbis"), []byte("\x03vorbis OpusHead"))
	for _, k := range []struct {
		data    []byte
		voice   bool
		problem string
	}{
		{vorbis, true, "a voice note that is no Opus in Ogg"},
		{vorbis, false, "a recording in vorbis"},
		{[]byte("RIFF\x00\x00\x00\x00WAVE"), false, "a recording in wav"},
		{voiceNote(), false, ""},
	} {
		m := c.upload(k.data, whatsmeow.MediaAudio, &waE2E.AudioMessage{
			Mimetype: new("audio/ogg; codecs=opus"), PTT: &k.voice, Seconds: new(uint32(3)), Waveform: make([]byte, 64)})
		checkProblem(t, "recording", c.shown(c.send(m)).File.Problem, k.problem)
	}
}

func TestBlackThumbnailIsAProblemUnlessThePictureIsBlack(t *testing.T) {
	t.Parallel()
	c := startChat(t)
	black, gray := samples.JPEG(72, 48, 0), samples.JPEG(72, 48, 0x80)
	checkProblem(t, "gray picture", c.shown(c.send(c.image(gray, black))).File.Problem, "jpegThumbnail is black")
	checkProblem(t, "black picture", c.shown(c.send(c.image(black, black))).File.Problem, "")
	video := c.video(samples.MP4(64, 64, 1000))
	video.VideoMessage.JPEGThumbnail = black
	got := c.shown(c.send(video))
	checkProblem(t, "video", got.File.Problem, "jpegThumbnail is black")
	if !bytes.Equal(got.Thumbnail, black) {
		t.Errorf("got a thumbnail of %d bytes, want the %d that were sent", len(got.Thumbnail), len(black))
	}
}

func TestPhonesExposeFactsAboutFiles(t *testing.T) {
	t.Parallel()
	c := startChat(t)
	small := thumbnail(t)
	if f := c.shown(c.send(c.image(small, small))).File; f.GPS {
		t.Errorf("picture without a position: %+v", f)
	}
	if f := c.shown(c.send(c.image(samples.WithGPS(small), small))).File; !f.GPS || f.Problem != "" {
		t.Errorf("picture with a position: %+v", f)
	}
	video := samples.Video{Codec: "hvc1", AudioCodec: "mp4a", Position: "-34.6037-058.3816/"}.MP4()
	if f := c.shown(c.send(c.video(video))).File; !f.GPS || f.VideoCodec != "hevc" || f.AudioCodec != "aac" || f.Problem != "" {
		t.Errorf("video: %+v", f)
	}
	sound := c.upload(voiceNote(), whatsmeow.MediaAudio, &waE2E.AudioMessage{Seconds: new(uint32(3))})
	if f := c.shown(c.send(sound)).File; f.AudioCodec != "opus" || f.OpusFrames != 1 || f.Seconds != 3 {
		t.Errorf("recording: %+v", f)
	}
	pdf := document(t, c.client, video[:100]) // a document may hold anything
	pdf.PageCount = new(uint32(7))
	if f := c.shown(c.send(&waE2E.Message{DocumentMessage: pdf})).File; f.Pages != 7 || f.Problem != "" {
		t.Errorf("document: %+v", f)
	}
}
