package main

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime/multipart"
	"net/http"
	"os"
	"path/filepath"
	"syscall"
)

type sendCmd struct {
	Account        accountID `arg:""`
	Number         string    `arg:""`
	Text           string    `arg:"" optional:""`
	File           string    `env:"-"`
	Type           string    `env:"-" enum:",auto,image,video,audio,voice,sticker,document" default:""`
	IdempotencyKey string    `env:"-"`
	jsonFlag
	remote
}

// Run sends one message and prints its ID. Every send has an idempotency key, so that it can be retried if the outcome is unknown.
func (c *sendCmd) Run(ctx context.Context, s streams) error {
	key := cmp.Or(c.IdempotencyKey, "cli-"+rand.Text())
	r, header := c.forAccount(c.Account), http.Header{"Idempotency-Key": {key}}
	var body io.Reader
	switch {
	case c.File != "":
		file, err := os.Open(c.File)
		if err != nil {
			return usageError{fmt.Errorf("--file: %w", err)}
		}
		defer file.Close()
		if body, err = c.form(file, header); err != nil {
			return usageError{fmt.Errorf("--file: %w", err)}
		}
	case c.Type != "":
		return usageError{errors.New("--type: requires --file")}
	case c.Text == "":
		return usageError{errors.New("nothing to send; pass a text or --file")}
	default:
		text, err := json.Marshal(map[string]string{"to": c.Number, "message": c.Text})
		if err != nil {
			return err
		}
		body = bytes.NewReader(text)
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, r.timeout) // an upload has no such limit, because its duration depends on the file
		defer cancel()
	}
	var raw json.RawMessage
	if err := r.exchange(ctx, http.MethodPost, "/send", header, body, &raw); err != nil {
		if mayHaveBeenSent(err) {
			return fmt.Errorf("%w. The message may have been sent; to retry without a duplicate, add --idempotency-key %s", err, key)
		}
		return err
	}
	if c.JSON {
		return printJSON(s.out, raw)
	}
	var sent struct {
		ID string `json:"message_id"`
	}
	if err := json.Unmarshal(raw, &sent); err != nil {
		return err
	}
	_, err := fmt.Fprintln(s.out, "Sent message", sent.ID)
	return err
}

// mayHaveBeenSent reports whether err leaves the outcome of a send unknown.
func mayHaveBeenSent(err error) bool {
	if failure, ok := errors.AsType[*apiError](err); ok {
		return failure.status >= http.StatusInternalServerError && failure.status != http.StatusServiceUnavailable
	}
	_, isUsage := errors.AsType[usageError](err)
	return !isUsage && !errors.Is(err, syscall.ECONNREFUSED)
}

// form returns a multipart body that streams file, and sets its content type in header.
func (c *sendCmd) form(file *os.File, header http.Header) (io.Reader, error) {
	stat, err := file.Stat()
	if err != nil {
		return nil, err
	}
	if !stat.Mode().IsRegular() {
		return nil, fmt.Errorf("%s is not a regular file", c.File)
	}
	if stat.Size() == 0 {
		return nil, errors.New("the file is empty")
	}

	// Writes to a bytes.Buffer can't fail.
	var envelope bytes.Buffer
	form := multipart.NewWriter(&envelope)
	_ = form.WriteField("to", c.Number)
	_ = form.WriteField("type", cmp.Or(c.Type, "auto"))
	if c.Text != "" {
		_ = form.WriteField("caption", c.Text)
	}
	_, _ = form.CreateFormFile("file", filepath.Base(c.File))
	split := envelope.Len()
	_ = form.Close()
	header.Set("Content-Type", form.FormDataContentType())
	header.Set("Expect", "100-continue") // lets the node reject the request before the upload
	return io.MultiReader(bytes.NewReader(envelope.Bytes()[:split]), file, bytes.NewReader(envelope.Bytes()[split:])), nil
}
