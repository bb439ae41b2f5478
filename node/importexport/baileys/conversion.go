package baileys

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"session-manager/node/importexport"
)

// columns are those of whatsmeow's tables that Baileys has something for.
var columns = map[string][]string{
	"device": {"jid", "lid", "registration_id", "noise_key", "identity_key", "signed_pre_key", "signed_pre_key_id", "signed_pre_key_sig",
		"adv_key", "adv_details", "adv_account_sig", "adv_account_sig_key", "adv_device_sig", "platform", "business_name", "push_name"},
	"identity_keys":       {"our_jid", "their_id", "identity"},
	"pre_keys":            {"jid", "key_id", "key", "uploaded"},
	"sessions":            {"our_jid", "their_id", "session"},
	"sender_keys":         {"our_jid", "chat_id", "sender_id", "sender_key"},
	"app_state_sync_keys": {"jid", "key_id", "key_data", "timestamp", "fingerprint"},
	"privacy_tokens":      {"our_jid", "their_jid", "token", "timestamp", "sender_timestamp"},
	"lid_map":             {"lid", "pn"},
}

// without says what an account misses without the files of a kind.
var without = map[string]string{
	preKeys:    "a first message of a new contact may have to be sent again, which happens by itself",
	sessions:   "the next message of these contacts has to be sent again, which happens by itself",
	senderKeys: "the next message of these group members has to be sent again, which happens by itself",
	identities: "a changed identity of these contacts may go unnoticed",
	syncKeys:   "names, mutes and archived chats may not follow the phone",
	lidPairs:   "these LIDs are looked up again",
	tokens:     "WhatsApp may refuse a first message to these contacts",
}

// conversion gives out the rows of one account.
type conversion struct {
	ctx    context.Context
	folder *folder
	creds  *creds
	files  map[string][]file
	lids   map[string]string // by number, without servers
	put    func(importexport.Rows) error

	now     importexport.Rows // rows that wait for more of their table
	rows    int
	preKeys int
	bad     map[string][]string // names of damaged files, by kind
	err     error               // of the first file that could not be read at all
}

// convert calls put with the account's rows, and returns what it has seen.
func (f *folder) convert(ctx context.Context, put func(importexport.Rows) error) (importexport.Account, error) {
	files, changed, err := f.files()
	if err != nil {
		return importexport.Account{}, err
	}
	c := &conversion{ctx: ctx, folder: f, creds: f.creds, files: files, put: put, bad: make(map[string][]string)}
	c.readLIDs()
	steps := []func() error{c.putDevice, c.putPreKeys, c.putSessions, c.putSenderKeys, c.putSyncKeys, c.putTokens, c.putLIDs, c.flush}
	for _, step := range steps {
		if err := cmp.Or(step(), c.err); err != nil {
			return importexport.Account{}, fmt.Errorf("%s: %w", f.path, err)
		}
	}
	return importexport.Account{
		JID: f.creds.jid, Name: f.creds.Me.Name, Rows: c.rows, PreKeys: c.preKeys, Changed: changed, Retired: f.isRetired,
		Notes: c.notes(),
	}, nil
}

func (c *conversion) putDevice() error { return c.row("device", c.creds.device()...) }

// row gives out a row, with others of its table.
func (c *conversion) row(table string, values ...any) error {
	if c.now.Table != table || len(c.now.Values) == importexport.MostRows {
		if err := c.flush(); err != nil {
			return err
		}
		c.now = importexport.Rows{Table: table, Columns: columns[table]}
	}
	c.now.Values = append(c.now.Values, values)
	c.rows++
	return nil
}

func (c *conversion) flush() error {
	if len(c.now.Values) == 0 {
		return nil
	}
	now := c.now
	c.now = importexport.Rows{}
	if err := c.ctx.Err(); err != nil {
		return err
	}
	return c.put(now)
}

// read parses a file. A damaged one is noted and left out. One that can't be read ends the conversion: it may be whole.
func (c *conversion) read(f file, into any) bool {
	raw, err := os.ReadFile(filepath.Join(c.folder.path, f.name))
	if err != nil {
		c.err = cmp.Or(c.err, err)
		return false
	}
	if json.Unmarshal(raw, into) != nil {
		c.damaged(f)
		return false
	}
	return true
}

func (c *conversion) damaged(f file) {
	if !slices.Contains(c.bad[f.kind], f.name) {
		c.bad[f.kind] = append(c.bad[f.kind], f.name)
	}
}

// notes say what is damaged or missing, and what follows.
func (c *conversion) notes() []string {
	const most = 5 // names of files in a note
	var out []string
	for _, kind := range slices.Sorted(maps.Keys(c.bad)) {
		names := c.bad[kind]
		list := strings.Join(names[:min(len(names), most)], ", ")
		if n := len(names) - most; n > 0 {
			list += fmt.Sprintf(" and %d more", n)
		}
		out = append(out, fmt.Sprintf("damaged: %s. The account works without: %s", list, without[kind]))
	}
	for _, kind := range []string{preKeys, sessions} {
		if len(c.files[kind]) == 0 && c.creds.NextPreKeyID > 1 {
			out = append(out, fmt.Sprintf("no files %s*. The account works without: %s", kind, without[kind]))
		}
	}
	if id := c.creds.MyAppStateKeyID; id != "" && len(c.files[syncKeys]) == 0 {
		out = append(out, fmt.Sprintf("no files %s*. The account works without: %s", syncKeys, without[syncKeys]))
	}
	return out
}
