package phone

import (
	"fmt"
	"time"

	"go.mau.fi/whatsmeow/proto/waMmsRetry"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/util/gcmutil"
	"go.mau.fi/whatsmeow/util/hkdfutil"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/server"
	"session-manager/bench/emulator/stanza"
)

// WhatsApp deletes media after a few weeks. Phones keep their copies, and upload one again when a linked device
// requests it.

// ReuploadPolicy configures how a phone responds to re-upload requests.
type ReuploadPolicy struct {
	// Available defaults to true. While it is false, the phone is off and defers its responses.
	Available *bool `json:"available,omitempty"`
	// Code is the error to respond with: 2 for a missing file, or 3 for an undecryptable request. Zero uploads the
	// file.
	Code int `json:"code,omitempty"`
	// ErrorWithPath makes the response report an error but still include the file's path.
	ErrorWithPath bool `json:"error_with_path,omitempty"`
}

// Error codes in re-upload responses.
const (
	codeNotFound        = int(waMmsRetry.MediaRetryNotification_NOT_FOUND)
	codeDecryptionError = int(waMmsRetry.MediaRetryNotification_DECRYPTION_ERROR)
)

// SetReuploadPolicy sets how a phone responds to re-upload requests.
func (ps *Phones) SetReuploadPolicy(number string, r ReuploadPolicy) error {
	p, err := ps.find(number)
	if err != nil {
		return err
	}
	if r.Code != 0 && r.Code != codeNotFound && r.Code != codeDecryptionError {
		return fmt.Errorf("%w: code %d: want 2 or 3", server.ErrBadInput, r.Code)
	}
	p.mu.Lock()
	p.reuploads = r
	var waiting []node
	if r.available() {
		waiting, p.pendingReuploads = p.pendingReuploads, nil
	}
	p.mu.Unlock()
	for _, n := range waiting {
		p.Deliver(n)
	}
	return nil
}

func (r ReuploadPolicy) available() bool { return r.Available == nil || *r.Available }

// handleReupload handles a linked device's request to upload a message's file again.
func (p *Phone) handleReupload(n *node) {
	p.mu.Lock()
	policy := p.reuploads
	if !policy.available() {
		p.pendingReuploads = append(p.pendingReuploads, *n)
		p.mu.Unlock()
		return
	}
	rmr, _ := stanza.Child(n, "rmr")
	if rmr == nil {
		p.mu.Unlock()
		p.reuploadChunk(n)
		return
	}
	id := stanza.Text(n, "id")
	file, known := p.findFile(rmr, id)
	p.mu.Unlock()

	resp := &waMmsRetry.MediaRetryNotification{StanzaID: &id, Result: waMmsRetry.MediaRetryNotification_SUCCESS.Enum()}
	code := policy.Code
	if policy.ErrorWithPath {
		resp.Result = waMmsRetry.MediaRetryNotification_GENERAL_ERROR.Enum()
	}
	key := reuploadKey(file.key)
	if code == 0 {
		path, err := p.media.Reupload(file.path)
		resp.DirectPath = &path
		if !known || err != nil {
			code = codeNotFound
		} else if !validReuploadRequest(n, key, id) {
			code = codeDecryptionError
		}
	}
	content := node{Tag: "error", Attrs: attrs{"code": code}}
	if code == 0 {
		plain, err := proto.Marshal(resp)
		if err != nil {
			return
		}
		iv := random(ivSize)
		encrypted, err := gcmutil.Encrypt(key, iv, plain, []byte(id))
		if err != nil {
			return
		}
		content = node{Tag: "encrypt", Content: []node{{Tag: "enc_p", Content: encrypted}, {Tag: "enc_iv", Content: iv}}}
	}
	p.server.Deliver(stanza.JID(n, "from"), node{Tag: "notification", Content: []node{content, *rmr},
		Attrs: attrs{"type": "mediaretry", "id": id, "from": p.self.PN, "t": time.Now().Unix()}})
}

func reuploadKey(mediaKey []byte) []byte {
	return hkdfutil.SHA256(mediaKey, nil, []byte("WhatsApp Media Retry Notification"), 32)
}

// findFile returns the file of a message. rmr identifies the chat and, in a group, the author. The caller holds p.mu.
func (p *Phone) findFile(rmr *node, id string) (mediaRef, bool) {
	author := stanza.JID(rmr, "jid")
	if by := stanza.JID(rmr, "participant"); author.Server == types.GroupServer {
		author = by
	}
	if stanza.Text(rmr, "from_me") == "true" {
		if m := p.sent[id]; m != nil {
			f, _, ok := mediaRefOf(m.message)
			return f, ok
		}
		author = p.self.LID
	}
	if person, ok := p.server.Owner(author); ok {
		author = person.LID
	}
	f, ok := p.files[messageKey{author.User, id}]
	return f, ok
}

// validReuploadRequest reports whether a request is encrypted with the file's key and names its message.
func validReuploadRequest(n *node, key []byte, id string) bool {
	request, _ := stanza.Child(n, "encrypt")
	if request == nil {
		return false
	}
	plain, err := openGCM(key, stanza.ChildBytes(request, "enc_iv"), stanza.ChildBytes(request, "enc_p"), []byte(id))
	var receipt waMmsRetry.ServerErrorReceipt
	return err == nil && proto.Unmarshal(plain, &receipt) == nil && receipt.GetStanzaID() == id
}
