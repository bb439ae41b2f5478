package transcribe

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime/multipart"
	"net/http"
	"regexp"
	"strings"
	"time"

	"session-manager/node/account"
)

// maxResponseSize is in bytes. An hour of speech has about 60 KB of text.
const maxResponseSize = 1 << 20

// transport pings a silent HTTP/2 connection, because all requests would otherwise keep timing out on a dead one.
var transport = func() *http.Transport {
	t := http.DefaultTransport.(*http.Transport).Clone()
	t.HTTP2 = &http.HTTP2Config{SendPingTimeout: 10 * time.Second}
	return t
}()

// post asks the provider. Its errors omit the URL and the provider's message, either of which can contain the key.
func (c *Client) post(ctx context.Context, audio io.Reader, language string) (string, error) {
	req, err := c.newRequest(ctx, audio, language)
	if err != nil {
		return "", err
	}

	resp, err := transport.RoundTrip(req) // follows no redirect, so the audio goes only where the operator has said
	if err != nil {
		return "", err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return "", c.errorOf(resp)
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

// errorOf describes a response other than 200. It wraps account.ErrTranscriptRejected unless a retry can help.
func (c *Client) errorOf(resp *http.Response) error {
	status := resp.StatusCode
	code := c.errorCode(resp.Body)
	cause := strings.TrimSpace(fmt.Sprintf("status %d %s", status, code))

	switch {
	case status >= http.StatusInternalServerError, status == http.StatusRequestTimeout, status == http.StatusConflict,
		status == http.StatusTooManyRequests && code != "insufficient_quota":
		return fmt.Errorf("the provider responded with %s", cause)
	case strings.Contains(code, "model"):
		cause += "; check --transcribe-model"
	case status == http.StatusUnauthorized, status == http.StatusForbidden:
		cause += "; check --transcribe-key-file"
	case status == http.StatusNotFound, status < http.StatusBadRequest:
		cause += "; check --transcribe-url and --transcribe-model"
	}
	return fmt.Errorf("%w with %s", account.ErrTranscriptRejected, cause)
}

// codePattern matches codes such as model_not_found and DeploymentNotFound, but no free text.
var codePattern = regexp.MustCompile(`^[A-Za-z_]{1,64}$`)

// errorCode returns the code or type of an error in OpenAI's format, or "" if neither is safe to show.
func (c *Client) errorCode(body io.Reader) string {
	var result struct {
		Error struct {
			Code string `json:"code"`
			Type string `json:"type"`
		} `json:"error"`
	}
	_ = json.NewDecoder(io.LimitReader(body, maxResponseSize)).Decode(&result) // fields of another format stay empty

	code := cmp.Or(result.Error.Code, result.Error.Type)
	if !codePattern.MatchString(code) || c.cfg.Key != "" && strings.Contains(code, c.cfg.Key) {
		return ""
	}
	return code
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
		req.Header.Set("Api-Key", c.cfg.Key) // for Azure
	}
	return req, nil
}
