package endtoend_test

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"image/png"
	"maps"
	"net/http"
	"strings"
	"testing"

	"golang.org/x/image/webp"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/samples"
	"session-manager/bench/testkit/testbin"
)

// subtest runs a subtest with the same cluster, accounts and phone.
func (f *fixture) subtest(name string, test func(f *fixture)) {
	f.t.Run(name, func(t *testing.T) {
		sub := *f
		sub.t = t
		test(&sub)
	})
}

// fileRequest returns a request that sends a file to Ana, with optional further fields.
func (f *fixture) fileRequest(fileType string, content []byte, fields ...object) object {
	request := object{"to": f.ana, "type": fileType, "file": object{"data": content}}
	for _, more := range fields {
		maps.Copy(request, more)
	}
	return request
}

// sendFile sends a file to Ana, and returns her phone's report once it has downloaded the file.
func (f *fixture) sendFile(fileType string, content []byte, fields ...object) phone.Message {
	f.t.Helper()
	m := f.waitFile(f.sendVia(f.runningNode(), "POST", "/send", f.accounts[0], f.fileRequest(fileType, content, fields...)))
	if m.Type != fileType {
		f.t.Errorf("the phone shows a %s, want a %s", m.Type, fileType)
	}
	return m
}

func (f *fixture) waitFile(id string) (found phone.Message) {
	f.t.Helper()
	f.waitInbox(id, func(m *phone.Message) bool {
		found = *m
		return m.File != nil
	})
	return found
}

// wantPlayable checks that the phone has no problem with a file and finds no GPS position in it, and returns the file's content.
func (f *fixture) wantPlayable(m phone.Message) []byte {
	f.t.Helper()
	if m.Problem != "" || m.File.Problem != "" || m.File.GPS {
		f.t.Errorf("the phone reports the problem %q and the file %+v", m.Problem, m.File)
	}
	content := []byte(f.mustCommand(f.runningNode(), "GET", "/messages/"+m.ID+"/media", f.accounts[0], http.StatusOK))
	f.wantBytes(m, content)
	return content
}

// wantBytes checks that the phone has received exactly the given content.
func (f *fixture) wantBytes(m phone.Message, content []byte) {
	f.t.Helper()
	if want := fmt.Sprintf("%x", sha256.Sum256(content)); m.File.SHA256 != want {
		f.t.Errorf("the phone has %d bytes with the hash %s, want %d with %s", m.File.Size, m.File.SHA256, len(content), want)
	}
}

// wantUnsupported checks that a file is rejected with 415 and a message that contains reason.
func (f *fixture) wantUnsupported(request object, reason string) {
	f.t.Helper()
	var got struct{ Code, Message string }
	f.mustDo(f.runningNode(), "POST", "/send", f.accounts[0], request, http.StatusUnsupportedMediaType, &got)
	if got.Code != "MEDIA_UNSUPPORTED" || !strings.Contains(got.Message, reason) {
		f.t.Errorf("got %+v, want a message with %q", got, reason)
	}
}

func TestOrdinaryFilesArriveInFormsThatPhonesPlay(t *testing.T) {
	t.Parallel()
	const (
		voiceNote = "ogg, opus"
		aac       = "mov, aac"
		silent    = "mov, h264 yuv420p 160x120"
		video     = silent + ", aac"
		photo     = "jpeg_pipe, mjpeg yuvj420p 160x120"
		sticker   = "webp_pipe, webp yuva420p 512x512"
	)
	f := joinShared(t, cluster.SQLite, 1)
	type conversion struct{ fileType, name, args, want string }
	tests := []conversion{
		{"voice", "speech.mp3", tone, voiceNote},
		{"voice", "browser.webm", tone + "-c:a libopus -live 1", voiceNote}, // like a browser's recording, it has no duration
		{"audio", "song.wav", tone, aac},
		{"video", "screen.webm", clip + tone + vp9 + "-c:a libopus", video},
		{"video", "vp9.mp4", clip + vp9 + faststart, silent},
		{"gif", "animation.gif", clip, silent},
		{"video_note", "oblong.mp4", clip + tone + h264 + faststart, "mov, h264 yuv420p 120x120, aac"},
		{"image", "photo.webp", still, photo},
		{"sticker", "photo.jpg", still, sticker},
	}
	if testbin.All() { // each conversion takes most of a CPU second
		tests = append(tests, []conversion{
			{"voice", "speech.wav", tone, voiceNote},
			{"audio", "song.flac", tone, aac},
			{"video", "animation.gif", clip, silent},
			{"video", "chroma444.mp4", clip + h264 + faststart + "-pix_fmt yuv444p", silent},
			{"video", "index-last.mp4", clip + tone + h264, video},
			{"image", "animation.gif", clip, photo},
		}...)
	}
	for _, test := range tests {
		f.subtest(test.name+" as "+test.fileType, func(f *fixture) {
			m := f.sendFile(test.fileType, f.generate(test.name, test.args))
			if got := f.ffprobe(f.wantPlayable(m)); got != test.want {
				f.t.Errorf("got %q, want %q", got, test.want)
			}
			if test.want != photo && test.want != sticker && m.File.Seconds != 2 {
				f.t.Errorf("got %d seconds, want 2", m.File.Seconds)
			}
			if test.want == voiceNote && m.File.OpusFrames != 3 {
				f.t.Errorf("got %d frames per packet, want 3 as phones record them", m.File.OpusFrames)
			}
		})
	}
}

