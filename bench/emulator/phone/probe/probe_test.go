package probe

import (
	"bytes"
	"io"
	"slices"
	"testing"
	"time"

	"session-manager/bench/testkit/samples"
)

func probe(data []byte) (Info, error) {
	return File(io.NewSectionReader(bytes.NewReader(data), 0, int64(len(data))))
}

// opus returns an Ogg file with the given audio packets.
func opus(packets ...[]byte) []byte {
	out := samples.AppendPage(nil, 1, 0, 2, 0, samples.OpusHead(0))
	return samples.AppendPage(samples.AppendPage(out, 1, 1, 0, 0, samples.OpusTags), 1, 2, 4, 960, packets...)
}

func TestFileDescribesEachFormat(t *testing.T) {
	t.Parallel()
	joined := append([]byte{9<<3 | 3, 0x80 | 3}, make([]byte, 600)...) // three frames in three segments
	located := samples.Video{Position: "-34.6037-058.3816/", Codec: "hvc1"}.MP4()
	picture := samples.JPEG(8, 8, 0x80)
	for name, c := range map[string]struct {
		data []byte
		want Info
	}{
		"H.264 with sound": {samples.Video{Width: 640, Height: 360, Milliseconds: 1500, SPS: samples.SPSHigh, AudioCodec: "mp4a"}.MP4(),
			Info{Format: MP4, VideoCodec: "h264", AudioCodec: "aac", Width: 640, Height: 360, Duration: 1500 * time.Millisecond,
				Chroma: "4:2:0", BitDepth: 8}},
		"10 bits": {samples.Video{SPS: samples.SPSHigh10}.MP4(),
			Info{Format: MP4, VideoCodec: "h264", Chroma: "4:2:0", BitDepth: 10}},
		"4:4:4": {samples.Video{SPS: samples.SPSHigh444}.MP4(),
			Info{Format: MP4, VideoCodec: "h264", Chroma: "4:4:4", BitDepth: 8}},
		"index last": {samples.Video{Codec: "vp09", IndexLast: true}.MP4(),
			Info{Format: MP4, VideoCodec: "vp9", IndexLast: true}},
		"video with a position": {located, Info{Format: MP4, VideoCodec: "hevc", GPS: true}},
		"position in padding": {bytes.Replace(located, []byte("udta"), []byte("free"), 1),
			Info{Format: MP4, VideoCodec: "hevc", GPS: true}},
		"single Opus frames":              {samples.OggOpus(20, 0), Info{Format: Ogg, AudioCodec: "opus", OpusFrames: 1}},
		"joined Opus frames":              {opus(joined, joined, []byte{9 << 3}), Info{Format: Ogg, AudioCodec: "opus", OpusFrames: 3}},
		"picture":                         {picture, Info{Format: JPEG}},
		"picture with a position":         {samples.WithGPS(picture), Info{Format: JPEG, GPS: true}},
		"position in a secondary picture": {slices.Concat(picture, samples.WithGPS(picture)), Info{Format: JPEG, GPS: true}},
		"empty":                           {nil, Info{}},
	} {
		if got, err := probe(c.data); err != nil || got != c.want {
			t.Errorf("%s: got %+v, %v, want %+v", name, got, err, c.want)
		}
	}
}

func TestFileReportsDamagedContainers(t *testing.T) {
	t.Parallel()
	video, sound := samples.MP4(64, 64, 1000), samples.OggOpus(20, 0)
	flipped := slices.Clone(sound)
	flipped[len(flipped)-1] ^= 1
	for want, data := range map[string][]byte{
		"the MP4 is truncated":             video[:len(video)-1],
		"the MP4 has no index":             bytes.Replace(video, []byte("moov"), []byte("free"), 1),
		"the Ogg is truncated":             sound[:len(sound)-1],
		"an Ogg page has a wrong checksum": flipped,
	} {
		if _, err := probe(data); err == nil || err.Error() != want {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

// A panic would end the emulator, and with it every test that shares it.
func FuzzFileNeverPanics(f *testing.F) {
	f.Add(samples.Video{SPS: samples.SPSHigh444, AudioCodec: "mp4a", Position: "+1.0+2.0/"}.MP4())
	f.Add(samples.OggOpus(3, 0))
	f.Add(samples.WithGPS(samples.JPEG(8, 8, 0)))
	f.Fuzz(func(_ *testing.T, data []byte) { _, _ = probe(data) })
}
