package convert

import (
	"bytes"
	"context"
	"fmt"
	"image"
	"image/jpeg"
	"io"
	"slices"
	"time"

	"session-manager/node/media/spool"

	"session-manager/node/media/inspect"
)

const (
	thumbnailTimeout = 30 * time.Second
)

var thumbnailArgs = fmt.Sprintf("-map 0:V:0 -vf scale=%d:%[1]d:force_original_aspect_ratio=decrease%s -q:v 6",
	inspect.ThumbnailSide, jpegArgs)

// thumbnail returns a frame of an MP4 as a small JPEG, or nil if there is none. Many videos fade in, so it prefers a frame that isn't
// black.
func (j *job) thumbnail(ctx context.Context, f *File) (best []byte) {
	if isUnreadable(f.Skipped) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, thumbnailTimeout)
	defer cancel()
	duration := f.Info.Duration
	_ = j.inLane(ctx, Quick, func(ctx context.Context) (err error) { // a video can be sent without a thumbnail
		in := f.output
		if in == nil {
			if in, err = j.openInput(); err != nil {
				return err
			}
		}
		for _, at := range slices.Compact([]time.Duration{min(time.Second, duration/2), duration / 2, 0}) {
			frame, err := j.frameAt(ctx, in, at)
			if err != nil {
				return err
			}
			if level, ok := brightness(frame); ok {
				if best = frame; level > 16 {
					break
				}
			}
		}
		return nil
	})
	return best
}

// frameAt returns the frame at a time. It is empty if the video stream has ended by then.
func (j *job) frameAt(ctx context.Context, in *spool.File, at time.Duration) ([]byte, error) {
	out, err := j.produce(ctx, j.ffmpeg(Quick, in, inputArgs("mov", "-ss", fmt.Sprintf("%.3f", at.Seconds())), thumbnailArgs))
	if isUnreadable(err) { // newer versions of ffmpeg fail if they have no frame to write
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	defer out.Close()
	return io.ReadAll(io.NewSectionReader(out, 0, inspect.MaxThumbnailBytes)) // a larger one is cut off, and fails to decode
}

// brightness returns the mean brightness of a thumbnail, from 0 to 255. ok is false if it isn't a valid one.
func brightness(thumbnail []byte) (level int, ok bool) {
	if c, err := jpeg.DecodeConfig(bytes.NewReader(thumbnail)); err != nil || max(c.Width, c.Height) > inspect.ThumbnailSide {
		return 0, false
	}
	decoded, _ := jpeg.Decode(bytes.NewReader(thumbnail))
	picture, ok := decoded.(*image.YCbCr)
	if !ok || picture.Rect.Empty() {
		return 0, false
	}
	for y := range picture.Rect.Dy() {
		for x := range picture.Rect.Dx() {
			level += int(picture.YCbCrAt(x, y).Y)
		}
	}
	return level / (picture.Rect.Dx() * picture.Rect.Dy()), true
}
