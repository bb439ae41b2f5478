package convert

import (
	"cmp"
	"context"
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

// planAudio returns the plan for a voice note or an audio file.
func (j *job) planAudio(ctx context.Context, t inspect.Type, from source) (*plan, error) {
	c, err := j.probe(ctx, from.demuxer)
	if err != nil {
		return nil, err
	}
	audio := c.first("audio")
	if audio == nil {
		return nil, rejectf("the file has no sound")
	}
	p := &plan{target: t, input: inputArgs(from.demuxer), duration: c.durationOf(audio)}
	switch from.demuxer {
	case "mp3", "aac", "amr": // ffprobe estimates their duration from the first frames, whereas package inspect counts all
		p.duration = from.Duration
	}
	p.lane = j.audioLane(cmp.Or(p.duration, c.duration()))
	if t == inspect.Voice {
		p.attempts = []string{audio.selector() + voiceArgs}
	} else {
		p.attempts = []string{audio.selector() + aacArgs + mp4Args}
	}
	return p, nil
}
