package convert

import (
	"context"
	"errors"
	"log/slog"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"

	"session-manager/node/media/confine"
)

// encoders maps the encoders that conversions use to what they produce.
var encoders = map[string]string{
	"libopus": "voice notes", "aac": "audio", "libx264": "videos", "mjpeg": "images",
	"libwebp": "stickers", "libwebp_anim": "animated stickers",
}

// Try runs the programs from Check under confinement, logs what they lack, and returns those that can start. If ctx ends first, the
// remaining programs are assumed to work.
func (p Programs) Try(ctx context.Context, log *slog.Logger) Programs {
	if p.FFmpeg == "" {
		return p
	}

	list, err := query(ctx, p.FFmpeg, "-hide_banner", "-encoders")
	if ctx.Err() != nil { // a slow disk must not turn conversion off
		log.Warn("ffmpeg didn't list its encoders in time")
		return p
	} else if err != nil {
		log.Error("ffmpeg fails when it is confined, so files are not converted", "error", err)
		return Programs{}
	}

	for _, name := range slices.Sorted(maps.Keys(encoders)) {
		if !strings.Contains(list, " "+name+" ") {
			log.Warn("ffmpeg lacks an encoder, so some files are not converted", "encoder", name, "needed_for", encoders[name])
		}
	}

	if p.HEIF != "" && !p.tryHEIF(ctx, log) {
		p.HEIF = ""
	}
	return p
}

// tryHEIF logs what heif-convert lacks, and reports whether it can be used.
func (p Programs) tryHEIF(ctx context.Context, log *slog.Logger) bool {
	list, err := query(ctx, p.HEIF, "--list-decoders")
	switch _, hasStarted := errors.AsType[*confine.ExitError](err); {
	case hasStarted || ctx.Err() != nil: // old versions lack the option
	case err != nil:
		log.Error("heif-convert fails when it is confined, so HEIC pictures are not converted", "error", err)
		return false
	case !strings.Contains(list, "HEIC decoders:\n-"):
		log.Warn("libheif has no HEVC decoder, so HEIC pictures are not converted; install its libde265 plugin")
	}

	if p.hasOldLibheif(ctx) {
		log.Warn("libheif is older than 1.18, so HDR photos from iOS 18 or later are not converted")
	}
	return true
}

var oldLibheif = regexp.MustCompile(`libheif version: 1\.(\d|1[0-7])\.|USAGE: `) // the oldest versions print only their usage

// hasOldLibheif reports whether heif-convert is older than 1.18.
func (p Programs) hasOldLibheif(ctx context.Context) bool {
	_, err := query(ctx, p.HEIF) // old versions lack --version, but print their number with the usage
	return err != nil && oldLibheif.MatchString(err.Error())
}

// query runs a program without a file, and returns its standard output.
func query(ctx context.Context, path string, args ...string) (string, error) {
	empty, err := os.Open(os.DevNull)
	if err != nil {
		return "", err
	}
	defer empty.Close()

	limits := confine.Limits{Memory: maxMemory, CPU: quickCPU, Idle: maxIdle}
	out, err := confine.Run(ctx, confine.Command{Path: path, Args: args, Input: empty, Limits: limits})
	return string(out), err
}