func TestStickerIsPaddedWithTransparency(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1)
	sticker, err := webp.Decode(bytes.NewReader(f.wantPlayable(f.sendFile("sticker", f.generate("wide.png", still)))))
	f.must(err)
	_, _, _, top := sticker.At(256, 10).RGBA()
	_, _, _, left := sticker.At(10, 256).RGBA()
	if top != 0 || left != 0xffff {
		t.Errorf("got the opacities %#x at the top and %#x on the left, want transparent and opaque", top, left)
	}
}

func TestFilesFromPhonesArriveUprightAndWithoutGPS(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1)
	for _, test := range []struct {
		name, fileType string
		content        []byte
		want           string // the codec
	}{
		{"JPEG", "image", sidewaysPhoto(), "mjpeg"},
		{"HEIC", "image", f.heic(samples.WithGPS(samples.JPEG(120, 160, 200))), "mjpeg"},
		{"MP4", "video", sidewaysVideo(f.generate("android.mp4", clip+tone+h264+faststart+position)), "h264"},
		{"MOV", "video", sidewaysVideo(f.generate("iphone.mov", clip+tone+hevc+position)), "h264"},
	} {
		f.subtest(test.name, func(f *fixture) {
			m := f.sendFile(test.fileType, test.content)
			content := f.wantPlayable(m)
			if got := f.ffprobe(content); !strings.Contains(got, ", "+test.want+" ") {
				f.t.Errorf("got %q, want %s", got, test.want)
			}
			frame := f.runTool("ffmpeg", "-i", f.writeFile("file", content), "-frames:v", "1", "-c:v", "png", "-f", "image2pipe", "-")
			shown, err := png.DecodeConfig(bytes.NewReader(frame))
			f.must(err)
			if shown.Width != 120 || shown.Height != 160 || m.File.Width != 120 || m.File.Height != 160 {
				f.t.Errorf("shown as %dx%d and declared as %dx%d, want 120x160", shown.Width, shown.Height, m.File.Width, m.File.Height)
			}
		})
	}
}

func TestRightFilesGoOutByteForByte(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1)
	for fileType, content := range map[string][]byte{
		"image":   samples.JPEG(160, 120, 200),
		"video":   f.generate("right.mp4", clip+tone+h264+faststart+bitexact),
		"audio":   f.generate("right.mp3", tone),
		"voice":   samples.OggOpus(100, 312),
		"sticker": f.generate("right.webp", still+"-s 512x512"),
	} {
		f.subtest(fileType, func(f *fixture) {
			m := f.sendFile(fileType, content)
			f.wantPlayable(m)
			f.wantBytes(m, content)
		})
	}
}

func TestHEVCInAnMP4IsConvertedOnlyOnRequest(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1)
	video := f.generate("hevc.mp4", clip+hevc+faststart+bitexact)
	f.wantBytes(f.sendFile("video", video), video)
	if got := f.ffprobe(f.wantPlayable(f.sendFile("video", video, object{"convert": true}))); got != "mov, h264 yuv420p 160x120" {
		t.Errorf("got %q, want H.264", got)
	}
}

