package media

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"net/http"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"google.golang.org/protobuf/proto"

	"session-manager/node/account"
	"session-manager/node/lib/fair"
	"session-manager/node/media/cache"
	"session-manager/node/media/spool"
	"session-manager/node/media/transfer"
	"session-manager/node/ownership"
	"session-manager/node/payload"
)

// attachment is a message with a file.
type attachment interface {
	whatsmeow.DownloadableMessage
	GetMimetype() string
	GetFileLength() uint64
	GetMediaKeyTimestamp() int64
}

// transferKinds maps whatsmeow's media types, which select the encryption keys, to those of package transfer.
var transferKinds = map[whatsmeow.MediaType]transfer.Kind{
	whatsmeow.MediaImage: transfer.Image, whatsmeow.MediaVideo: transfer.Video, whatsmeow.MediaAudio: transfer.Audio,
	whatsmeow.MediaDocument: transfer.Document,
}

// cacheTTL returns how long a downloaded file is cached. Under a plan's retention, it is the hour by which the other copies of a message
// can outlive it.
func cacheTTL(plan account.Plan) time.Duration {
	if plan.RetentionSeconds > 0 {
		return time.Hour
	}
	return 24 * time.Hour
}

// Fetch returns the file of an account's message, which is given as protobuf. It needs no session, because the path in
// the message is signed. It fails with ErrNoFile, a *GoneError, ErrFileGone, ErrFileTooLarge, ErrFetchFailed or
// ErrMediaBusy.
func (sh *Shared) Fetch(ctx context.Context, c ownership.Cliente, settings account.Settings, message []byte) (*account.ReceivedFile,
	error) {
	att := parseAttachment(message)
	if att == nil || att.GetDirectPath() == "" {
		return nil, account.ErrNoFile
	}
	key := cacheKey(c, att)
	holder := fair.HolderOf(withAccount(ctx, c)) // the download outlives ctx
	source := settings.Proxy + " " + att.GetDirectPath()
	f, err := sh.cache.Get(ctx, key, source, cacheTTL(settings.Plan), func(ctx context.Context) (cache.Source, error) {
		return sh.download(fair.WithHolder(ctx, holder), settings, att)
	})
	switch {
	case err != nil && ctx.Err() != nil:
		return nil, fmt.Errorf("%w: %s", account.ErrFetchFailed, account.OnNode("the download is still in progress", sh.Config.Node))
	case err != nil:
		return nil, err
	}
	file, err := Describe(message)
	if err != nil {
		return nil, err
	}
	file.ReaderAt, file.Release, file.Size = f, f.Close, f.Size()
	return file, nil
}

// Describe returns the metadata of the file of a message, which is given as protobuf, or ErrNoFile.
func Describe(message []byte) (*account.ReceivedFile, error) {
	att := parseAttachment(message)
	if att == nil {
		return nil, account.ErrNoFile
	}
	return &account.ReceivedFile{
		Size: int64(att.GetFileLength()), SHA256: hex.EncodeToString(att.GetFileSHA256()), Mimetype: att.GetMimetype(),
		Filename: downloadName(att),
	}, nil
}

// Drop deletes the file of an account's message from the cache.
func (sh *Shared) Drop(c ownership.Cliente, message []byte) {
	if att := parseAttachment(message); att != nil {
		sh.cache.Drop(cacheKey(c, att))
	}
}

// DropFilesOf deletes all files of the accounts from the cache.
func (sh *Shared) DropFilesOf(accounts []ownership.Cliente) {
	ids := make([]int64, len(accounts))
	for i, c := range accounts {
		ids[i] = int64(c)
	}
	sh.cache.DropAccounts(ids)
}

// HasCachedFiles reports whether any file is cached or being downloaded.
func (sh *Shared) HasCachedFiles() bool { return !sh.cache.IsEmpty() }

// Cache returns the cache of downloaded files.
func (sh *Shared) Cache() *cache.Cache { return sh.cache }

// cacheKey returns the cache key of a message's file.
func cacheKey(c ownership.Cliente, att attachment) cache.Key {
	return cache.KeyOf(int64(c), att.GetMediaKey(), att.GetFileSHA256(), att.GetFileEncSHA256())
}

