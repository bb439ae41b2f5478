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

// mostPreKeyID is the highest ID that WhatsApp has room for.
const mostPreKeyID = 1<<24 - 1

// putPreKeys gives out the one-time keys that new contacts begin with.
func (c *conversion) putPreKeys() error {
	last := uint64(0)
	for _, f := range c.files[preKeys] {
		var key pair
		id, err := strconv.ParseUint(f.id, 10, 32)
		if !c.read(f, &key) {
			continue
		}
		if err != nil || id > mostPreKeyID || len(key.Private) != 32 {
			c.damaged(f)
			continue
		}
		last = max(last, id)
		if err := c.putPreKey(id, key.Private); err != nil {
			return err
		}
	}
	// whatsmeow goes on after the highest ID. If that key is used up or lost, it needs another, or it would give new keys the IDs of old ones.
	if next := uint64(c.creds.NextPreKeyID); next > last+1 && next <= mostPreKeyID {
		return c.putPreKey(next, keys.NewKeyPair().Priv[:])
	}
	return nil
}

func (c *conversion) putPreKey(id uint64, private []byte) error {
	c.preKeys++
	return c.row("pre_keys", c.creds.jid.String(), int64(id), private, id < uint64(c.creds.FirstUnuploadedPreKeyID))
}

// putSyncKeys gives out the keys of what the account's devices share, such as the address book.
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

// putTokens gives out what contacts gave the account so that it may write to them.
func (c *conversion) putTokens() error {
	for _, f := range c.files[tokens] {
		if f.id == "__index" { // lists the others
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
		if len(token.Token) == 0 { // it has expired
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

const reverse = "_reverse" // ends the ID of a file with the number of a LID

// readLIDs reads the LIDs that belong to numbers.
func (c *conversion) readLIDs() {
	c.lids = make(map[string]string)
	for _, f := range c.files[lidPairs] {
		var lid string
		if !strings.HasSuffix(f.id, reverse) && c.read(f, &lid) && lid != "" {
			c.lids[f.id] = lid
		}
	}
}

// putLIDs gives out the pairs of LIDs and numbers. A contact who changed the number has two, and the latest is in the file of the LID.
func (c *conversion) putLIDs() error {
	latest := make(map[string]string)
	for _, f := range c.files[lidPairs] {
		var number string
		if lid, ok := strings.CutSuffix(f.id, reverse); ok && c.read(f, &number) {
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
