package phone

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"

	"go.mau.fi/whatsmeow/proto/waE2E"
)

// Requirements for media files.
const (
	voiceType    = "audio/ogg; codecs=opus"
	waveformSize = 64
	maxLoudness  = 100
	maxThumbnail = 10 << 10 // bytes; it is embedded in each device's copy of the message
	stickerSide  = 512      // pixels
	maxSticker   = 100 << 10
	maxAnimated  = 500_000
)

// fileProblems returns the defects of a decrypted file and of its declared metadata.
func fileProblems(m *waE2E.Message, a attachment, found decryptedFile) (out []string) {
	reportIf := func(wrong bool, format string, args ...any) {
		if wrong {
			out = append(out, fmt.Sprintf(format, args...))
		}
	}
	reportIf(a.GetMimetype() == "", "no mimetype")
	reportIf(a.GetFileLength() != uint64(found.size), "fileLength is %d, and not %d", a.GetFileLength(), found.size)
	if withThumbnail, ok := a.(interface{ GetJPEGThumbnail() []byte }); ok {
		out = append(out, thumbnailProblems(withThumbnail.GetJPEGThumbnail())...)
	}
	switch v := a.(type) {
	case *waE2E.ImageMessage:
		reportIf(len(v.GetJPEGThumbnail()) == 0, "no jpegThumbnail")
	case *waE2E.VideoMessage:
		reportIf(len(v.GetJPEGThumbnail()) == 0, "no jpegThumbnail")
		reportIf(v.GetSeconds() == 0, "a video without seconds")
	case *waE2E.DocumentMessage:
		reportIf(v.GetFileName() == "", "a document without fileName")
		reportIf(strings.ContainsAny(v.GetFileName(), `/\`), "a fileName with a folder")
		needsApp := bytes.HasPrefix(found.head, []byte("%PDF-")) || bytes.HasPrefix(found.head, []byte("PK\x03\x04"))
		reportIf(needsApp && strings.HasSuffix(v.GetMimetype(), "/octet-stream"), "no app opens a document of mimetype %s", v.GetMimetype())
		reportIf(v.GetCaption() != "" && !hasCaptionWrapper(m), "a caption outside documentWithCaptionMessage")
	case *waE2E.AudioMessage:
		reportIf(v.GetSeconds() == 0, "a recording without seconds")
		if !v.GetPTT() {
			break
		}
		reportIf(v.GetMimetype() != voiceType, "a voice note of mimetype %q: want %q", v.GetMimetype(), voiceType)
		isOpus := bytes.HasPrefix(found.head, []byte("OggS")) && bytes.Contains(found.head, []byte("OpusHead"))
		reportIf(!isOpus, "a voice note that is no Opus in Ogg")
		reportIf(len(v.GetWaveform()) != waveformSize, "a waveform of %d bytes: want %d", len(v.GetWaveform()), waveformSize)
		tooLoud := slices.ContainsFunc(v.GetWaveform(), func(loudness byte) bool { return loudness > maxLoudness })
		reportIf(tooLoud, "a waveform with values above %d", maxLoudness)
	case *waE2E.StickerMessage:
		width, height, animated, ok := parseWebP(found.head)
		reportIf(!ok, "a sticker that is no WebP")
		reportIf(animated != v.GetIsAnimated(), "isAnimated is %t, and the sticker's own flag %t", v.GetIsAnimated(), animated)
		reportIf(ok && (width != stickerSide || height != stickerSide),
			"a sticker of %d by %d pixels: want %d by %[3]d", width, height, stickerSide)
		limit := int64(maxSticker)
		if animated {
			limit = maxAnimated
		}
		reportIf(found.size > limit, "a sticker of %d bytes: want %d at most", found.size, limit)
	}
	return out
}

// thumbnailProblems returns the defects of a thumbnail. A missing thumbnail isn't reported.
func thumbnailProblems(picture []byte) (out []string) {
	if len(picture) > 0 && !bytes.HasPrefix(picture, []byte{0xff, 0xd8, 0xff}) {
		out = append(out, "jpegThumbnail is no JPEG")
	}
	if len(picture) > maxThumbnail {
		out = append(out, fmt.Sprintf("jpegThumbnail of %d bytes: want %d at most", len(picture), maxThumbnail))
	}
	return out
}

// hasCaptionWrapper reports whether a message is wrapped in documentWithCaptionMessage.
func hasCaptionWrapper(m *waE2E.Message) bool {
	for ; m != nil; m = wrapped(m) {
		if m.GetDocumentWithCaptionMessage() != nil {
			return true
		}
	}
	return false
}

// parseWebP returns the dimensions of a WebP image in pixels. ok is false for other formats.
func parseWebP(head []byte) (width, height int, animated, ok bool) {
	if len(head) < 30 || string(head[:4]) != "RIFF" || string(head[8:12]) != "WEBP" {
		return 0, 0, false, false
	}
	switch chunk := head[20:]; string(head[12:16]) {
	case "VP8X": // flags, then width and height minus 1 in 24 bits each
		side := func(at int) int { return 1 + int(chunk[at]) + int(chunk[at+1])<<8 + int(chunk[at+2])<<16 }
		return side(4), side(7), chunk[0]&2 != 0, true
	case "VP8L": // a signature, then width and height minus 1 in 14 bits each
		sides := binary.LittleEndian.Uint32(chunk[1:])
		return 1 + int(sides&0x3fff), 1 + int(sides>>14&0x3fff), false, true
	case "VP8 ": // frame tag and start code, then width and height in 14 bits each
		return int(binary.LittleEndian.Uint16(chunk[6:]) & 0x3fff), int(binary.LittleEndian.Uint16(chunk[8:]) & 0x3fff), false, true
	}
	return 0, 0, false, false
}
