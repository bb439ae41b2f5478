package convert

import (
	"context"
	"fmt"
	"log/slog"
	"os/exec"
	"path/filepath"

	"session-manager/node/media/confine"
)

// Programs holds the absolute paths of the converters. The zero value converts nothing.
type Programs struct {
	FFmpeg, FFprobe string // both are set, or neither
	HEIF            string // heif-convert; optional
	HEIFInfo        string // heif-info, which comes with heif-convert; optional
}

// Find locates ffmpeg, given its path or its name on PATH. It looks for the other programs next to ffmpeg, and then on PATH.
func Find(ffmpeg string) (Programs, error) {
	path, err := exec.LookPath(ffmpeg)
	if err != nil {
		return Programs{}, err
	}
	if path, err = filepath.Abs(path); err != nil {
		return Programs{}, err
	}
	p := Programs{FFmpeg: path, FFprobe: findNear(path, "ffprobe"), HEIF: findNear(path, "heif-convert")}
	if p.FFprobe == "" {
		return Programs{}, fmt.Errorf("ffprobe is neither next to %s nor on PATH", path)
	}
	if p.HEIF != "" {
		p.HEIFInfo = findNear(p.HEIF, "heif-info")
	}
	return p, nil
}

func findNear(neighbor, name string) string {
	for _, candidate := range []string{filepath.Join(filepath.Dir(neighbor), name), name} {
		if path, err := exec.LookPath(candidate); err == nil {
			return path
		}
	}
	return ""
}

// Check logs what can't be converted or confined on this machine, and returns the programs that can be used.
func (p Programs) Check(ctx context.Context, log *slog.Logger) Programs {
	if p.FFmpeg == "" {
		log.Info("without ffmpeg and ffprobe, files are not converted and videos get blank thumbnails; " +
			"voice notes must be Ogg Opus, videos MP4, images JPEG or PNG, and stickers WebP")
		return Programs{}
	}
	switch hasLandlock, err := confine.Check(ctx); {
	case err != nil:
		log.Error("ffmpeg can't be confined, so files are not converted", "error", err)
		return Programs{}
	case !hasLandlock:
		log.Warn("Landlock is unavailable, so ffmpeg runs with access to the node's files; " +
			"enable Landlock (Linux 5.13 or newer), or set --ffmpeg=off if callers are untrusted")
	}
	if p.HEIF == "" {
		log.Info("without heif-convert, HEIC pictures are not converted")
	}
	return p
}
