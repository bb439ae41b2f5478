package convert

import (
	"cmp"
	"context"
	"strings"
	"time"

	"session-manager/node/media/inspect"
)

const (
	// fillGaps inserts silence where a recording's clock jumps, as it does in browsers' recordings.
	fillGaps = "aresample=async=1"

	// voiceArgs produces what phones record: 16 kHz mono in frames of 20 ms. repack does the rest.
	voiceArgs = "-af " + fillGaps + " -ac 1 -ar 16000 -c:a libopus -b:a 24k -application voip -frame_duration 20 -f ogg"
	aacArgs   = "-af " + fillGaps + ",aformat=channel_layouts=mono|stereo:sample_rates=44100|48000 -c:a aac -b:a 128k"
	mp4Args   = " -movflags +faststart -f mp4"
)

// maxQuickAudio is the longest recording that is encoded in the quick lane. It takes about 3 seconds.
const maxQuickAudio = 2 * time.Minute

// audioLane returns the lane for encoding a recording. If its duration is unknown, its size has to do.
func (j *job) audioLane(duration time.Duration) Lane {
	if duration > maxQuickAudio || duration == 0 && j.Content.Size() > 2<<20 {
		return LongAudio
	}
	return Quick
}

// isDoubtfulAudio reports whether phones may fail to play a recording that package inspect accepts as a t, or show a wrong length. An MP4
// can hold any codec.
func (s source) isDoubtfulAudio(t inspect.Type) bool {
	return s.demuxer == "mov" || s.Joined || s.Duration == 0 || s.Channels > 2 || t == inspect.Voice && s.Channels > 1
}

// planAudio returns the plan for a voice note or an audio file.
func (j *job) planAudio(ctx context.Context, t inspect.Type, from source) (*plan, error) {
	c, err := j.probe(ctx, from.demuxer)
	if err != nil {
		return nil, err
	}
	audio := c.first("audio")
	if audio == nil {
		return nil, unreadableError{rejectf("the file has no sound")}
	}
	p := &plan{target: t, input: inputArgs(from.demuxer), duration: c.durationOf(audio)}
	switch from.demuxer {
	case "mp3", "aac", "amr": // ffprobe estimates their duration from the first frames, whereas package inspect counts all
		p.duration = from.Duration
	case "mov":
		p.isRedundant = t == inspect.Audio && from.Mimetype == "audio/mp4" && audio.isPlainAAC()
	}

	p.lane = j.audioLane(cmp.Or(p.duration, c.duration()))

	args := aacArgs + mp4Args
	if t == inspect.Voice {
		args = voiceArgs
	}
	if from.Joined && from.demuxer == "ogg" { // ffmpeg's clock jumps between the parts, although no sound is missing
		args = strings.Replace(args, fillGaps, "asetpts=N/SR/TB", 1)
	}
	p.attempts = []string{audio.selector() + args}
	return p, nil
}
