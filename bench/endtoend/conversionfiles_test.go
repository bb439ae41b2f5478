package endtoend_test

import (
	"bytes"
	"compress/zlib"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"session-manager/bench/testkit/ffmpeg"
	"session-manager/bench/testkit/samples"
	"session-manager/bench/testkit/testbin"
)

// Inputs and options for fixture.generate. Pictures have 160x120 pixels. Recordings last 1.6 seconds, which a message declares as 2.
const (
	tone      = "-f lavfi -i sine=duration=1.6 "
	clip      = "-f lavfi -i testsrc2=size=160x120:rate=5:duration=1.6 "
	still     = clip + "-frames:v 1 "
	h264      = "-c:v libx264 -preset ultrafast "
	hevc      = "-c:v libx265 -preset ultrafast -tag:v hvc1 "
	vp9       = "-c:v libvpx-vp9 -deadline realtime "
	faststart = "-movflags +faststart "
	bitexact  = "-fflags +bitexact " // omits the encoder's name, which counts as metadata
	position  = "-metadata location=-34.6037-058.3816/ "
)

// generate returns a file that ffmpeg has made. The extension of name selects the format.
func (f *fixture) generate(name, args string) []byte {
	f.t.Helper()
	ffmpeg.Require(f.t)
	file, err := ffmpeg.Generate(waitCtx(f.t), name, args)
	f.must(err)
	return file
}

// writeFile writes a temporary file and returns its path.
func (f *fixture) writeFile(name string, content []byte) string {
	f.t.Helper()
	path := filepath.Join(f.t.TempDir(), name)
	f.must(os.WriteFile(path, content, 0o600))
	return path
}

// runTool runs a program and returns its standard output.
func (f *fixture) runTool(program string, args ...string) []byte {
	f.t.Helper()
	var stderr bytes.Buffer
	cmd := exec.CommandContext(waitCtx(f.t), testbin.Require(f.t, program, "ffmpeg"), args...)
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		f.t.Fatalf("%s: %v\n%s", program, err, &stderr)
	}
	return out
}

// ffprobe describes a file by its container and streams, such as "mov, h264 yuv420p 160x120, aac". The sides are those of the stored
// frames, before any rotation.
func (f *fixture) ffprobe(file []byte) string {
	f.t.Helper()
	var probed struct {
		Format struct {
			Names string `json:"format_name"`
		}
		Streams []struct {
			Codec         string `json:"codec_name"`
			PixelFormat   string `json:"pix_fmt"`
			Width, Height int
		}
	}
	out := f.runTool("ffprobe", "-v", "error", "-of", "json", "-show_format", "-show_streams", f.writeFile("file", file))
	f.must(json.Unmarshal(out, &probed))
	description, _, _ := strings.Cut(probed.Format.Names, ",")
	for _, s := range probed.Streams {
		if description += ", " + s.Codec; s.Width > 0 {
			description += fmt.Sprintf(" %s %dx%d", s.PixelFormat, s.Width, s.Height)
		}
	}
	return description
}

// heic converts a JPEG to HEIC, and keeps its metadata.
func (f *fixture) heic(picture []byte) []byte {
	f.t.Helper()
	path := filepath.Join(f.t.TempDir(), "photo.heic")
	f.runTool("heif-enc", "-o", path, f.writeFile("photo.jpg", picture))
	file, err := os.ReadFile(path)
	f.must(err)
	return file
}

// sidewaysVideo marks the first track of an MP4 or MOV as rotated by 90 degrees, as a phone that is held upright does. ffmpeg's options for
// this differ between its versions.
func sidewaysVideo(video []byte) []byte {
	const matrixOffset, one = 44, 1 << 16
	video = bytes.Clone(video)
	_, _ = binary.Encode(video[bytes.Index(video, []byte("tkhd"))+matrixOffset:], binary.BigEndian, []int32{0, one, 0, -one, 0}) // it fits
	return video
}

// sidewaysPhoto returns a JPEG that is stored as 160x120 and shown as 120x160, and that has a GPS position.
func sidewaysPhoto() []byte {
	const short, long, rational = 3, 4, 5 // TIFF types
	type entry struct {
		Tag, Type    uint16
		Count, Value uint32
	}
	exif := []byte("Exif\x00\x00MM\x00*")
	for _, part := range []any{
		uint32(8),
		uint16(2), entry{0x0112, short, 1, 6 << 16}, entry{0x8825, long, 1, 38}, uint32(0), // the orientation, and the GPS directory's offset
		uint16(1), entry{2, rational, 3, 56}, uint32(0), // the latitude's offset
		[]uint32{34, 1, 36, 1, 13, 1},
	} {
		exif, _ = binary.Append(exif, binary.BigEndian, part) // all parts have a fixed size
	}
	picture := samples.JPEG(160, 120, 200)
	return slices.Concat(picture[:2], []byte{0xff, 0xe1, 0, byte(2 + len(exif))}, exif, picture[2:])
}

// hugePNG returns a valid PNG of 30,000 by 30,000 black pixels, which takes less than a megabyte.
func hugePNG() []byte {
	const side = 30_000
	var pixels bytes.Buffer
	w, _ := zlib.NewWriterLevel(&pixels, zlib.BestSpeed) // neither this nor writing to a buffer can fail
	row := make([]byte, 1+side/8)
	for range side {
		_, _ = w.Write(row)
	}
	_ = w.Close()
	number := func(n int) []byte { return binary.BigEndian.AppendUint32(nil, uint32(n)) }
	chunk := func(kind string, data []byte) []byte {
		body := append([]byte(kind), data...)
		return slices.Concat(number(len(data)), body, number(int(crc32.ChecksumIEEE(body))))
	}
	header := slices.Concat(number(side), number(side), []byte{1, 0, 0, 0, 0}) // gray, 1 bit per pixel
	return slices.Concat([]byte("\x89PNG\r\n\x1a\n"), chunk("IHDR", header), chunk("IDAT", pixels.Bytes()), chunk("IEND", nil))
}

// twoPagePDF returns a PDF with two empty pages.
func twoPagePDF() []byte {
	const page = "<</Type /Page /Parent 2 0 R /MediaBox [0 0 595 842]>>"
	file, table := "%PDF-1.4\n", "xref\n0 5\n0000000000 65535 f \n"
	for i, object := range []string{"<</Type /Catalog /Pages 2 0 R>>", "<</Type /Pages /Kids [3 0 R 4 0 R] /Count 2>>", page, page} {
		table += fmt.Sprintf("%010d 00000 n \n", len(file))
		file += fmt.Sprintf("%d 0 obj\n%s\nendobj\n", i+1, object)
	}
	return fmt.Appendf(nil, "%s%strailer\n<</Size 5 /Root 1 0 R>>\nstartxref\n%d\n%%%%EOF\n", file, table, len(file))
}
