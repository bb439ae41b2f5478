package convert

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"session-manager/node/media/confine"
)

// decodeHEIF replaces the job's input with a JPEG or PNG, and returns ffmpeg's input arguments for it.
func (j *job) decodeHEIF(ctx context.Context) (input []string, err error) {
	extension, demuxer := ".jpg", "jpeg_pipe"
	if j.hasAlpha() { // PNG is too slow for photos
		extension, demuxer = ".png", "png_pipe"
	}
	name, err := j.outputLink(extension)
	if err != nil {
		return nil, fmt.Errorf("preparing heif-convert's output: %w", err)
	}
	err = j.inLane(ctx, Quick, func(ctx context.Context) error {
		in, err := j.openInput()
		if err != nil {
			return err
		}
		decoded, err := j.produce(ctx, j.command(Quick, j.Programs.HEIF, in, "-q", "95", confine.InputPath, name))
		if err == nil {
			j.dropInput()
			j.input = decoded
		}
		return err
	})
	// heif-convert rotates the pixels, but some versions also keep the EXIF orientation.
	return inputArgs(demuxer, "-noautorotate"), err
}

// hasAlpha reports whether the header of a HEIC or AVIF file declares an alpha channel.
func (j *job) hasAlpha() bool {
	head := make([]byte, 64<<10)
	n, _ := j.Content.ReadAt(head, 0)
	return bytes.Contains(head[:n], []byte("urn:mpeg:hevc:2015:auxid:1")) || bytes.Contains(head[:n], []byte("auxiliary:alpha"))
}

// outputLink returns a name for a program's output that has an extension, because heif-convert chooses the format by that. The name is a
// symbolic link to confine.OutputPath, which refers to a different file in each process. All conversions therefore share the same
// permanent links, and a crash leaves no file behind.
func (c *Converter) outputLink(extension string) (string, error) {
	dir := filepath.Join(c.Dir, "heif-links")
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return "", err
	}
	for _, name := range []string{"output", "output-1"} { // the second is for the first of several images in a file
		if err := os.Symlink(confine.OutputPath, filepath.Join(dir, name+extension)); err != nil && !errors.Is(err, fs.ErrExist) {
			return "", err
		}
	}
	return filepath.Abs(filepath.Join(dir, "output"+extension))
}