// download gets a file from WhatsApp's media hosts.
func (sh *Shared) download(ctx context.Context, settings account.Settings, att attachment) (cache.Source, error) {
	release, err := acquire(ctx, sh.downloads)
	if err != nil {
		return nil, err
	}
	defer release()
	transport := sh.node.HTTP.Transport
	if settings.Proxy != "" {
		proxied, err := sh.node.Transport(settings.Proxy, settings.ProxyTrusted)
		if err != nil {
			return nil, fmt.Errorf("%w: %v", account.ErrFetchFailed, err)
		}
		transport = proxied
	}
	httpClient := &http.Client{Transport: transport}
	if settings.Proxy != "" {
		defer httpClient.CloseIdleConnections()
	}
	local, err := sh.Config.Spool.Open(fair.HolderOf(ctx))
	if err != nil {
		return nil, account.MediaBusy(err)
	}
	downloader := transfer.Client{HTTP: httpClient, Limit: sh.Config.MaxSize}
	start := time.Now()
	err = downloader.Download(ctx, transfer.Hosts, transfer.File{
		Kind: transferKinds[whatsmeow.GetMediaType(att)], DirectPath: att.GetDirectPath(), Key: att.GetMediaKey(),
		SHA256: att.GetFileSHA256(), EncSHA256: att.GetFileEncSHA256(), Length: int64(att.GetFileLength()),
	}, local)
	sh.countTransfer(settings, start, err)
	if err == nil {
		return local, nil
	}
	_ = local.Close()
	unavailable, isHostError := errors.AsType[*transfer.Unavailable](err)
	switch {
	case errors.Is(err, spool.ErrFull):
		return nil, account.MediaBusy(err)
	case errors.Is(err, transfer.ErrGone), isHostError && errors.Is(unavailable, transfer.ErrDamaged): // the phone may have a good copy
		return nil, &account.GoneError{Command: account.Reupload{Path: att.GetDirectPath()}}
	case errors.Is(err, transfer.ErrDamaged): // the sender uploaded a damaged file
		return nil, account.ErrFileGone
	case errors.Is(err, transfer.ErrTooLarge):
		return nil, account.ErrFileTooLarge
	}
	return nil, fmt.Errorf("%w: %s", account.ErrFetchFailed, sh.reportFailure("downloading a file from WhatsApp failed", err.Error()))
}

// parseAttachment returns the attachment of a message that is given as protobuf, or nil if it has none.
func parseAttachment(message []byte) attachment {
	var m waE2E.Message
	if message == nil || proto.Unmarshal(message, &m) != nil {
		return nil
	}
	return attachmentOf(payload.FileOf(&m))
}

// attachmentOf returns the attachment of a message in the form that payload.FileOf returns and file records store, or
// nil.
func attachmentOf(m *waE2E.Message) attachment {
	switch {
	case m == nil:
	case m.ImageMessage != nil:
		return m.ImageMessage
	case m.VideoMessage != nil:
		return m.VideoMessage
	case m.PtvMessage != nil:
		return m.PtvMessage
	case m.AudioMessage != nil:
		return m.AudioMessage
	case m.StickerMessage != nil:
		return m.StickerMessage
	case m.DocumentMessage != nil:
		return m.DocumentMessage
	}
	return nil
}

// Thumbnail returns the thumbnail of a message's file, or ErrNoFile.
func Thumbnail(message []byte) (*account.ReceivedFile, error) {
	att, _ := parseAttachment(message).(interface{ GetJPEGThumbnail() []byte })
	if att == nil || len(att.GetJPEGThumbnail()) == 0 {
		return nil, account.ErrNoFile
	}
	picture := att.GetJPEGThumbnail()
	sum := sha256.Sum256(picture)
	return &account.ReceivedFile{
		ReaderAt: bytes.NewReader(picture), Size: int64(len(picture)), SHA256: hex.EncodeToString(sum[:]), Mimetype: "image/jpeg",
		Filename: generatedName("thumbnail", sum[:]) + ".jpg",
	}, nil
}
