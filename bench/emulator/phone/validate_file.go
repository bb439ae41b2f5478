package phone

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"io"
	"slices"
	"strings"

	"go.mau.fi/whatsmeow/proto/waE2E"

	"session-manager/bench/emulator/phone/probe"
)

// Requirements for media files.
const (
	voiceType    = "audio/ogg; codecs=opus"
	waveformSize = 64
	maxLoudness  = 100
	stickerSide  = 512 // pixels
	maxSticker   = 100 << 10
	maxAnimated  = 500_000
)

// unplayableAudio lists the formats and codecs of recordings that phones don't play.
var unplayableAudio = []string{probe.WAV, probe.FLAC, probe.Matroska, "vorbis", "speex"}

// fileProblems returns the defects of a decrypted file and of its declared metadata.
func fileProblems(m *waE2E.Message, a attachment, found decryptedFile, content *io.SectionReader, info probe.Info) (out problems) {
	out.addIf(a.GetMimetype() == "", "no mimetype")
	out.addIf(a.GetFileLength() != uint64(found.size), "fileLength is %d, and not %d", a.GetFileLength(), found.size)
	if withThumbnail, ok := a.(interface{ GetJPEGThumbnail() []byte }); ok {
		out = append(out, thumbnailProblems(withThumbnail.GetJPEGThumbnail())...)
	}
	switch v := a.(type) {
	case *waE2E.ImageMessage:
		out.addIf(len(v.GetJPEGThumbnail()) == 0, "no jpegThumbnail")
		out.addIf(isBlack(bytes.NewReader(v.GetJPEGThumbnail())) && !isBlack(content), blackThumbnail)
	case *waE2E.VideoMessage:
		out = append(out, videoProblems(v, unwrap(m).GetPtvMessage() != nil, info)...)
	case *waE2E.DocumentMessage:
		out.addIf(v.GetFileName() == "", "a document without fileName")
		out.addIf(strings.ContainsAny(v.GetFileName(), `/\`), "a fileName with a folder")
		needsApp := bytes.HasPrefix(found.head, []byte("%PDF-")) || bytes.HasPrefix(found.head, []byte("PK\x03\x04"))
		out.addIf(needsApp && strings.HasSuffix(v.GetMimetype(), "/octet-stream"), "no app opens a document of mimetype %s", v.GetMimetype())
		out.addIf(v.GetCaption() != "" && !hasCaptionWrapper(m), "a caption outside documentWithCaptionMessage")
	case *waE2E.AudioMessage:
		out.addIf(v.GetSeconds() == 0, "a recording without seconds")
		if !v.GetPTT() {
			out.addIf(slices.Contains(unplayableAudio, info.Format) || slices.Contains(unplayableAudio, info.AudioCodec),
				"a recording in %s: want aac, mp3, amr, or opus in Ogg", cmp.Or(info.AudioCodec, info.Format))
			break
		}
		out.addIf(v.GetMimetype() != voiceType, "a voice note of mimetype %q: want %q", v.GetMimetype(), voiceType)
		out.addIf(info.Format != probe.Ogg || info.AudioCodec != "opus", "a voice note that is no Opus in Ogg")
		out.addIf(len(v.GetWaveform()) != waveformSize, "a waveform of %d bytes: want %d", len(v.GetWaveform()), waveformSize)
		tooLoud := slices.ContainsFunc(v.GetWaveform(), func(loudness byte) bool { return loudness > maxLoudness })
		out.addIf(tooLoud, "a waveform with values above %d", maxLoudness)
	case *waE2E.StickerMessage:
		width, height, animated, ok := parseWebP(found.head)
		out.addIf(!ok, "a sticker that is no WebP")
		out.addIf(animated != v.GetIsAnimated(), "isAnimated is %t, and the sticker's own flag %t", v.GetIsAnimated(), animated)
		out.addIf(ok && (width != stickerSide || height != stickerSide),
			"a sticker of %d by %d pixels: want %d by %[3]d", width, height, stickerSide)
		limit := int64(maxSticker)
		if animated {
			limit = maxAnimated
		}
		out.addIf(found.size > limit, "a sticker of %d bytes: want %d at most", found.size, limit)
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
