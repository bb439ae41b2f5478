package session

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"

	"session-manager/bench/testkit/ffmpeg"
	"session-manager/bench/testkit/samples"
	"session-manager/node/account"
	"session-manager/node/cloudapi"
	"session-manager/node/media/convert"
	"session-manager/node/session/internal/media"
)

// Inputs for generateFile.
const (
	testVideo = "-f lavfi -i testsrc=64x48:r=5:d=1 "
	testTone  = "-f lavfi -i sine=d=1 "
)

// generateFile runs ffmpeg. The name selects the format.
func generateFile(t *testing.T, args, name string) []byte {
	t.Helper()
	ffmpeg.Require(t)
	content, err := ffmpeg.Generate(t.Context(), name, args)
	if err != nil {
		t.Fatal(err)
	}
	return content
}

// useFFmpeg gives the engine converters. It must be called before any session starts. If script isn't empty, it runs before each
// invocation of ffmpeg.
func (fx *fixture) useFFmpeg(script string) {
	fx.t.Helper()
	programs, err := convert.Find(ffmpeg.Require(fx.t))
	fx.must(err)
	if script != "" {
		wrapper := filepath.Join(fx.t.TempDir(), "ffmpeg")
		syscall.ForkLock.RLock() // a child that inherited the open file would keep it from being executed
		err := os.WriteFile(wrapper, []byte("#!/bin/sh\n"+script+"\nexec "+programs.FFmpeg+` "$@"`), 0o700)
		syscall.ForkLock.RUnlock()
		fx.must(err)
		programs.FFmpeg = wrapper
	}
	fx.engine.media.Close()
	fx.engine.media, err = media.NewShared(fx.engine.node, media.Config{Dir: fx.t.TempDir(), Converters: programs})
	fx.must(err)
}

// conversions returns how many files were given to ffmpeg, and how many are waiting.
func (fx *fixture) conversions() (total, waiting float64) {
	families, err := fx.registry.Gather()
	fx.must(err)
	for _, f := range families {
		for _, m := range f.GetMetric() {
			if strings.HasPrefix(f.GetName(), "session_manager_conversions_") {
				total, waiting = total+m.GetCounter().GetValue(), waiting+m.GetGauge().GetValue()
			}
		}
	}
	return total, waiting
}

func TestFileForManyPeopleIsConvertedOnce(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	fx.useFFmpeg("")
	s, speech := fx.pair(newFakeAccount(t)), generateFile(t, testTone, "speech.mp3")
	var sends sync.WaitGroup
	for i := range 2 * media.MaxUploadsPerAccount {
		sends.Go(func() {
			if _, err := s.Send(t.Context(), account.Message{To: friend, Key: fmt.Sprint(i), File: fileOf("voice", speech)}); err != nil {
				t.Error(err)
			}
		})
	}
	sends.Wait()
	if n, _ := fx.conversions(); n != 1 {
		t.Errorf("%v conversions, want 1", n)
	}
	unchanged := fileOf("voice", speech)
	unchanged.Convert = new(false)
	if _, err := s.Send(t.Context(), account.Message{To: friend, Key: "a", File: unchanged}); !errors.Is(err, account.ErrFileUnsupported) {
		t.Errorf("without conversion: got %v, want ErrFileUnsupported", err)
	}
}

func TestQueuedEncodingsDoNotBlockOtherFiles(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	fx.useFFmpeg(`case "$*" in *libx264*) exec tail -f -s 0.1 - <&3;; esac`) // never ends, but isn't idle
	s, animation := fx.pair(newFakeAccount(t)), generateFile(t, testVideo, "a.gif")
	ctx, cancel := context.WithCancel(t.Context())
	var videos sync.WaitGroup
	const distinct = media.MaxUploadsPerAccount + 1
	for i := range 2 * distinct { // half of them wait for another request's conversion
		videos.Go(func() {
			file := fileOf("video", animation)
			file.SHA256[0] = byte(i % distinct)
			if _, err := s.Send(ctx, account.Message{To: friend, Key: fmt.Sprint(i), File: file}); !errors.Is(err, account.ErrMediaBusy) {
				t.Errorf("got %v, want ErrMediaBusy", err)
			}
		})
	}
	fx.eventually("queued videos that hold no upload slot", func() bool {
		_, waiting := fx.conversions()
		return waiting > 0 && fx.engine.media.Uploading() == 0
	})
	fx.mustSend(s, "voice", account.Message{To: friend, File: fileOf("voice", generateFile(t, testTone, "speech.wav"))})
	fx.mustSend(s, "ready", account.Message{To: friend, File: fileOf("video", generateFile(t, testVideo+"-pix_fmt yuv420p", "ready.mp4"))})
	cancel()
	videos.Wait()
	if reserved := fx.engine.media.Config.Spool.Reserved(); reserved > 0 {
		t.Errorf("%d bytes of the spool are still reserved", reserved)
	}
}

func TestUploadIsConvertedOnlyWhenItIsSentAsAVideo(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	fx.useFFmpeg("")
	s := fx.pair(newFakeAccount(t))
	up := account.Upload{ID: cloudapi.NewUpload(51).String(), File: *fileOf("", generateFile(t, testVideo+"-pix_fmt yuv444p", "a.mp4"))}
	fx.must(s.media.Upload(t.Context(), &up))
	for want, kind := range []string{"document", "video"} {
		fx.mustSend(s, kind, account.Message{To: friend, File: &account.File{Type: kind, MediaID: up.ID}})
		if got, _ := fx.conversions(); got != float64(want) {
			t.Errorf("%s: %v conversions, want %d", kind, got, want)
		}
	}
}

func TestGIFsAndVideoNotesCanBeSentAgainAsVideos(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	build := func(f *account.File) string {
		m, err := s.media.BuildMessage(t.Context(), s.conn.Current().Client, f, "", nil)
		fx.must(err)
		return fmt.Sprintf("note %v, gif %v", m.PtvMessage != nil, m.VideoMessage.GetGifPlayback())
	}
	for kind, want := range map[string][2]string{
		"gif": {"note false, gif true", "note false, gif true"}, "video_note": {"note true, gif false", "note false, gif false"},
	} {
		of := &account.Reference{ID: fx.mustSend(s, kind, account.Message{To: friend, File: fileOf(kind, samples.MP4(360, 360, 3000))})}
		if got := [2]string{build(&account.File{Type: kind, Of: of}), build(&account.File{Type: "video", Of: of})}; got != want {
			t.Errorf("%s: got %q, want %q", kind, got, want)
		}
	}
}

func TestGroupPictureIsConverted(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	fx.useFFmpeg("")
	_, err := fx.pair(newFakeAccount(t)).media.GroupPicture(t.Context(), fileOf("image", generateFile(t, testVideo+"-frames:v 1", "a.webp")))
	fx.must(err)
}
