package convert

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"session-manager/node/media/confine"
	"session-manager/node/media/spool"
)

// decodeHEIF replaces the job's input with a JPEG or PNG, and returns ffmpeg's input arguments for it.
func (j *job) decodeHEIF(ctx context.Context) (input []string, err error) {
	extension, demuxer := ".jpg", "jpeg_pipe"
	if j.headerHas("urn:mpeg:hevc:2015:auxid:1") || j.headerHas("auxiliary:alpha") { // an alpha channel; PNG is too slow for photos
		extension, demuxer = ".png", "png_pipe"
	}

	err = j.inLane(ctx, Quick, func(ctx context.Context) error {
		in, err := j.openInput()
		if err != nil {
			return err
		}

		primary, err := j.primaryImage(ctx, in)
		if err != nil {
			return err
		}
		name, err := j.outputLink(primary, extension)
		if err != nil {
			return fmt.Errorf("preparing heif-convert's output: %w", err)
		}

		decoded, err := j.produce(ctx, j.command(Quick, j.Programs.HEIF, in, "-q", "95", confine.InputPath, name))
		if isUnreadable(err) && j.headerHas("tmap") && j.Programs.hasOldLibheif(ctx) {
			return rejectf("the file is an HDR photo, as iPhones take since iOS 18, and this node needs libheif 1.18 or newer to convert it. " +
				"Export it as a JPEG, or send it as a document")
		} else if err != nil {
			return err
		}

		j.dropInput()
		j.input = decoded
		return nil
	})

	// heif-convert rotates the pixels, but some versions also keep the EXIF orientation.
	return inputArgs(demuxer, "-noautorotate"), err
}

// headerHas reports whether a name occurs in the header of a HEIC or AVIF file.
func (j *job) headerHas(name string) bool {
	head := make([]byte, 64<<10)
	n, _ := j.Content.ReadAt(head, 0)
	return bytes.Contains(head[:n], []byte(name))
}

// maxImages limits the position of the primary image, and with it the number of permanent links.
const maxImages = 100

var imageLine = regexp.MustCompile(`(?m)^image: .*`)

// primaryImage returns the position, from 1, of the image that viewers show. heif-convert writes all images, and doesn't mark that one.
func (j *job) primaryImage(ctx context.Context, in *spool.File) (int, error) {
	if j.Programs.HEIFInfo == "" {
		return 1, nil
	}

	out, err := run(ctx, j.command(Quick, j.Programs.HEIFInfo, in, confine.InputPath))
	if err != nil && !isUnreadable(err) { // heif-convert decides whether the file is readable
		return 0, err
	}

	index := slices.IndexFunc(imageLine.FindAll(out, -1), func(line []byte) bool { return bytes.Contains(line, []byte("primary")) })
	if index >= maxImages {
		return 0, rejectf("the file has more than %d images. Export one as a JPEG, or send the file as a document", maxImages)
	}
	return max(index, 0) + 1, nil
}

// outputLink returns a name for a program's output that has an extension, because heif-convert chooses the format by that. The name is a
// symbolic link to confine.OutputPath, which refers to a different file in each process. All conversions therefore share the same
// permanent links, and a crash leaves no file behind. Of several images in a file, only the one at position is written there.
func (c *Converter) outputLink(position int, extension string) (string, error) {
	dir := filepath.Join(c.Dir, "heif-links")
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return "", err
	}

	stem := fmt.Sprint("image", position)
	for _, name := range []string{stem, fmt.Sprint(stem, "-", position)} { // heif-convert numbers the names if there are several images
		if err := os.Symlink(confine.OutputPath, filepath.Join(dir, name+extension)); err != nil && !errors.Is(err, fs.ErrExist) {
			return "", err
		}
	}
	return filepath.Abs(filepath.Join(dir, stem+extension))
}
