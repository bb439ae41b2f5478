package account

import (
	"strings"

	"session-manager/node/codes"
)

// Values of Settings.Transcription, besides language codes. An empty value means TranscriptionOff.
const (
	TranscriptionOff  = "off"
	TranscriptionAuto = "auto"
)

// transcriptionChoices has the ISO 639-1 codes that Whisper knows. Any other code would make every transcription fail.
var transcriptionChoices = append([]string{TranscriptionOff, TranscriptionAuto}, strings.Fields(`
	af am ar as az ba be bg bn bo br bs ca cs cy da de el en es et eu fa fi fo fr gl gu ha he hi hr ht hu hy id is it ja ka kk km kn ko
	la lb ln lo lt lv mg mi mk ml mn mr ms mt my ne nl nn no oc pa pl ps pt ro ru sa sd si sk sl sn so sq sr su sv sw ta te tg th tk tl
	tr tt uk ur uz vi yi yo zh`)...)

// Transcribes reports whether the account's voice notes may be sent to the transcription provider.
func (s Settings) Transcribes() bool {
	return s.Transcription != "" && s.Transcription != TranscriptionOff
}

// Errors of transcription.
var (
	ErrTranscriptionOff    = codes.TranscriptionOff.New("the account's setting transcription is off")
	ErrNoTranscriber       = codes.TranscriptionOff.New("the account's node has no transcription provider (--transcribe-url)")
	ErrTranscriptionFailed = codes.TranscriptionFailed.New("no transcript is available")
	ErrTranscriptRejected  = codes.TranscriptionFailed.New("the transcription provider rejected the request")
	ErrTranscriptionLimit  = codes.RateLimited.New("the account has too few minutes of transcription left until midnight UTC")
)
