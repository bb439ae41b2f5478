package transfer

import (
	"fmt"

	"go.mau.fi/whatsmeow/util/hkdfutil"
)

// Kind is the media type of a file at the hosts. It is an input to key derivation, so a file can't be decrypted as
// another kind.
type Kind string

// The kinds, as they appear in upload paths.
const (
	Image       Kind = "image" // and stickers
	Video       Kind = "video" // and GIFs and video notes, which are MP4 as well
	Audio       Kind = "audio" // and voice notes
	Document    Kind = "document"
	LinkPreview Kind = "thumbnail-link"
	History     Kind = "md-msg-hist" // a chunk of an account's history
)

// hkdfInfo holds the HKDF info string of each kind.
var hkdfInfo = map[Kind]string{
	Image:       "WhatsApp Image Keys",
	Video:       "WhatsApp Video Keys",
	Audio:       "WhatsApp Audio Keys",
	Document:    "WhatsApp Document Keys",
	LinkPreview: "WhatsApp Link Thumbnail Keys",
	History:     "WhatsApp History Keys",
}

// File holds the attributes of a file that a message carries. A download needs its kind, path, key and hashes.
type File struct {
	Kind       Kind
	DirectPath string // signed path, valid on any host
	URL        string // only for outgoing messages, since old clients need it; never fetched, because senders control it
	Handle     string // identifies an upload for a channel; the post must name it
	Key        []byte
	SHA256     []byte // hash of the plaintext
	EncSHA256  []byte // hash of the encrypted file
	Length     int64  // size of the plaintext in bytes; untrusted in a received message
}

// isEncrypted reports whether the hosts have the file in encrypted form. Key doesn't tell, because the message of an unencrypted file may
// have one too.
func (f File) isEncrypted() bool { return len(f.EncSHA256) > 0 }

// keys holds the keys that are derived from a file's media key.
type keys struct{ iv, cipher, mac []byte }

func deriveKeys(key []byte, kind Kind) (keys, error) {
	info := hkdfInfo[kind]
	if info == "" {
		return keys{}, fmt.Errorf("unknown media type %q", kind)
	}
	b := hkdfutil.SHA256(key, nil, []byte(info), 112)
	return keys{iv: b[:16], cipher: b[16:48], mac: b[48:80]}, nil
}
