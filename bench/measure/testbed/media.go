package testbed

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"mime/multipart"

	"session-manager/bench/testkit/upload"
	"session-manager/node/ownership"
)

// SendMedia has the i-th account send a file as a type, such as "image", through the first node. key must be unique.
func (a *Accounts) SendMedia(ctx context.Context, client *upload.Client, i int, key, fileType string, content []byte) error {
	var encoded bytes.Buffer
	form := multipart.NewWriter(&encoded)
	if err := errors.Join(form.WriteField("to", a.recipientOf(i)), form.WriteField("type", fileType)); err != nil {
		return err
	}
	part, err := form.CreateFormFile("file", key)
	if err != nil {
		return err
	}
	if _, err := part.Write(content); err != nil {
		return err
	}
	if err := form.Close(); err != nil {
		return err
	}
	body := upload.Text(encoded.Bytes())
	body.Type = form.FormDataContentType()
	request := upload.Request{Cliente: ownership.Cliente(i + 1), Key: key, Body: body}
	if _, err := client.Send(ctx, request, a.FirstNode().URL()); err != nil {
		return fmt.Errorf("%s: %w", key, err)
	}
	return nil
}

// CheckShown returns an error unless the phones show exactly want files of a type, and have no problem with any of them.
func (a *Accounts) CheckShown(ctx context.Context, fileType string, want int) error {
	if err := a.AwaitQuiet(ctx); err != nil {
		return err
	}
	shown := 0
	for _, number := range a.Friends {
		inbox, err := a.Emulator.Inbox(ctx, number)
		if err != nil {
			return err
		}
		for _, m := range inbox {
			if m.Type != fileType || m.File == nil {
				continue
			}
			if shown++; m.File.Problem != "" {
				return fmt.Errorf("%s %s: %s", fileType, m.ID, m.File.Problem)
			}
		}
	}
	if shown != want {
		return fmt.Errorf("the phones show %d files of the type %s, want %d", shown, fileType, want)
	}
	return nil
}
