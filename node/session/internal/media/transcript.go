package media

import (
	"context"
	"fmt"
	"io"
	"strings"

	"go.mau.fi/whatsmeow/proto/waE2E"

	"session-manager/node/account"
	"session-manager/node/lib/fair"
	"session-manager/node/media/cache"
	"session-manager/node/ownership"
)

// Transcript is like Fetch, but returns the words of a voice note as a text file. They are cached and erased like the note itself.
func (sh *Shared) Transcript(ctx context.Context, c ownership.Cliente, settings account.Settings, message []byte) (*account.ReceivedFile,
	error) {
	if err := settings.Plan.CheckActive(); err != nil {
		return nil, err
	}

	note, isAudio := parseAttachment(message).(*waE2E.AudioMessage)
	switch {
	case sh.Config.Transcriber == nil:
		return nil, account.ErrNoTranscriber
	case !settings.Transcribes():
		return nil, account.ErrTranscriptionOff
	case !isAudio:
		return nil, fmt.Errorf("%w: the message is not a voice note", account.ErrFileUnsupported)
	}

	key := cache.KeyOf(int64(c), note.GetMediaKey(), note.GetFileSHA256(), note.GetFileEncSHA256(), []byte(settings.Transcription))
	holder := fair.HolderOf(withAccount(ctx, c)) // the transcription outlives ctx
	f, err := sh.cache.Get(ctx, key, note.GetDirectPath(), cacheTTL(settings.Plan), func(ctx context.Context) (cache.Source, error) {
		audio, err := sh.Fetch(fair.WithHolder(ctx, holder), c, settings, message)
		if err != nil {
			return nil, err
		}
		defer audio.Close()

		text, err := sh.Config.Transcriber.Text(ctx, holder, io.NewSectionReader(audio, 0, audio.Size), settings)
		return textSource{strings.NewReader(text)}, err
	})

	switch {
	case err != nil && ctx.Err() != nil:
		return nil, fmt.Errorf("%w: the transcription is still in progress; retry", account.ErrTranscriptionFailed)
	case err != nil:
		return nil, err
	}
	return &account.ReceivedFile{ReaderAt: f, Release: f.Close, Size: f.Size()}, nil
}

// textSource is a cache.Source in memory.
type textSource struct{ *strings.Reader }

// Close implements io.Closer.
func (textSource) Close() error { return nil }
