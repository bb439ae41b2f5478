package main

import (
	"fmt"
	"strings"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/lib/textfile"
	"session-manager/node/ownership"
)

// wish is an account that is to become a cliente.
type wish struct {
	account string // its phone number, or its whole JID
	cliente ownership.Cliente
}

// parseWishes reads values of --as: ACCOUNT=CLIENTE, or @FILE with one of these on each line. Lines that are empty or begin with # are left
// out.
func parseWishes(values []string) ([]wish, error) {
	var wishes []wish
	accounts, clientes := make(map[string]bool), make(map[ownership.Cliente]bool)
	add := func(text string) error {
		account, number, ok := strings.Cut(text, "=")
		account = asWritten.Replace(account)
		c, err := ownership.ParseCliente(strings.TrimSpace(number))
		switch {
		case !ok || !isAccount(account):
			return fmt.Errorf("%q is not ACCOUNT=CLIENTE, such as 5491100000051=51", text)
		case err != nil:
			return fmt.Errorf("%q: %w", text, err)
		case accounts[account]:
			return fmt.Errorf("%s is named twice", account)
		case clientes[c]:
			return fmt.Errorf("cliente %s is named twice", c)
		}
		accounts[account], clientes[c] = true, true
		wishes = append(wishes, wish{account, c})
		return nil
	}
	for _, value := range values {
		file, isFile := strings.CutPrefix(value, "@")
		if !isFile {
			if err := add(value); err != nil {
				return nil, err
			}
			continue
		}
		text, err := textfile.Read(file)
		if err != nil {
			return nil, err
		}
		before := len(wishes)
		for n, line := range strings.Split(string(text), "\n") {
			if line = strings.TrimSpace(line); line == "" || line[0] == '#' {
				continue
			}
			if err := add(line); err != nil {
				return nil, fmt.Errorf("%s, line %d: %w", file, n+1, err)
			}
		}
		if len(wishes) == before {
			return nil, fmt.Errorf("%s names no account", file)
		}
	}
	return wishes, nil
}

// asWritten removes what people write into phone numbers.
var asWritten = strings.NewReplacer(" ", "", "+", "", "-", "", "(", "", ")", "")

// isAccount reports whether a text is a phone number or the JID of a device.
func isAccount(text string) bool {
	number, device, isJID := strings.Cut(text, ":")
	if isJID {
		jid, err := types.ParseJID(text)
		return err == nil && device != "" && jid.Device > 0 && jid.String() == text
	}
	return number != "" && strings.Trim(number, "0123456789") == ""
}

// joined returns notes as one.
func joined(notes []string) string { return oneWord(strings.Join(notes, "; ")) }

// oneWord returns a text without what would break a line of a table.
func oneWord(text string) string { return strings.Join(strings.Fields(text), " ") }
