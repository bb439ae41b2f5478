package convert

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"session-manager/node/media/inspect"
)

const (
	// onWhite puts a picture on a white background. Its transparent parts would otherwise turn black.
	onWhite = "format=rgba,split[back][front];[back]lutrgb=r=255:g=255:b=255:a=255[white];[white][front]overlay=format=rgb"
	// jpegArgs continues a filter chain.
	jpegArgs = ",format=yuvj420p -frames:v 1 -c:v mjpeg -flags +bitexact -f image2pipe"
	// imageArgs limits the longer side to 2560 pixels, like WhatsApp's HD quality.
	imageArgs = "-vf scale='min(2560,iw)':'min(2560,ih)':force_original_aspect_ratio=decrease," + onWhite + jpegArgs + " -q:v 3"
	// fitSticker centers a picture on a transparent square.
	fitSticker = "scale=512:512:force_original_aspect_ratio=decrease,format=bgra,pad=512:512:-1:-1:color=black@0"
)

// Stickers have size limits, so their quality is lowered until they fit.
var (
	stillSticker    = []string{stillStickerArgs(75), stillStickerArgs(40), stillStickerArgs(5)}
	animatedSticker = []string{animatedStickerArgs(10, 40), animatedStickerArgs(6, 15), animatedStickerArgs(3, 0)}
)

func stillStickerArgs(quality int) string {
	return fmt.Sprintf("-map 0:V:0 -vf %s -frames:v 1 -c:v libwebp -quality %d -f webp", fitSticker, quality)
}

// animatedStickerArgs keeps the first 10 seconds, which is WhatsApp's limit.
func animatedStickerArgs(fps, quality int) string {
	const format = "-map 0:V:0 -t 10 -vf fps=%d:eof_action=pass,%s -c:v libwebp_anim -quality %d -loop 0 -f webp"
	return fmt.Sprintf(format, fps, fitSticker, quality)
}

// uprightFilters holds the start of a filter chain for each EXIF orientation that needs one.
var uprightFilters = map[int]string{
	2: "hflip,", 3: "hflip,vflip,", 4: "vflip,",
	5: "transpose=cclock_flip,", 6: "transpose=clock,", 7: "transpose=clock_flip,", 8: "transpose=cclock,",
}

// planPicture returns the plan for an image or a sticker.
func (j *job) planPicture(ctx context.Context, t inspect.Type, from source) (_ *plan, err error) {
	p := &plan{target: t, input: inputArgs(from.demuxer), attempts: []string{imageArgs}}
	if from.demuxer == heif {
		if p.input, err = j.decodeHEIF(ctx); err != nil {
			return nil, err
		}
	}
	if t == inspect.Sticker {
		p.attempts = slices.Clone(stillSticker)
	}

	if filter := uprightFilters[from.Orientation]; filter != "" { // only newer versions of ffmpeg would turn these formats
		p.input = inputArgs(from.demuxer, "-noautorotate")
		for i, args := range p.attempts {
			p.attempts[i] = strings.Replace(args, "-vf ", "-vf "+filter, 1)
		}
	}
	if t == inspect.Image || from.kind == still {
		return p, nil
	}

	c, err := j.probe(ctx, from.demuxer)
	if err != nil {
		return nil, err
	}
	if video := c.first("video"); video == nil {
		return nil, rejectf("the file has no video")
	} else if video.Frames != "1" {
		p.attempts = animatedSticker
	}
	return p, nil
}
