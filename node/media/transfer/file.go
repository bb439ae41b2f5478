package transfer

import (
	"fmt"

	"go.mau.fi/whatsmeow/util/hkdfutil"
)

// Kind is a kind of file to the media hosts. It is part of the key: a file that is opened as another kind does not decrypt.
type Kind string

// The kinds, as the paths of uploads name them.
const (
	Image       Kind = "image" // and stickers
	Video       Kind = "video" // and GIFs and video notes, which are MP4 as well
	Audio       Kind = "audio" // and voice notes
	Document    Kind = "document"
	LinkPreview Kind = "thumbnail-link"
	History     Kind = "md-msg-hist" // a chunk of an account's history
)

// purposes are what keys are derived for.
var purposes = map[Kind]string{
	Image:       "WhatsApp Image Keys",
	Video:       "WhatsApp Video Keys",
	Audio:       "WhatsApp Audio Keys",
	Document:    "WhatsApp Document Keys",
	LinkPreview: "WhatsApp Link Thumbnail Keys",
	History:     "WhatsApp History Keys",
}

// File is what a message says of a file. All of it but Kind and URL is needed to download it.
type File struct {
	Kind       Kind
	DirectPath string // on any of the hosts, with its signature
	URL        string // for the message alone, since old clients want it; strangers write theirs, so it is never fetched
	Key        []byte
	SHA256     []byte // of the file
	EncSHA256  []byte // of what lies at the hosts
	Length     int64  // bytes of the file; when somebody else says so, it may be wrong
}

// keys are derived from a file's key.
type keys struct{ iv, cipher, mac []byte }

func derive(key []byte, kind Kind) (keys, error) {
	purpose := purposes[kind]
	if purpose == "" {
		return keys{}, fmt.Errorf("%q is no kind of file", kind)
	}
	b := hkdfutil.SHA256(key, nil, []byte(purpose), 112)
	return keys{iv: b[:16], cipher: b[16:48], mac: b[48:80]}, nil
}
