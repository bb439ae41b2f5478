package inspect

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"image"
	"image/color"
	"image/jpeg"
	"io"
	"slices"
	"time"

	"github.com/gabriel-vasile/mimetype"
	"golang.org/x/image/draw"

	"session-manager/node/lib/fair"
)

// decodeTimeout stops decoding that is slow although the picture is within all other limits.
const decodeTimeout = 20 * time.Second

var decodeMemory = fair.NewPool(maxMemory)

// A layout selects a part of a stored image, and the size in pixels to which that part is scaled.
type layout func(whole image.Rectangle) (part image.Rectangle, width, height int)

// fitWithin returns the layout that scales a whole image down until no side is longer than side. It doesn't enlarge small images.
func fitWithin(side int) layout {
	return func(whole image.Rectangle) (image.Rectangle, int, int) {
		longer := max(whole.Dx(), whole.Dy(), side)
		return whole, max(1, whole.Dx()*side/longer), max(1, whole.Dy()*side/longer)
	}
}

// pictureFormats lists the mimetypes that a function accepts, and names them for error messages.
type pictureFormats struct {
	mimetypes []string
	names     string
}

// renderFile renders a picture of size bytes. The error is a RejectedError, the context's error, or a read error of f.
func renderFile(ctx context.Context, f io.ReaderAt, size int64, accepted pictureFormats, choose layout) (*image.RGBA, error) {
	in := io.NewSectionReader(contextReaderAt{ctx, f}, 0, size)
	head := make([]byte, min(size, 3072))
	if _, err := in.ReadAt(head, 0); err != nil && !errors.Is(err, io.EOF) {
		return nil, fmt.Errorf("reading the picture: %w", err)
	}
	kind := mimetype.Detect(head).String()
	kind = cmp.Or(mimetypeAliases[kind], kind)
	if !slices.Contains(accepted.mimetypes, kind) {
		return nil, RejectedError(fmt.Sprintf("the picture must be a %s, and this file is %s", accepted.names, kind))
	}
	p, err := readPicture(in, kind)
	if err == nil && p.tooLarge() {
		return nil, RejectedError(fmt.Sprintf("the picture is too large at %d x %d pixels; scale it down", p.width, p.height))
	}
	var rendered *image.RGBA
	if err == nil {
		rendered, err = p.render(ctx, in, choose)
	}
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	if err != nil {
		return nil, RejectedError("the picture can't be decoded: " + err.Error())
	}
	return rendered, nil
}

// render decodes an image that isn't too large, and returns the part that choose selects: scaled, upright and on a white background.
func (p picture) render(ctx context.Context, in *io.SectionReader, choose layout) (to *image.RGBA, err error) {
	holder := fair.HolderOf(ctx)
	if err := decodeMemory.Acquire(ctx, holder, p.cost); err != nil {
		return nil, err
	}
	defer decodeMemory.Release(holder, p.cost)
	ctx, cancel := context.WithTimeout(ctx, decodeTimeout)
	defer cancel()
	defer recoverDecoder(&err)
	whole, err := p.decode(contextReader{ctx, bufio.NewReaderSize(io.NewSectionReader(in, 0, in.Size()), 64<<10)})
	if err != nil {
		return nil, err
	}
	if whole.Bounds().Empty() {
		return nil, errors.New("the picture is empty")
	}
	part, width, height := choose(whole.Bounds())
	whole, part = shrink(whole, part, width, height)
	to = image.NewRGBA(image.Rect(0, 0, width, height))
	draw.Draw(to, to.Bounds(), image.NewUniform(color.White), image.Point{}, draw.Src)
	draw.BiLinear.Scale(to, to.Bounds(), whole, part, draw.Over, nil)
	return p.orientation.apply(to), nil
}

func encodeJPEG(m image.Image, quality int) ([]byte, error) {
	var b bytes.Buffer
	err := jpeg.Encode(&b, m, &jpeg.Options{Quality: quality})
	return b.Bytes(), err
}

// contextReader fails once its context ends, even if the underlying reader has buffered data.
type contextReader struct {
	ctx context.Context
	io.Reader
}

func (r contextReader) Read(b []byte) (int, error) {
	if err := r.ctx.Err(); err != nil {
		return 0, err
	}
	return r.Reader.Read(b)
}

// recoverDecoder converts a decoder's panic to an error. An untrusted file must not end the process, and with it all
// its accounts.
func recoverDecoder(err *error) {
	if r := recover(); r != nil {
		*err = fmt.Errorf("the decoder failed: %v", r)
	}
}
