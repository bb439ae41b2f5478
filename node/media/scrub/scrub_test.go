package scrub

import (
	"bytes"
	"encoding/binary"
	"errors"
	"image"
	"image/jpeg"
	"image/png"
	"io"
	"reflect"
	"runtime"
	"strings"
	"testing"
	"testing/iotest"
)

// secret stands for private data in the test files.
const secret = "+48.8584+002.2945/"

func scrubbed(t testing.TB, file string) string {
	t.Helper()
	view, err := Metadata(strings.NewReader(file), int64(len(file)))
	if err != nil {
		t.Fatal(err)
	}
	b, err := io.ReadAll(view)
	if err != nil || int64(len(b)) != view.Size() {
		t.Fatalf("read %d of %d bytes: %v", len(b), view.Size(), err)
	}
	return string(b)
}

type tag struct {
	id, kind uint16
	value    string
}

func exif(order byteOrder, tags ...tag) string {
	out := []byte("MM")
	if order == binary.LittleEndian {
		out = []byte("II")
	}
	out = order.AppendUint16(order.AppendUint32(order.AppendUint16(out, 42), 8), uint16(len(tags)))
	values := ""
	for _, t := range tags {
		out = order.AppendUint32(order.AppendUint16(order.AppendUint16(out, t.id), t.kind), uint32(len(t.value)/int(typeSizes[t.kind])))
		if len(t.value) <= 4 {
			out = append(out, (t.value + "\x00\x00\x00\x00")[:4]...)
		} else {
			out, values = order.AppendUint32(out, uint32(14+12*len(tags)+len(values))), values+t.value
		}
	}
	return string(order.AppendUint32(out, 0)) + values
}

func segment(marker byte, body string) string {
	return string(binary.BigEndian.AppendUint16([]byte{0xff, marker}, uint16(2+len(body)))) + body
}

func chunk(name, data string) string     { return string(pngChunk(name, []byte(data))) }
func riffChunk(name, data string) string { return string(webpChunk(name, []byte(data))) }

func webp(flags byte, chunks string) string {
	return riffChunk("RIFF", "WEBP"+riffChunk("VP8X", string([]byte{flags, 9: 0}))+riffChunk("VP8L", "pixel")+chunks)
}

func mp4Box(name, body string) string {
	return string(binary.BigEndian.AppendUint32(nil, uint32(8+len(body)))) + name + body
}

func freed(box string) string { return mp4Box("free", strings.Repeat("\x00", len(box)-8)) }

func video(inFile, inMovie, inTrack string) string {
	track := mp4Box("trak", mp4Box("tkhd", "rotation")+inTrack)
	return mp4Box("ftyp", "isom0000") + mp4Box("moov", track+inMovie) + inFile + mp4Box("mdat", "frames")
}

// example is a file, and what must remain of it.
type example struct{ file, want string }

