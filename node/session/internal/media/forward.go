package media

import (
	"context"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"session-manager/node/account"
	"session-manager/node/media/transfer"
)

// BuildForward builds a copy of a stored file message, which is identified by its ID and the possible JIDs of its sender. The file is
// uploaded again only if WhatsApp may delete it soon.
func (s *Service) BuildForward(
	ctx context.Context, client *whatsmeow.Client, id string, senders []string, caption string, info *waE2E.ContextInfo,
) (*waE2E.Message, error) {
	m, record, err := s.StoredMessage(ctx, id, senders...)
	if err != nil {
		return nil, err
	}
	part := attachmentOf(m)
	if part == nil {
		return nil, account.ErrNoFile
	}
	if time.Since(uploadedAt(m, record.At)) > MaxReuseAge {
		u, err := s.uploadStored(ctx, client, &account.File{Type: string(typeOf(m)), Convert: new(false)}, part, record, false)
		if err != nil {
			return nil, err
		}
		setUpload(part, &u.file)
	}
	if m.StickerMessage.GetIsLottie() { // phones play such a sticker only in this wrapper
		return &waE2E.Message{LottieStickerMessage: &waE2E.FutureProofMessage{Message: Wrap(m, "", info)}}, nil
	}
	return Wrap(m, caption, info), nil
}

// keyedFields are the optional fields of an attachment that are valid only with the media key of its upload.
var keyedFields = []protoreflect.Name{
	"streamingSidecar", "scansSidecar", "firstScanSidecar", "firstScanLength", "firstFrameSidecar", "firstFrameLength",
	"midQualityFileSHA256", "midQualityFileEncSHA256", "thumbnailDirectPath", "thumbnailSHA256", "thumbnailEncSHA256", "staticURL",
}

// setUpload points an attachment at another upload of its file. It keeps what describes the file, such as its thumbnail and waveform.
func setUpload(att attachment, f *transfer.File) {
	m := att.(proto.Message).ProtoReflect()
	fields := m.Descriptor().Fields()
	for _, name := range keyedFields {
		if field := fields.ByName(name); field != nil {
			m.Clear(field)
		}
	}
	for name, value := range map[protoreflect.Name]any{
		"URL": f.URL, "directPath": f.DirectPath, "mediaKey": f.Key, "mediaKeyTimestamp": time.Now().Unix(),
		"fileSHA256": f.SHA256, "fileEncSHA256": f.EncSHA256, "fileLength": uint64(f.Length),
	} {
		m.Set(fields.ByName(name), protoreflect.ValueOf(value))
	}
}
