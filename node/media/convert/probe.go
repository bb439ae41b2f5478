package convert

import (
	"context"
	"encoding/json"
	"strconv"
	"time"
)

// contents is ffprobe's description of a file. The names are ffprobe's.
type contents struct {
	Streams []stream `json:"streams"`
	Format  struct {
		Duration string `json:"duration"` // seconds
	} `json:"format"`
}

type stream struct {
	Index       int    `json:"index"`
	Type        string `json:"codec_type"`
	Codec       string `json:"codec_name"`
	Width       int    `json:"width"`
	Height      int    `json:"height"`
	PixelFormat string `json:"pix_fmt"`
	Transfer    string `json:"color_transfer"`
	Frames      string `json:"nb_frames"`
	Channels    int    `json:"channels"`
	Duration    string `json:"duration"` // seconds
	Disposition struct {
		IsCover int `json:"attached_pic"`
	} `json:"disposition"`
}

const probeEntries = "format=duration:stream_disposition=attached_pic:" +
	"stream=index,codec_type,codec_name,width,height,pix_fmt,color_transfer,nb_frames,channels,duration"

// probe lists the streams of the request's file.
func (j *job) probe(ctx context.Context, demuxer string) (c contents, err error) {
	err = j.inLane(ctx, Quick, func(ctx context.Context) error {
		in, err := j.openInput()
		if err != nil {
			return err
		}
		out, err := run(ctx, j.command(Quick, j.Programs.FFprobe, in, inputArgs(demuxer, "-of", "json", "-show_entries", probeEntries)...))
		if err == nil && json.Unmarshal(out, &c) != nil {
			return rejectf("ffprobe can't describe the file, which may be damaged")
		}
		return err
	})
	return c, err
}

// first returns the first "video", "audio" or "data" stream, or nil. Cover art doesn't count as video.
func (c contents) first(streamType string) *stream {
	for i, s := range c.Streams {
		if s.Type == streamType && s.Disposition.IsCover == 0 {
			return &c.Streams[i]
		}
	}
	return nil
}

// duration returns how long the whole file lasts, or 0 if that is unknown.
func (c contents) duration() time.Duration { return parseSeconds(c.Format.Duration) }

// durationOf returns how long some streams last together, or 0 if that is unknown. Matroska has only the duration of the whole file.
func (c contents) durationOf(streams ...*stream) (longest time.Duration) {
	for _, s := range streams {
		longest = max(longest, parseSeconds(s.Duration))
	}
	if longest == 0 && len(streams) == len(c.Streams) {
		return c.duration()
	}
	return longest
}

func parseSeconds(text string) time.Duration {
	seconds, err := strconv.ParseFloat(text, 64)
	if err != nil || !(seconds > 0 && seconds < 1e7) { // files store an unknown duration as a huge number
		return 0
	}
	return time.Duration(seconds * float64(time.Second))
}

// isPlainAAC reports whether all phones play an audio stream in an MP4.
func (s *stream) isPlainAAC() bool { return s.Codec == "aac" && s.Channels <= 2 }

// selector returns the arguments that put a stream into the output.
func (s *stream) selector() string { return " -map 0:" + strconv.Itoa(s.Index) + " " }
