package baileys

import (
	"encoding/base64"
	"strconv"
	"strings"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/util/keys"
	"google.golang.org/protobuf/proto"
)

// maxPreKeyID is the highest pre-key ID that WhatsApp supports.
const maxPreKeyID = 1<<24 - 1

// putPreKeys emits the one-time keys that new contacts use to start a session.
func (c *conversion) putPreKeys() error {
	last := uint64(0)
	for _, f := range c.files[preKeys] {
		var key keyPair
		id, err := strconv.ParseUint(f.id, 10, 32)
		if !c.read(f, &key) {
			continue
		}
		if err != nil || id > maxPreKeyID || len(key.Private) != 32 {
			c.damaged(f)
			continue
		}
		last = max(last, id)
		if err := c.putPreKey(id, key.Private); err != nil {
			return err
		}
	}
	// whatsmeow continues after the highest stored ID. If that key was used or lost, add a new one so that old IDs
	// aren't reused.
	if next := uint64(c.creds.NextPreKeyID); next > last+1 && next <= maxPreKeyID {
		return c.putPreKey(next, keys.NewKeyPair().Priv[:])
	}
	return nil
}

func (c *conversion) putPreKey(id uint64, private []byte) error {
	c.preKeys++
	return c.row("pre_keys", c.creds.jid.String(), int64(id), private, id < uint64(c.creds.FirstUnuploadedPreKeyID))
}

// putSyncKeys emits the keys of the app state that the account's devices share, such as the address book.
func (c *conversion) putSyncKeys() error {
	for _, f := range c.files[syncKeys] {
		var key struct {
			KeyData     data   `json:"keyData"`
			Timestamp   number `json:"timestamp"`
			Fingerprint struct {
				RawID         uint32   `json:"rawId"`
				CurrentIndex  uint32   `json:"currentIndex"`
				DeviceIndexes []uint32 `json:"deviceIndexes"`
			} `json:"fingerprint"`
		}
		id, err := base64.StdEncoding.DecodeString(strings.ReplaceAll(f.id, "__", "/"))
		if !c.read(f, &key) {
			continue
		}
		if err != nil || len(key.KeyData) == 0 {
			c.damaged(f)
			continue
		}
		fingerprint, err := proto.Marshal(&waE2E.AppStateSyncKeyFingerprint{
			RawID: &key.Fingerprint.RawID, CurrentIndex: &key.Fingerprint.CurrentIndex, DeviceIndexes: key.Fingerprint.DeviceIndexes,
		})
		if err != nil {
			return err
		}
		err = c.row("app_state_sync_keys", c.creds.jid.String(), id, []byte(key.KeyData), int64(key.Timestamp), fingerprint)
		if err != nil {
			return err
		}
	}
	return nil
}

// putTokens emits the privacy tokens that allow the account to message its contacts.
func (c *conversion) putTokens() error {
	for _, f := range c.files[tokens] {
		if f.id == "__index" { // an index of the other files
			continue
		}
		var token struct {
			Token           data    `json:"token"`
			Timestamp       number  `json:"timestamp"`
			SenderTimestamp *number `json:"senderTimestamp"`
		}
		jid, err := types.ParseJID(f.id)
		if !c.read(f, &token) {
			continue
		}
		if err != nil || jid.User == "" {
			c.damaged(f)
			continue
		}
		if len(token.Token) == 0 { // the token has expired
			continue
		}
		var sent any
		if token.SenderTimestamp != nil {
			sent = int64(*token.SenderTimestamp)
		}
		if err := c.row("privacy_tokens", c.creds.jid.String(), jid.String(), []byte(token.Token), int64(token.Timestamp), sent); err != nil {
			return err
		}
	}
	return nil
}

const reverseSuffix = "_reverse" // marks a file that maps a LID to a phone number

// readLIDs loads the mapping from phone numbers to LIDs.
func (c *conversion) readLIDs() {
	c.lids = make(map[string]string)
	for _, f := range c.files[lidPairs] {
		var lid string
		if !strings.HasSuffix(f.id, reverseSuffix) && c.read(f, &lid) && lid != "" {
			c.lids[f.id] = lid
		}
	}
}

// putLIDs emits the LID mappings. A contact who changed numbers has two, and the reverse mapping names the current one.
func (c *conversion) putLIDs() error {
	latest := make(map[string]string)
	for _, f := range c.files[lidPairs] {
		var number string
		if lid, ok := strings.CutSuffix(f.id, reverseSuffix); ok && c.read(f, &number) {
			latest[lid] = number
		}
	}
	for _, f := range c.files[lidPairs] {
		lid, isPair := c.lids[f.id]
		if !isPair {
			continue
		}
		if latest[lid] == "" {
			latest[lid] = f.id
		}
		if latest[lid] != f.id {
			continue
		}
		if err := c.row("lid_map", lid, f.id); err != nil {
			return err
		}
	}
	return nil
}
