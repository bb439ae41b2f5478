// Package media serves the files of messages: GET /messages/{id}/media, and the operations on media IDs that the Cloud API's routes use.
// Any node downloads a file. Uploads, transcriptions, and requests to the phone for an expired file, run at the account's owner.
package media

import (
	"cmp"
	"context"
	"errors"
	"mime"
	"net/http"
	"slices"
	"strings"

	"session-manager/node/account"
	"session-manager/node/cloudapi"
	"session-manager/node/codes"
	"session-manager/node/ownership"
	"session-manager/router/api"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
	"session-manager/router/keys"
)

// Handler serves files.
type Handler struct {
	api   *api.Handler
	files Files
}

// New returns a Handler that reads from files, and reaches owners through base.
func New(base *api.Handler, files Files) *Handler { return &Handler{base, files} }

// Wire numbers of the actions that only nodes request.
const (
	reuploadNumber   = 28
	uploadNumber     = 51
	transcribeNumber = 101
)

// Routes returns the rows of the route table for files.
func (h *Handler) Routes() []call.Action {
	return []call.Action{
		{Name: "media", Route: "GET /messages/{id}/media", Scope: keys.Read, Flags: call.Slow, Query: "sender chat thumbnail download",
			Local: h.Media},
		{Name: "transcript", Route: "GET /messages/{id}/transcript", Scope: keys.Read, Flags: call.Slow, Query: "sender chat",
			Local: h.Transcript},
		{Name: "transcript", Number: transcribeNumber, Flags: call.Slow | call.Sessionless, Owner: h.transcribe},
		{Name: "upload", Number: uploadNumber, Flags: call.Slow | call.MustExist | call.AcceptsFile, Owner: h.upload},
		{Name: "reupload", Number: reuploadNumber, Flags: call.Slow | call.MustExist, Owner: h.reupload},
	}
}

// Files reads the files of messages. Its errors are account.ErrNoFile, ErrFileTooLarge, ErrFetchFailed, ErrMediaBusy,
// ErrFileGone, *account.GoneError, and errors of the store.
type Files interface {
	File(ctx context.Context, c ownership.Cliente, of account.FileRef) (*account.ReceivedFile, error)
	Thumbnail(ctx context.Context, c ownership.Cliente, of account.FileRef) (*account.ReceivedFile, error)
	// FileOf resolves a media ID to its message.
	FileOf(ctx context.Context, id cloudapi.MediaID) (account.FileRef, error)
	// Describe returns a file's metadata without its content.
	Describe(ctx context.Context, c ownership.Cliente, of account.FileRef) (*account.ReceivedFile, error)
	// Drop removes a file from this node's cache. For an upload, it also deletes the keys.
	Drop(ctx context.Context, id cloudapi.MediaID) error
}

// Media handles GET /messages/{id}/media, which returns a message's file or thumbnail.
func (h *Handler) Media(ctx context.Context, req *call.Request) call.Response {
	of := account.FileRef{MessageID: req.Arg("id")}
	if !account.IsMessageID(of.MessageID) {
		return req.Reject(codes.MediaUnknown)
	}
	thumbnail, thumbnailErr := rest.BoolArg(req, "thumbnail")
	download, downloadErr := rest.BoolArg(req, "download")
	if err := cmp.Or(thumbnailErr, downloadErr); err != nil {
		return h.rejectFile(req, err)
	}

	senders, chats := []string{""}, []string{""} // a number can have several national forms
	var err error
	if sender := req.Arg("sender"); sender != "" {
		if _, err = h.api.Person(sender); err == nil {
			senders, err = h.api.StoredChat(sender)
		}
	}
	if chat := req.Arg("chat"); chat != "" && err == nil {
		chats, err = h.api.StoredChat(chat)
	}
	if err != nil {
		return req.Reject(codes.InvalidRecipient, err.Error())
	}
	if req.Chats != nil && req.Arg("chat") == "" {
		if chats, err = h.api.AllowedChatsOf(ctx, req, of.MessageID); err != nil {
			return h.rejectFile(req, err)
		}
	}
	chats = slices.DeleteFunc(chats, func(jid string) bool { return !req.AllowsChat(jid) }) // the other form may be another person's
	if len(chats) == 0 {
		return req.Reject(codes.MediaUnknown)
	}
	var f *account.ReceivedFile
search:
	for _, of.Sender = range senders {
		for _, of.Chat = range chats {
			if f, err = h.file(ctx, req, of, thumbnail); !errors.Is(err, account.ErrNoFile) {
				break search
			}
		}
	}
	if err != nil {
		return h.rejectFile(req, err)
	}
	f.Mimetype = mediaType(f.Mimetype)
	f.Inline = !download && isInlineSafe(f.Mimetype)
	return call.Response{Status: http.StatusOK, Type: f.Mimetype, File: f}
}

// file returns a file, or its thumbnail.
func (h *Handler) file(ctx context.Context, req *call.Request, of account.FileRef, thumbnail bool) (*account.ReceivedFile, error) {
	if thumbnail {
		return h.files.Thumbnail(ctx, req.Cliente, of)
	}
	return h.fetch(ctx, req, of)
}

// fetch returns a file. If WhatsApp has deleted it, the account's owner asks the phone for it.
func (h *Handler) fetch(ctx context.Context, req *call.Request, of account.FileRef) (*account.ReceivedFile, error) {
	f, err := h.files.File(ctx, req.Cliente, of)
	gone, ok := errors.AsType[*account.GoneError](err)
	if !ok {
		return f, err
	}
	switch h.requestReupload(req, &gone.Command).Status {
	case http.StatusNoContent:
		f, err = h.files.File(ctx, req.Cliente, of)
		if _, again := errors.AsType[*account.GoneError](err); !again {
			return f, err
		}
	case http.StatusGone:
		return nil, err
	}
	return nil, account.ErrPhoneOffline
}

// rejectFile maps the error of a file request to a response.
func (h *Handler) rejectFile(req *call.Request, err error) call.Response {
	switch {
	case errors.Is(err, account.ErrFileGone):
		return req.Reject(codes.MediaGone)
	case errors.Is(err, account.ErrFetchFailed):
		return req.Reject(codes.WhatsAppUnavailable, "Downloading the file from WhatsApp failed; retry: "+err.Error())
	}
	return rest.RejectError(h.api.Log, req, err)
}

// mediaType returns the type that the sender declared if it is valid in a header, and application/octet-stream
// otherwise.
func mediaType(declared string) string {
	if _, _, err := mime.ParseMediaType(declared); err != nil ||
		strings.IndexFunc(declared, func(c rune) bool { return c < ' ' || c > '~' }) >= 0 {
		return "application/octet-stream"
	}
	return declared
}

// isInlineSafe reports whether browsers can display a file of this type without executing anything in it.
func isInlineSafe(mimetype string) bool {
	name, _, _ := mime.ParseMediaType(mimetype)
	switch name {
	case "image/jpeg", "image/png", "image/webp", "image/gif", "video/mp4", "video/3gpp", "video/webm",
		"audio/aac", "audio/amr", "audio/mp4", "audio/mpeg", "audio/ogg":
		return true
	}
	return false
}
