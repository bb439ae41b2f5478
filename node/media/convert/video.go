package convert

import (
	"context"
	"slices"

	"session-manager/node/media/inspect"
)

// Filters and arguments for H.264.
const (
	// fitVideo limits the longer side to 1280 pixels. H.264 needs even sides.
	fitVideo = "scale='min(1280,iw)':'min(1280,ih)':force_original_aspect_ratio=decrease:force_divisible_by=2"
	// fitVideoNote crops to the central square, and limits that to 640 pixels.
	fitVideoNote = "crop='min(iw,ih/sar)':'min(ih,iw*sar)',scale='min(640,trunc(ih/2)*2)':ow,setsar=1"
	// toneMap converts HDR, which recent phones record by default, to standard colors. Without it, the video looks washed out.
	toneMap = ",zscale=t=linear:npl=203,format=gbrpf32le,zscale=p=bt709,tonemap=mobius:desat=0,zscale=t=bt709:m=bt709:r=tv"
	// keepPauses repeats each frame of a GIF for as long as it is shown. ffmpeg 5 would otherwise drop the last frame's delay.
	keepPauses = ",fps=30:eof_action=pass"
	// h264Args continues a filter chain.
	h264Args = ",scale=out_range=tv,format=yuv420p -fpsmax 30 -c:v libx264 -preset veryfast -crf 26"
)

// planVideo returns the plan for a video, a GIF or a video note. It copies each stream that is already right.
func (j *job) planVideo(ctx context.Context, t inspect.Type, from source) (*plan, error) {
	c, err := j.probe(ctx, from.demuxer)
	if err != nil {
		return nil, err
	}
	video, audio := c.first("video"), c.first("audio")
	if video == nil {
		return nil, unreadableError{rejectf("the file has no video")}
	}
	p := &plan{target: t, input: inputArgs(from.demuxer), duration: c.durationOf(video), isRedundant: from.Streamable}
	if c.first("data") != nil { // action cameras and drones record their route in such a stream
		p.isRedundant = false
	}
	rest := mp4Args
	switch {
	case audio == nil:
	case t == inspect.GIF:
		p.isRedundant = false
	case audio.isPlainAAC():
		p.duration, rest = c.durationOf(video, audio), audio.selector()+"-c:a copy"+rest
	default:
		p.duration, rest = c.durationOf(video, audio), audio.selector()+aacArgs+rest
		p.lane, p.isRedundant = j.audioLane(c.duration()), false
	}
	if t == inspect.VideoNote {
		if err := inspect.CheckVideoNote(p.duration); err != nil {
			return nil, err
		}
		rest = " -t 61" + rest // if the duration is unknown, this is enough for the result to be rejected
	}
	isSquare := video.Width == video.Height && from.Width == from.Height
	if copying := j.copyArgs(video, from); copying != "" && (t != inspect.VideoNote || isSquare) {
		p.attempts = []string{video.selector() + copying + rest}
		return p, nil
	}

	filter := fitVideo
	if t == inspect.VideoNote {
		filter = fitVideoNote
	}
	if from.kind == animation {
		filter += keepPauses + "," + onWhite
	}
	p.lane, p.isRedundant, p.attempts = Video, false, []string{video.selector() + "-vf " + filter + h264Args + rest}
	if video.Transfer == "arib-std-b67" || video.Transfer == "smpte2084" { // some builds of ffmpeg lack zscale, hence two attempts
		p.attempts = slices.Insert(p.attempts, 0, video.selector()+"-vf "+filter+toneMap+h264Args+rest)
	}
	return p, nil
}

// copyArgs returns the arguments that copy a video stream with its rotation, or "" if the stream must be encoded.
func (j *job) copyArgs(s *stream, from source) string {
	isPlain := s.PixelFormat == "yuv420p" || s.PixelFormat == "yuvj420p"
	switch {
	case from.demuxer == "avi": // it lacks the timestamps that MP4 needs
	case s.Codec == "h264" && isPlain:
		return "-c:v copy"
	// Most phones play HEVC, and encoding takes about as long as the video lasts.
	case s.Codec == "hevc" && (isPlain || s.PixelFormat == "yuv420p10le") && from.Mimetype == "video/mp4" && j.Mode != Strict:
		return "-c:v copy -tag:v hvc1" // the only tag that iPhones play
	}
	return ""
}
