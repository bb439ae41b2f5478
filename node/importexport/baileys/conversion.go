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

// columns lists, by table, the whatsmeow columns that Baileys has data for.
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

// consequences describes the effect of missing files of each kind.
var consequences = map[string]string{
	preKeys:    "a new contact's first message may have to be resent, which happens automatically",
	sessions:   "the next message from these contacts has to be resent, which happens automatically",
	senderKeys: "the next message from these group members has to be resent, which happens automatically",
	identities: "an identity change of these contacts may go unnoticed",
	syncKeys:   "names, mutes and archived chats may not sync from the phone",
	lidPairs:   "these LIDs are looked up again",
	tokens:     "WhatsApp may reject a first message to these contacts",
}

// conversion converts the files of one account to rows.
type conversion struct {
	ctx    context.Context
	folder *folder
	creds  *creds
	files  map[string][]file
	lids   map[string]string // LIDs by phone number, both without the server part
	put    func(importexport.Rows) error

	pending importexport.Rows // buffered rows of the current table
	rows    int
	preKeys int
	bad     map[string][]string // names of damaged files, by kind
	err     error               // error of the first unreadable file
}

// convert calls put with the account's rows, and returns a summary of the account.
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

// row adds a row to the current batch. It flushes the batch first if that is full or belongs to another table.
func (c *conversion) row(table string, values ...any) error {
	if c.pending.Table != table || len(c.pending.Values) == importexport.MaxBatchRows {
		if err := c.flush(); err != nil {
			return err
		}
		c.pending = importexport.Rows{Table: table, Columns: columns[table]}
	}
	c.pending.Values = append(c.pending.Values, values)
	c.rows++
	return nil
}

func (c *conversion) flush() error {
	if len(c.pending.Values) == 0 {
		return nil
	}
	batch := c.pending
	c.pending = importexport.Rows{}
	if err := c.ctx.Err(); err != nil {
		return err
	}
	return c.put(batch)
}

// read parses a file. A damaged file is recorded and skipped. An unreadable one fails the conversion, because it may be
// intact.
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

// notes describes the damaged and missing files, and the consequences.
func (c *conversion) notes() []string {
	const maxNames = 5 // file names per note
	var out []string
	for _, kind := range slices.Sorted(maps.Keys(c.bad)) {
		names := c.bad[kind]
		list := strings.Join(names[:min(len(names), maxNames)], ", ")
		if n := len(names) - maxNames; n > 0 {
			list += fmt.Sprintf(" and %d more", n)
		}
		out = append(out, fmt.Sprintf("damaged: %s. The account still works, but %s", list, consequences[kind]))
	}
	for _, kind := range []string{preKeys, sessions} {
		if len(c.files[kind]) == 0 && c.creds.NextPreKeyID > 1 {
			out = append(out, fmt.Sprintf("no %s* files. The account still works, but %s", kind, consequences[kind]))
		}
	}
	if id := c.creds.MyAppStateKeyID; id != "" && len(c.files[syncKeys]) == 0 {
		out = append(out, fmt.Sprintf("no %s* files. The account still works, but %s", syncKeys, consequences[syncKeys]))
	}
	return out
}