func examples(t testing.TB) map[string]example {
	var j, p bytes.Buffer
	noise := image.NewGray(image.Rect(0, 0, 200, 200)) // its JPEG is longer than readAhead, and contains escaped 0xff bytes
	for i := range noise.Pix {
		noise.Pix[i] = byte(i * i / 7)
	}
	if err := errors.Join(jpeg.Encode(&j, noise, nil), png.Encode(&p, image.NewGray(image.Rect(0, 0, 2, 2)))); err != nil {
		t.Fatal(err)
	}
	photo := func(segments string) string { return j.String()[:2] + segments + j.String()[2:] }
	drawing := func(chunks string) string { return p.String()[:33] + chunks + p.String()[33:] }
	exifSegment := func(tiff string) string { return segment(app1, exifPrefix+tiff) }

	be, le := binary.BigEndian, binary.LittleEndian
	camera, gps := tag{0x010f, 2, secret}, tag{0x8825, 4, "\x00\x00\x00\x40"}
	orientation, resolution, pack := tag{0x0112, 3, "\x00\x06"}, tag{0x011a, 5, "72 / 1  "}, tag{stickerPackTag, 7, `{"emojis":[]}`}
	private, public := exif(be, camera, orientation, resolution, gps)+secret, exif(be, orientation, resolution)
	rendering := segment(app0, "JFIF\x00...") + segment(app2, "ICC_PROFILE\x00...") + segment(app14, "Adobe...")
	other := segment(app1, "http://ns.adobe.com/xap/1.0/\x00"+secret) + segment(0xed, "Photoshop 3.0\x00"+secret) +
		segment(app2, "MPF\x00") + segment(app0, "JFXX\x00"+secret) + segment(comment, secret)
	handMadePack := "II*\x00\x08\x00\x00\x00\x01\x00AW\x07\x00\xff\x00\x00\x00\x16\x00\x00\x00{}"

	xyz, loci, xmp := mp4Box("\xa9xyz", secret), mp4Box("loci", secret), mp4Box("uuid", "\xbe\x7a\xcf\xcb____________"+secret)
	apple := mp4Box("meta", mp4Box("hdlr", "00000000mdta")+mp4Box("keys", "com.apple.quicktime.location.ISO6709")+mp4Box("ilst", secret))
	items := func(item string) string {
		return mp4Box("meta", "\x00\x00\x00\x00"+mp4Box("hdlr", "00000000mdir")+mp4Box("ilst", mp4Box("\xa9too", "Lavf")+item))
	}
	udta := func(boxes string) string { return mp4Box("udta", boxes+"\x00\x00\x00\x00") }
	longBox := func(name, body string) string {
		return "\x00\x00\x00\x01" + name + "\x00\x00\x00\x00\x00\x00\x00\x14" + body
	}
	unchanged := func(file string) example { return example{file, file} }

	return map[string]example{
		"JPEG with EXIF":           {photo(exifSegment(private)), photo(exifSegment(public))},
		"JPEG with Intel's order":  {photo(exifSegment(exif(le, orientation, gps))), photo(exifSegment(exif(le, orientation)))},
		"JPEG with unlinked EXIF":  {photo(exifSegment(public + secret)), photo(exifSegment(public))},
		"JPEG with broken EXIF":    {photo(exifSegment("MM\x00*\xff\xff\xff\xff" + secret)), photo("")},
		"JPEG with EXIF twice":     {photo(exifSegment(private) + exifSegment(private)), photo(exifSegment(public))},
		"JPEG with other segments": {photo(other + rendering + other), photo(rendering)},
		"JPEG with stray bytes":    {photo("\xff\xff\x00?" + other), photo("\xff\xff\x00?")},
		"JPEG with late metadata":  {j.String()[:j.Len()-2] + other + "\xff\xd9", photo("")},
		"JPEG with a trailer":      {photo("") + photo(other) + video(xmp, "", ""), photo("")},
		"JPEG without its end":     {photo(other)[:len(other)+900], photo("")[:900]},
		"JPEG with a nested image": unchanged(photo(photo(""))),
		"clean JPEG":               unchanged(photo(exifSegment(public) + rendering)),

		"PNG with EXIF":      {drawing(chunk("eXIf", private)), drawing(chunk("eXIf", public))},
		"PNG with text":      {drawing(chunk("tEXt", secret) + chunk("zTXt", secret) + chunk("iTXt", secret)), drawing("")},
		"PNG with a trailer": {drawing("") + secret, drawing("")},
		"truncated PNG":      unchanged(drawing("")[:45]),
		"clean PNG":          unchanged(drawing(chunk("iCCP", "profile") + chunk("tRNS", "00") + chunk("acTL", "frames"))),

		"WebP with EXIF and XMP": {webp(0x1c, riffChunk("EXIF", private)+riffChunk("XMP ", "odd")), webp(0x18, riffChunk("EXIF", public))},
		"WebP with only GPS":     {webp(0x18, riffChunk("EXIF", exif(le, gps))) + secret, webp(0x10, "")},
		"sticker with GPS":       {webp(8, riffChunk("EXIF", exif(le, pack, gps))), webp(8, riffChunk("EXIF", exif(le, pack)))},
		"clean sticker":          unchanged(webp(0x28, riffChunk("ICCP", "profile")+riffChunk("EXIF", handMadePack))),

		"MP4 from Android":       {video("", udta(xyz), udta(loci)), video("", udta(freed(xyz)), udta(freed(loci)))},
		"MOV from an iPhone":     {video("", apple, apple), video("", freed(apple), freed(apple))},
		"MP4 with XMP":           {video(xmp, "", ""), video(freed(xmp), "", "")},
		"MP4 with iTunes items":  {video("", udta(items(xyz)), ""), video("", udta(freed(items(xyz))), "")},
		"MP4 with a 64-bit size": {video(longBox("uuid", "here"), "", ""), video(longBox("free", "\x00\x00\x00\x00"), "", "")},
		"clean MP4":              unchanged(video("", udta(items("")), mp4Box("uuid", sphericalUUID))),
		"HEIC":                   unchanged(mp4Box("ftyp", "heic") + mp4Box("meta", mp4Box("hdlr", "00000000pict")+mp4Box("iloc", ""))),
		"text":                   unchanged("The free text " + secret),
		"empty":                  unchanged(""),
	}
}

