package convert

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"image"
	"image/color"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"session-manager/bench/testkit/ffmpeg"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/media/inspect"
	"session-manager/node/media/spool"
)

// Inputs for generate. The pictures are red on the left and blue on the right, so that tests can tell their orientation.
const (
	tone        = "-f lavfi -i sine=d=2 "
	halves      = "-f lavfi -i color=red:64x48:r=5:d=2,drawbox=x=32:c=blue:t=fill "
	transparent = "-f lavfi -i color=blue:32x48:r=5:d=2,format=rgba,pad=64:48:32:0:black@0 "
	moving      = "-f lavfi -i testsrc=64x48:r=5:d=2 "
	h264        = "-c:v libx264 -pix_fmt yuv420p "
	hevc        = "-c:v libx265 -x265-params log-level=none:pools=none -preset ultrafast -tag:v hvc1 "
	indexFirst  = "-movflags +faststart "
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func tool(t *testing.T, name string, args ...string) []byte {
	t.Helper()
	var stderr bytes.Buffer
	cmd := exec.Command(testbin.Require(t, name, "ffmpeg"), args...)
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s %s: %v\n%s", name, args, err, &stderr)
	}
	return out
}

// generate runs ffmpeg. The last word of args is the name of the output, which selects its format.
func generate(t *testing.T, args string) []byte {
	t.Helper()
	ffmpeg.Require(t)
	last := strings.LastIndexByte(args, ' ')
	file, err := ffmpeg.Generate(t.Context(), args[last+1:], args[:last])
	must(t, err)
	return file
}

func load(t *testing.T, path string) []byte {
	t.Helper()
	b, err := os.ReadFile(path)
	must(t, err)
	return b
}

func save(t *testing.T, name string, content []byte) string {
	t.Helper()
	syscall.ForkLock.RLock() // a child that inherited the open file would keep it from being executed
	defer syscall.ForkLock.RUnlock()
	path := filepath.Join(t.TempDir(), name)
	must(t, os.WriteFile(path, content, 0o700))
	return path
}

// newConverter returns a converter that must have released all its files when the test ends.
func newConverter(t *testing.T) *Converter {
	t.Helper()
	programs, err := Find(ffmpeg.Require(t))
	must(t, err)

	dir := t.TempDir()
	c := &Converter{Programs: programs, Spool: spool.New(dir, 1<<30), MaxSize: 10 << 20, Dir: t.TempDir()}
	t.Cleanup(func() {
		if left, _ := os.ReadDir(dir); len(left) > 0 || c.Spool.Reserved() > 0 {
			t.Errorf("the spool has the files %v, and %d reserved bytes", left, c.Spool.Reserved())
		}
	})
	return c
}

func request(content []byte, as inspect.Type) Request {
	return Request{
		Content: io.NewSectionReader(bytes.NewReader(content), 0, int64(len(content))), Options: inspect.Options{Type: as},
		Acquire: func(context.Context, Lane) (func(), error) { return func() {}, nil },
	}
}

// prepare returns the result of a request, and its bytes.
func prepare(t *testing.T, c *Converter, r Request) (*File, []byte) {
	t.Helper()
	f, err := c.Prepare(t.Context(), r)
	must(t, err)
	defer f.Close()
	content, err := io.ReadAll(io.NewSectionReader(f.Content, 0, f.Content.Size()))
	must(t, err)
	return f, content
}

func wantRejection(t *testing.T, c *Converter, r Request, want string) {
	t.Helper()
	if _, err := c.Prepare(t.Context(), r); !isRejected(err) || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want a rejection with %q", err, want)
	}
}

// streamsOf describes a file according to ffprobe, such as "h264 yuv420p 64x48, aac 1ch".
func streamsOf(t *testing.T, file []byte) string {
	t.Helper()
	var c contents
	must(t, json.Unmarshal(tool(t, "ffprobe", "-v", "error", "-of", "json", "-show_streams", save(t, "file", file)), &c))
	var parts []string
	for _, s := range c.Streams {
		if s.Type == "video" {
			parts = append(parts, fmt.Sprintf("%s %s %dx%d", s.Codec, s.PixelFormat, s.Width, s.Height))
		} else {
			parts = append(parts, fmt.Sprintf("%s %dch", s.Codec, s.Channels))
		}
	}
	return strings.Join(parts, ", ")
}

// corners names the colors near a picture's top left and bottom right corners, after its size.
func corners(t *testing.T, picture []byte) string {
	t.Helper()
	m, _, err := image.Decode(bytes.NewReader(picture))
	must(t, err)
	w, h := m.Bounds().Dx(), m.Bounds().Dy()
	return fmt.Sprintf("%dx%d %s %s", w, h, colorName(m.At(w/10, h/10)), colorName(m.At(w*9/10, h*8/10)))
}

func colorName(c color.Color) string {
	r, g, b, a := c.RGBA()
	if a == 0 {
		return "transparent"
	}
	return []string{"black", "blue", "green", "cyan", "red", "magenta", "yellow", "white"}[r>>15<<2|g>>15<<1|b>>15]
}
