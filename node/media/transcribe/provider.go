package transcribe

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime/multipart"
	"net/http"
	"strings"

	"session-manager/node/account"
)

// maxResponseSize is in bytes. An hour of speech has about 60 KB of text.
const maxResponseSize = 1 << 20

// post asks the provider. Its errors omit the URL and the response's body, either of which can contain the key.
func (c *Client) post(ctx context.Context, audio io.Reader, language string) (string, error) {
	req, err := c.newRequest(ctx, audio, language)
	if err != nil {
		return "", err
	}

	resp, err := http.DefaultTransport.RoundTrip(req) // follows no redirect, so the audio goes only where the operator has said
	if err != nil {
		return "", err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return "", fmt.Errorf("the provider responded with status %d", resp.StatusCode)
	}

	// whisper.cpp reports errors with status 200, and silence as a marker.
	var result struct {
		Text *string `json:"text"`
	}
	if json.NewDecoder(io.LimitReader(resp.Body, maxResponseSize)).Decode(&result) != nil || result.Text == nil {
		return "", errors.New("the provider's response has no text; whisper-server needs --convert")
	}
	return strings.Join(strings.Fields(strings.ReplaceAll(*result.Text, "[BLANK_AUDIO]", "")), " "), nil
}

func (c *Client) newRequest(ctx context.Context, audio io.Reader, language string) (*http.Request, error) {
	var body bytes.Buffer // writes to it can't fail
	form := multipart.NewWriter(&body)
	_ = form.WriteField("model", c.cfg.Model)
	if language != account.TranscriptionAuto {
		_ = form.WriteField("language", language)
	}

	file, _ := form.CreateFormFile("file", "voice.ogg") // providers recognize the format by the extension
	if _, err := io.Copy(file, audio); err != nil {
		return nil, fmt.Errorf("reading the voice note: %w", err)
	}
	_ = form.Close()

	req, err := http.NewRequestWithContext(ctx, http.MethodPost, c.cfg.URL, &body)
	if err != nil {
		return nil, err
	}
	req.Header.Set("Content-Type", form.FormDataContentType())
	if c.cfg.Key != "" {
		req.Header.Set("Authorization", "Bearer "+c.cfg.Key)
	}
	return req, nil
}
