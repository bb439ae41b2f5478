package convert

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"session-manager/node/media/inspect"
)

func TestRecordingsAreConverted(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		input string
		as    inspect.Type
		want  string
	}{
		{tone + "-ac 2 speech.mp3", inspect.Voice, "opus 1ch"},
		{tone + "speech.wav", inspect.Voice, "opus 1ch"},
		{tone + "memo.m4a", inspect.Voice, "opus 1ch"},
		{tone + "-c:a libvorbis vorbis.ogg", inspect.Voice, "opus 1ch"},
		{tone + "-live 1 browser.webm", inspect.Voice, "opus 1ch"},
		{tone + "-ac 2 stereo.opus", inspect.Voice, "opus 1ch"},
		{tone + "-c:a libopus -movflags empty_moov browser.mp4", inspect.Audio, "aac 1ch"},
		{tone + "-c:a alac lossless.m4a", inspect.Audio, "aac 1ch"},
		{tone + "-ar 8000 phone.wav", inspect.Audio, "aac 1ch"},
		{tone + "-ac 6 -ar 96000 surround.flac", inspect.Audio, "aac 2ch"},
	} {
		t.Run(lastWord(c.input), func(t *testing.T) {
			t.Parallel()
			f, out := prepare(t, newConverter(t), request(generate(t, c.input), c.as))
			if got := streamsOf(t, out); got != c.want || f.Info.Type != c.as || f.Info.Duration.Round(time.Second/4) != 2*time.Second {
				t.Errorf("got %s, %+v; want %s of 2 seconds", got, f.Info, c.want)
			}
			if c.as == inspect.Voice && (f.Info.Waveform == nil || bytes.Contains(out, []byte("Lavf"))) {
				t.Error("the voice note has no waveform, or has ffmpeg's tags")
			}
		})
	}
}

func TestJoinedRecordingsHaveTheirWholeLength(t *testing.T) {
	t.Parallel()
	for _, input := range []string{"-write_id3v1 1 -metadata title=a tagged.mp3", "-id3v2_version 0 untagged.mp3", "chained.opus"} {
		t.Run(lastWord(input), func(t *testing.T) {
			t.Parallel()
			joined := append(generate(t, tone+input), generate(t, tone+input)...)

			f, _ := prepare(t, newConverter(t), request(joined, inspect.Audio))
			if f.Info.Mimetype != "audio/mp4" || f.Info.Duration.Round(time.Second) != 4*time.Second {
				t.Errorf("got %s of %v, want audio/mp4 of 4 seconds", f.Info.Mimetype, f.Info.Duration)
			}
		})
	}
}

func lastWord(text string) string { return text[strings.LastIndex(text, " ")+1:] }

func TestJoinedPacketsHaveThreeFramesAndTheSameSound(t *testing.T) {
	t.Parallel()
	for _, args := range []string{voiceArgs, "-c:a libopus -b:a 200k"} { // the second has frames whose size takes two bytes
		original := generate(t, "-f lavfi -i anoisesrc=d=4.03:a=0.3:seed=1 "+args+" noise.ogg")
		var joined bytes.Buffer
		must(t, joinPackets(&joined, bytes.NewReader(original)))
		decode := func(file []byte) []byte {
			return generate(t, "-c:a libopus -i "+save(t, "in.ogg", file)+" -f s16le samples")
		}
		if !bytes.Equal(decode(original), decode(joined.Bytes())) {
			t.Errorf("%s: the samples differ", args)
		}
		durations := tool(t, "ffprobe", "-v", "error", "-of", "csv", "-show_entries", "packet=duration", save(t, "f", joined.Bytes()))
		if full, all := bytes.Count(durations, []byte("packet,2880")), bytes.Count(durations, []byte("packet,")); full < 60 || all > full+4 {
			t.Errorf("%s: %d of %d packets last 60 ms", args, full, all)
		}
	}
}

// ffmpeg skips what it can't decode, and reports success.
func TestRecordingThatLosesMostOfItsLengthIsRejected(t *testing.T) {
	t.Parallel()
	file := generate(t, "-f lavfi -i sine=d=6 whole.flac")
	wantRejection(t, newConverter(t), request(file[:len(file)/2], inspect.Voice), "of its 6.0 seconds")
}
