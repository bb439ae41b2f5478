package inspect

import (
	"image"
	"image/draw"
)

// oversampling is how many averaged blocks shrink leaves for each pixel of the result, in each direction. The scaler then smooths out the
// moiré that averaging alone makes of fine patterns.
const oversampling = 3

// shrink prepares part of an image for scaling to width by height pixels. It averages blocks of pixels, which is many times faster than the
// scaler. It returns the image to scale and the part of it to use, which are its arguments if the reduction is small.
func shrink(m image.Image, part image.Rectangle, width, height int) (image.Image, image.Rectangle) {
	small := image.Rect(0, 0, min(part.Dx(), oversampling*width), min(part.Dy(), oversampling*height))
	if part.Dx() < 2*small.Dx() && part.Dy() < 2*small.Dy() {
		return m, part
	}
	if m, ok := m.(*image.YCbCr); ok {
		return shrinkYCbCr(m, part, small), small
	}
	// Premultiplied colors keep transparent pixels from tinting their neighbors.
	to, row := image.NewRGBA(small), image.NewRGBA(image.Rect(0, 0, part.Dx(), 1))
	average(to.Pix, small.Size(), part.Size(), 4, func(y int) []byte {
		draw.Draw(row, row.Rect, m, part.Min.Add(image.Pt(0, y)), draw.Src)
		return row.Pix
	})
	return to, small
}

// shrinkYCbCr averages each plane separately, so that only the small image needs a color conversion.
func shrinkYCbCr(m *image.YCbCr, part, small image.Rectangle) *image.YCbCr {
	to := image.NewYCbCr(small, image.YCbCrSubsampleRatio444)
	averagePlane := func(to, from []byte, stride int, offset func(x, y int) int) {
		first, last := offset(part.Min.X, part.Min.Y), offset(part.Max.X-1, part.Max.Y-1)
		size := image.Pt((last-first)%stride+1, (last-first)/stride+1)
		average(to, small.Size(), size, 1, func(y int) []byte { return from[first+y*stride:] })
	}
	averagePlane(to.Y, m.Y, m.YStride, m.YOffset)
	averagePlane(to.Cb, m.Cb, m.CStride, m.COffset)
	averagePlane(to.Cr, m.Cr, m.CStride, m.COffset)
	return to
}

// average fills the pixels in to with the means of blocks of a source image, whose rows come from row. A pixel has one byte per channel.
func average(to []byte, toSize, fromSize image.Point, channels int, row func(y int) []byte) {
	columns := make([]uint32, fromSize.X*channels) // sums over the rows of a block
	for y := range toSize.Y {
		clear(columns)
		top, bottom := blockBounds(y, toSize.Y, fromSize.Y)
		for y := top; y < bottom; y++ {
			for i, value := range row(y)[:len(columns)] {
				columns[i] += uint32(value)
			}
		}
		for x := range toSize.X {
			left, right := blockBounds(x, toSize.X, fromSize.X)
			count := (right - left) * (bottom - top)
			for c := range channels {
				sum := count / 2
				for x := left; x < right; x++ {
					sum += int(columns[x*channels+c])
				}
				to[(y*toSize.X+x)*channels+c] = byte(sum / count)
			}
		}
	}
}

// blockBounds divides length pixels into n blocks, and returns the bounds of block i. No block is empty.
func blockBounds(i, n, length int) (start, end int) {
	start = i * length / n
	return start, max(start+1, (i+1)*length/n)
}
