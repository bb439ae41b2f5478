package media

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"net/http"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"google.golang.org/protobuf/proto"

	"session-manager/node/account"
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

// kindsOfKeys translates whatsmeow's names of kinds, by which files are encrypted.
var kindsOfKeys = map[whatsmeow.MediaType]transfer.Kind{
	whatsmeow.MediaImage: transfer.Image, whatsmeow.MediaVideo: transfer.Video, whatsmeow.MediaAudio: transfer.Audio,
	whatsmeow.MediaDocument: transfer.Document,
}

// Fetch returns the file of an account's message, which is given as protobuf. It needs no session: the path that the message has is signed.
// Its errors are ErrNoFile, a *GoneError, ErrFileGone, ErrFileTooLarge, ErrFetchFailed and ErrMediaBusy.
func (sh *Shared) Fetch(ctx context.Context, c ownership.Cliente, set account.Settings, message []byte) (*account.Received, error) {
	from := attachedTo(message)
	if from == nil || from.GetDirectPath() == "" {
		return nil, account.ErrNoFile
	}
	key := keyOf(from)
	way := set.Proxy + " " + from.GetDirectPath()
	f, err := sh.cache.Get(ctx, key, way, func(ctx context.Context) (cache.Source, error) {
		return sh.download(ctx, c, set, from)
	})
	switch {
	case err != nil && ctx.Err() != nil:
		return nil, fmt.Errorf("%w: it is still on its way", account.ErrFetchFailed)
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

// Describe returns the file of a message, which is given as protobuf, without its content, or ErrNoFile.
func Describe(message []byte) (*account.Received, error) {
	from := attachedTo(message)
	if from == nil {
		return nil, account.ErrNoFile
	}
	return &account.Received{
		Size: int64(from.GetFileLength()), SHA256: hex.EncodeToString(from.GetFileSHA256()), Mimetype: from.GetMimetype(),
		Filename: downloadName(from),
	}, nil
}

// Drop deletes the file of a message from the cache.
func (sh *Shared) Drop(message []byte) {
	if from := attachedTo(message); from != nil {
		sh.cache.Drop(keyOf(from))
	}
}

// keyOf returns the name of a message's file in the cache.
func keyOf(from attachment) cache.Key {
	return cache.KeyOf(from.GetMediaKey(), from.GetFileSHA256(), from.GetFileEncSHA256())
}

// download gets a file from WhatsApp's media hosts.
func (sh *Shared) download(ctx context.Context, c ownership.Cliente, set account.Settings, from attachment) (cache.Source, error) {
	done, err := sh.downloads.take(ctx, c)
	if err != nil {
		return nil, account.ErrMediaBusy
	}
	defer done()
	way := sh.node.HTTP.Transport
	if set.Proxy != "" {
		own, err := sh.node.Transport(set.Proxy, set.ProxyTrusted)
		if err != nil {
			return nil, fmt.Errorf("%w: %v", account.ErrFetchFailed, err)
		}
		way = own
	}
	through := &http.Client{Transport: way}
	if set.Proxy != "" {
		defer through.CloseIdleConnections()
	}
	local, err := sh.Config.Spool.Open(c.String())
	if err != nil {
		return nil, fmt.Errorf("%w: %v", account.ErrMediaBusy, err)
	}
	with := transfer.Client{HTTP: through, Limit: sh.Config.MaxSize}
	err = with.Download(ctx, transfer.Hosts, transfer.File{
		Kind: kindsOfKeys[whatsmeow.GetMediaType(from)], DirectPath: from.GetDirectPath(), Key: from.GetMediaKey(),
		SHA256: from.GetFileSHA256(), EncSHA256: from.GetFileEncSHA256(), Length: int64(from.GetFileLength()),
	}, local)
	if err == nil {
		return local, nil
	}
	_ = local.Close()
	unavailable, ofHosts := errors.AsType[*transfer.Unavailable](err)
	switch {
	case errors.Is(err, spool.ErrFull):
		return nil, fmt.Errorf("%w: %v", account.ErrMediaBusy, err)
	case errors.Is(err, transfer.ErrGone), ofHosts && errors.Is(unavailable, transfer.ErrDamaged): // the phone may have a good copy
		return nil, &account.GoneError{Ask: account.Reupload{Path: from.GetDirectPath()}}
	case errors.Is(err, transfer.ErrDamaged): // by its sender
		return nil, account.ErrFileGone
	case errors.Is(err, transfer.ErrTooLarge):
		return nil, account.ErrFileTooLarge
	}
	return nil, fmt.Errorf("%w: %v", account.ErrFetchFailed, err)
}

// attachedTo returns the part with the file of a message, which is given as protobuf. It returns nil if there is none.
func attachedTo(message []byte) attachment {
	var m waE2E.Message
	if message == nil || proto.Unmarshal(message, &m) != nil {
		return nil
	}
	return attached(payload.FileOf(&m))
}

// attached returns the file of a message as payload.FileOf returns it and file records store it, or nil.
func attached(m *waE2E.Message) attachment {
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

// Thumbnail returns the small picture of a message's file, or ErrNoFile.
func Thumbnail(message []byte) (*account.Received, error) {
	from, _ := attachedTo(message).(interface{ GetJPEGThumbnail() []byte })
	if from == nil || len(from.GetJPEGThumbnail()) == 0 {
		return nil, account.ErrNoFile
	}
	picture := from.GetJPEGThumbnail()
	sum := sha256.Sum256(picture)
	return &account.Received{
		ReaderAt: bytes.NewReader(picture), Size: int64(len(picture)), SHA256: hex.EncodeToString(sum[:]), Mimetype: "image/jpeg",
		Filename: generatedName("thumbnail", sum[:]) + ".jpg",
	}, nil
}
