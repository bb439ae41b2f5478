package baileys

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os/exec"
	"path/filepath"
	"strings"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/nodejs"
	"session-manager/node/ownership"
)

const (
	importedAccount = ownership.Cliente(52) // the ID of the account imported from Baileys
	savedName       = "Fede"                // the first contact's name in the account's address book
)

// contacts are the phones that the imported account chats with.
var contacts = []string{"5491100000012", "5491100000013"}

// importAccount has Baileys pair an account and chat, imports the account while messages are queued for it, and
// continues the chats in the product. It fails if a message has to be resent or a ratchet key is reused.
func importAccount(ctx context.Context, o Options, program *nodejs.Program, c *cluster.Cluster) error {
	number := cluster.NumberOf(importedAccount)
	members := append([]string{number}, contacts...)
	for _, member := range members {
		if _, err := c.Emulator.AddPhone(ctx, member, "phone "+member); err != nil {
			return err
		}
	}
	if err := c.Emulator.SaveContacts(ctx, number, phone.AddressBookEntry{Number: contacts[0], Name: savedName}); err != nil {
		return err
	}
	group, err := c.Emulator.AddGroup(ctx, "todos", members)
	if err != nil {
		return err
	}
	dir := filepath.Join(c.Dir(), "baileys")
	config, err := scriptConfig(ctx, c, number, map[string]any{"directory": dir, "group": group, "contacts": contacts})
	if err != nil {
		return err
	}
	if err := program.Run(ctx, "moving.mjs", o.Out, environment(config, "")...); err != nil {
		return err
	}
	queued, err := sendFromContacts(ctx, c, number, group, "mientras tanto")
	if err != nil {
		return err
	}
	out, err := exec.CommandContext(ctx, filepath.Join(o.BinDir, "session-manager"), "import", "--from", "baileys:"+dir,
		"--as", number+"="+importedAccount.String(), "--store", c.Store.URL(), "--yes").CombinedOutput()
	if err != nil || strings.Contains(string(out), "damaged") {
		return fmt.Errorf("%w: import: %w: %s", nodejs.ErrFailed, err, out)
	}
	for _, text := range []string{"soy otro", "el mismo"} {
		if err := awaitAcks(ctx, c, number, queued); err != nil {
			return err
		}
		if err := reply(ctx, c, group, text); err != nil {
			return err
		}
		if queued, err = sendFromContacts(ctx, c, number, group, "a "+text); err != nil {
			return err
		}
	}
	if err := awaitAcks(ctx, c, number, queued); err != nil {
		return err
	}
	stats, err := c.CheckReferee(ctx)
	if err == nil && stats.Retries+stats.Conflicts > 0 {
		err = fmt.Errorf("%w: %d messages were sent again, %d conflicts", nodejs.ErrFailed, stats.Retries, stats.Conflicts)
	}
	return err
}

// sendFromContacts has each contact write to the account and to the group, and returns the message IDs.
func sendFromContacts(ctx context.Context, c *cluster.Cluster, number, group, text string) (ids []string, err error) {
	for _, from := range contacts {
		for _, to := range []string{number, group} {
			id, err := c.Emulator.SendMessage(ctx, from, to, text)
			if err != nil {
				return nil, err
			}
			ids = append(ids, id)
		}
	}
	return ids, nil
}

// awaitAcks waits until the account has acknowledged the messages.
func awaitAcks(ctx context.Context, c *cluster.Cluster, number string, ids []string) error {
	for _, id := range ids {
		if _, err := c.WaitAcknowledged(ctx, number, id, 0); err != nil {
			return err
		}
	}
	return nil
}

// reply has the account write to each contact and to the group, and waits until the phones show the messages.
func reply(ctx context.Context, c *cluster.Cluster, group, text string) error {
	for i, to := range append([]string{group}, contacts...) {
		m := cluster.Message{To: to, Text: text + " " + to, Key: fmt.Sprintf("%s-%d", strings.Fields(text)[0], i)}
		if _, _, err := c.Client().SendUntil(ctx, importedAccount, m); err != nil {
			return err
		}
	}
	for _, number := range contacts {
		for _, to := range []string{group, number} {
			if err := c.WaitShownOnce(ctx, number, text+" "+to); err != nil {
				return err
			}
		}
	}
	return nil
}

// awaitAddressBook waits until the imported account has its address book, which Baileys doesn't store. The product
// fetches it some time after login.
func awaitAddressBook(ctx context.Context, c *cluster.Cluster) error {
	return testkit.Await(ctx, "the address book of the imported account", func(ctx context.Context) (bool, string, error) {
		req, err := http.NewRequestWithContext(ctx, http.MethodGet, c.Nodes()[0].URL()+"/contacts?q="+savedName, nil)
		if err != nil {
			return false, "", err
		}
		req.Header.Set("X-Cliente-Id", importedAccount.String())
		resp, err := http.DefaultClient.Do(req)
		if err != nil {
			return false, err.Error(), nil
		}
		defer resp.Body.Close()
		var found struct{ Contacts []struct{ Name string } }
		if err := json.NewDecoder(resp.Body).Decode(&found); err != nil {
			return false, err.Error(), nil
		}
		return len(found.Contacts) == 1 && found.Contacts[0].Name == savedName, fmt.Sprint(resp.Status, found), nil
	})
}
