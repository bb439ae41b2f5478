package main

import (
	"fmt"
	"strings"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/lib/textfile"
	"session-manager/node/ownership"
)

// accountMapping assigns a Cliente to an account of another gateway.
type accountMapping struct {
	account string // phone number or full JID
	cliente ownership.Cliente
}

// parseMappings parses the values of --as. Each is PHONE=ID, or @FILE with one such mapping per line. Empty
// lines and lines that start with # are skipped.
func parseMappings(values []string) ([]accountMapping, error) {
	var mappings []accountMapping
	accounts, clientes := make(map[string]bool), make(map[ownership.Cliente]bool)
	add := func(text string) error {
		account, number, ok := strings.Cut(text, "=")
		account = phoneFormatting.Replace(account)
		c, err := ownership.ParseCliente(strings.TrimSpace(number))
		switch {
		case !ok || !isAccount(account):
			return fmt.Errorf("%q is not PHONE=ID, such as 5491100000051=51", text)
		case err != nil:
			return fmt.Errorf("%q: %w", text, err)
		case accounts[account]:
			return fmt.Errorf("%s is listed twice", account)
		case clientes[c]:
			return fmt.Errorf("account %s is listed twice", c)
		}
		accounts[account], clientes[c] = true, true
		mappings = append(mappings, accountMapping{account, c})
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
		before := len(mappings)
		for n, line := range strings.Split(string(text), "\n") {
			if line = strings.TrimSpace(line); line == "" || line[0] == '#' {
				continue
			}
			if err := add(line); err != nil {
				return nil, fmt.Errorf("%s, line %d: %w", file, n+1, err)
			}
		}
		if len(mappings) == before {
			return nil, fmt.Errorf("%s lists no accounts", file)
		}
	}
	return mappings, nil
}

// phoneFormatting strips the punctuation that people write in phone numbers.
var phoneFormatting = strings.NewReplacer(" ", "", "+", "", "-", "", "(", "", ")", "")

// isAccount reports whether text is a phone number or a device JID.
func isAccount(text string) bool {
	number, device, isJID := strings.Cut(text, ":")
	if isJID {
		jid, err := types.ParseJID(text)
		return err == nil && device != "" && jid.Device > 0 && jid.String() == text
	}
	return number != "" && strings.Trim(number, "0123456789") == ""
}

// joinNotes joins notes into one table cell.
func joinNotes(notes []string) string { return tableCell(strings.Join(notes, "; ")) }