func TestDocumentsAndUnconvertedFilesKeepTheirBytes(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1)
	unconverted := object{"convert": false}
	for fileType, content := range map[string][]byte{"image": sidewaysPhoto(), "video": f.generate("vp9.mp4", clip+vp9+position)} {
		f.subtest(fileType, func(f *fixture) {
			f.wantPlayable(f.sendFile(fileType, content)) // this upload must not be reused
			for _, m := range []phone.Message{f.sendFile("document", content), f.sendFile(fileType, content, unconverted)} {
				if f.wantBytes(m, content); !m.File.GPS {
					f.t.Errorf("%s: the phone finds no GPS position", m.Type)
				}
			}
			f.wantPlayable(f.sendFile(fileType, content)) // nor must those
		})
	}
	f.wantUnsupported(f.fileRequest("voice", f.generate("speech.mp3", tone), unconverted), "Opus")
}

func TestLargePhotoHasAThumbnailAndAPDFItsPageCount(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1)
	f.wantPlayable(f.sendFile("image", f.generate("48-megapixels.jpg", "-f lavfi -i color=orange:size=8000x6000 -frames:v 1")))
	if m := f.sendFile("document", twoPagePDF()); m.File.Pages != 2 {
		t.Errorf("got %+v, want 2 pages", m.File)
	}
}

func TestCloudAPIAudioBecomesAVoiceNoteOnlyOnRequest(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1)
	c, mp3 := f.accounts[0], f.generate("speech.mp3", tone)
	send := func(audio object) phone.Message {
		var sent cloudSent
		f.mustDo(f.nonOwner(c), "POST", "/N/messages", c, object{"to": f.ana, "type": "audio", "audio": audio}, http.StatusOK, &sent)
		m := f.waitFile(sent.id())
		f.wantPlayable(m)
		return m
	}
	link := f.serveFile(mp3)
	if m := send(object{"link": link, "voice": true}); m.Type != "voice" {
		t.Errorf("with the flag, the phone shows a %s", m.Type)
	}
	m := send(object{"link": link})
	if f.wantBytes(m, mp3); m.Type != "audio" {
		t.Errorf("without the flag, the phone shows a %s", m.Type)
	}
}

func TestNodeWithoutFFmpegSendsWhatNeedsNoConversion(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 1, cluster.Options{Nodes: 1, Embedded: true, NodeArgs: []string{"--ffmpeg=off"}})
	mp3, sticker := f.generate("speech.mp3", tone), samples.WebP(512, 512, false, 1000)
	for fileType, content := range map[string][]byte{
		"image": samples.JPEG(160, 120, 200), "video": f.generate("vp9.mp4", clip+vp9+bitexact), "audio": mp3,
		"voice": samples.OggOpus(100, 312), "sticker": sticker, "document": twoPagePDF(),
	} {
		f.subtest(fileType, func(f *fixture) { f.wantBytes(f.sendFile(fileType, content), content) })
	}
	photo := f.sendFile("image", sidewaysPhoto())
	if f.wantPlayable(photo); photo.File.Width != 120 {
		t.Errorf("got %+v, want an upright photo", photo.File)
	}
	f.wantUnsupported(f.fileRequest("voice", mp3), "ffmpeg")
	f.wantUnsupported(f.fileRequest("video", f.generate("animation.gif", clip)), "ffmpeg")
	f.wantUnsupported(f.fileRequest("sticker", samples.JPEG(160, 120, 200)), "ffmpeg")
	if n := strings.Count(f.runningNode().Log(), "without ffmpeg"); n != 1 {
		t.Errorf("the node logged %d times that it has no ffmpeg, want once", n)
	}
}

func TestRecordingsWithAnID3TagPlay(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 1, cluster.Options{Nodes: 1, Embedded: true}).withOutbox()
	tag := "ID3\x04\x00\x00\x00\x00\x00\x20" + strings.Repeat("\x00", 0x20)
	for name, want := range map[string]string{"a.aac": "audio/aac", "a.flac": "audio/mp4", "a.wav": "audio/mp4", "a.opus": "audio/mp4"} {
		m := f.waitFile(f.postAuto("/send", append([]byte(tag), f.generate(name, tone)...), "audio"))
		f.wantPlayable(m)
		if m.File.Mimetype != want {
			t.Errorf("%s arrived as %s, want %s", name, m.File.Mimetype, want)
		}
	}
}