func TestMetadataIsRemoved(t *testing.T) {
	for name, e := range examples(t) {
		if got := scrubbed(t, e.file); got != e.want {
			t.Errorf("%s: got %d bytes, want %d:\n%.200q\n%.200q", name, len(got), len(e.want), got, e.want)
		}
	}
}

func TestViewReadsAtAnyOffset(t *testing.T) {
	e := examples(t)["WebP with EXIF and XMP"]
	view, err := Metadata(strings.NewReader(e.file), int64(len(e.file)))
	if err != nil {
		t.Fatal(err)
	}
	if err := iotest.TestReader(view, []byte(e.want)); err != nil {
		t.Error(err)
	}
}

// A file that can't be read completely must not pass as one without metadata.
func TestReadErrorsAreReturned(t *testing.T) {
	file := examples(t)["JPEG with a trailer"].file
	if _, err := Metadata(strings.NewReader(file[:readAhead+1]), int64(len(file))); !errors.Is(err, io.EOF) {
		t.Errorf("got %v, want the read error", err)
	}
}

func TestMemoryIsBounded(t *testing.T) {
	for name, file := range map[string]string{
		"many segments": "\xff\xd8" + strings.Repeat(segment(comment, "")+"?", 500_000),
		"many boxes":    video("", strings.Repeat(mp4Box("uuid", ""), 200_000), ""),
		"a large box":   video(mp4Box("uuid", strings.Repeat("x", 16<<20)), "", ""),
		"large EXIF":    pngSignature + chunk("eXIf", strings.Repeat("x", 16<<20)),
	} {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		_, err := Metadata(strings.NewReader(file), int64(len(file)))
		runtime.ReadMemStats(&after)
		if allocated := after.TotalAlloc - before.TotalAlloc; err != nil || allocated > 8<<20 {
			t.Errorf("%s: %d bytes of memory, %v", name, allocated, err)
		}
	}
}

// No content causes an error, a video keeps its size, and a picture that decodes still has the same pixels.
func FuzzMetadata(f *testing.F) {
	for _, e := range examples(f) {
		f.Add(e.file)
	}
	f.Fuzz(func(t *testing.T, file string) {
		got := scrubbed(t, file)
		if strings.HasPrefix(file, "\x00") && len(got) != len(file) {
			t.Fatalf("the size changed from %d to %d", len(file), len(got))
		}
		if c, _, err := image.DecodeConfig(strings.NewReader(file)); err != nil || c.Width > 1000 || c.Height > 1000 {
			return
		}
		if want, _, err := image.Decode(strings.NewReader(file)); err == nil {
			if m, _, err := image.Decode(strings.NewReader(got)); err != nil || !reflect.DeepEqual(m, want) {
				t.Fatalf("the picture changed: %v", err)
			}
		}
	})
}
