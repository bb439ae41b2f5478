package main

import (
	"errors"
	"fmt"
	"net/url"
	"strings"
	"time"

	"session-manager/cmd/session-manager/internal/app"
	"session-manager/node/lib/textfile"
	"session-manager/node/media/transcribe"
)

// transcribeFlags configure the provider that turns voice notes into text.
type transcribeFlags struct {
	URL     string
	KeyFile string `type:"path"`
	Model   string `default:"whisper-1"`
	Minutes int    `default:"60"`
}

func (f *transcribeFlags) check(o *app.Options) error {
	switch u, err := url.Parse(f.URL); {
	case f.Minutes < 1 || f.Minutes > 100_000:
		return fmt.Errorf("--transcribe-minutes: must be between 1 and 100000, got %d", f.Minutes)
	case f.URL == "" && f.KeyFile != "":
		return errors.New("--transcribe-key-file: requires --transcribe-url")
	case f.URL == "":
		return nil
	case err != nil, u.Scheme != "http" && u.Scheme != "https", u.Hostname() == "", u.User != nil:
		return errors.New("--transcribe-url: expected a URL without credentials, such as https://api.openai.com/v1/audio/transcriptions")
	case o.Media.Cache == 0:
		return errors.New("--transcribe-url: requires a --media-cache above 0, which holds the transcripts")
	}

	o.Media.Transcribe = transcribe.Config{URL: f.URL, Model: f.Model, PerDay: time.Duration(f.Minutes) * time.Minute}
	return nil
}

func (f *transcribeFlags) load(o *app.Options) error {
	if f.KeyFile == "" {
		return nil
	}

	content, err := textfile.Read(f.KeyFile)
	if err != nil {
		return fmt.Errorf("--transcribe-key-file: %w", err)
	}
	words := strings.Fields(string(content))
	if len(words) != 1 {
		return fmt.Errorf("--transcribe-key-file: %s must contain the key and nothing else", f.KeyFile)
	}
	o.Media.Transcribe.Key = words[0]
	return nil
}
