package mcp

import (
	"context"
	"fmt"
	"io"
	"mime"
	"net/http"
	"net/url"
	"strings"
	"time"
	"unicode/utf8"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"session-manager/node/codes"
	"session-manager/router/call"
)

const (
	// maxFileSize is the largest file in a result, in bytes. In base64 it stays under 5 MB, a common limit of models for one image.
	maxFileSize = 3_500_000
	// maxTextFile is the largest file that is returned as text, in bytes. Clients put all of a text into the model's context.
	maxTextFile = 100_000
	// fileSlotWait is how long get_file waits for other calls to finish.
	fileSlotWait = 5 * time.Second
)

func (c *toolCall) getFile(ctx context.Context) (any, error) {
	m, err := c.message(c.args["message_id"], c.args["chat"])
	switch {
	case err != nil:
		return nil, err
	case m.Revoked != nil:
		return nil, &failure{code: codes.MessageDeleted.Name, message: "The message was deleted, so its file is withheld"}
	case m.Media == nil:
		return nil, &failure{code: codes.MediaUnknown.Name, message: "The message has no file"}
	}

	var transcriptError string
	if strings.HasPrefix(m.Media.Mimetype, "audio/ogg") {
		var transcript struct{ Text string }
		switch err := c.get("GET /messages/{id}/transcript", &transcript, "id", m.ID, "chat", m.Chat); {
		case err == nil:
			return map[string]string{"notice": notice, "transcript": transcript.Text}, nil
		case !hasCode(err, codes.TranscriptionOff):
			transcriptError = err.Error()
		}
	}

	ctx, cancel := context.WithTimeout(ctx, fileSlotWait)
	defer cancel()
	holder := c.req.CallerHolder()
	if c.files.Acquire(ctx, holder, 1) != nil {
		return nil, temporary(codes.ServerBusy)
	}
	defer c.files.Release(holder, 1)

	isPreview := m.Media.Size > maxFileSize
	if isPreview && !m.Media.Thumbnail {
		return nil, tooLarge(m.Media.Size)
	}
	data, mimetype, err := c.download(&m, isPreview)
	if err != nil {
		return nil, err
	}
	about := encode(struct {
		Notice string `json:"notice"`
		*fileInfo
		IsPreview       bool   `json:"preview_only,omitempty"`
		TranscriptError string `json:"transcript_error,omitempty"`
	}{notice, m.Media.shortened(), isPreview, transcriptError})
	uri := fmt.Sprintf("whatsapp://%d/messages/%s", c.account, url.PathEscape(m.ID))
	// The result has no structured content, because some clients would show it instead of the file.
	return &sdk.CallToolResult{Content: []sdk.Content{&sdk.TextContent{Text: string(about)}, fileContent(data, mimetype, uri)}}, nil
}

// download returns a message's file or its thumbnail, and the media type that the sender declared.
func (c *toolCall) download(m *storedMessage, thumbnail bool) (data []byte, mimetype string, err error) {
	args := argsOf("id", m.ID, "chat", m.Chat, "sender", m.From)
	if thumbnail {
		args = append(args, call.Arg{Name: "thumbnail", Value: "1"})
	}
	resp, err := c.run(call.Nested{Route: "GET /messages/{id}/media", Args: args})
	if err != nil {
		return nil, "", err
	}
	defer resp.File.Close()
	if resp.File.Size > maxFileSize { // the size in the message is only the sender's claim
		return nil, "", tooLarge(resp.File.Size)
	}
	data = make([]byte, resp.File.Size)
	if _, err := io.ReadFull(io.NewSectionReader(resp.File, 0, resp.File.Size), data); err != nil {
		return nil, "", temporary(codes.MediaBusy)
	}
	return data, resp.Type, nil
}

func tooLarge(size int64) error {
	return &failure{code: codes.MediaTooLarge.Name, advice: "Ask the user to open it on the phone.",
		message: fmt.Sprintf("The file has %d bytes, and this tool returns at most %d", size, maxFileSize)}
}

// fileContent returns a file in the form that a model can use best.
func fileContent(data []byte, declared, uri string) sdk.Content {
	// The content decides what is an image, because a model's provider rejects the whole conversation if an image has the wrong type.
	switch detected := http.DetectContentType(data); detected {
	case "image/jpeg", "image/png", "image/gif", "image/webp":
		return &sdk.ImageContent{Data: data, MIMEType: detected}
	}
	mimetype, _, _ := mime.ParseMediaType(declared)
	isText := strings.HasPrefix(mimetype, "text/") || mimetype == "application/json"
	switch {
	case strings.HasPrefix(mimetype, "audio/"):
		return &sdk.AudioContent{Data: data, MIMEType: mimetype}
	case isText && len(data) > 0 && len(data) <= maxTextFile && utf8.Valid(data):
		return &sdk.EmbeddedResource{Resource: &sdk.ResourceContents{URI: uri, MIMEType: mimetype, Text: string(data)}}
	}
	return &sdk.EmbeddedResource{Resource: &sdk.ResourceContents{URI: uri, MIMEType: mimetype, Blob: data}}
}
