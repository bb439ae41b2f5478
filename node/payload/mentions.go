package payload

import (
	"cmp"
	"fmt"
	"strings"
)

// maxProfileName is WhatsApp's limit in characters.
const maxProfileName = 25

// nameMentions writes each mention in a text as "@5491100000001 (Ana)", as far as the person is known. It uses the profile name, because
// the address book is private, and a bot may repeat the text.
func (d *Display) nameMentions(text string) string {
	if len(d.Mentions) == 0 {
		return text
	}

	renamed := make(map[string]string)
	for _, jid := range d.Mentions {
		person := d.Mentioned[jid]
		shown := "@" + cmp.Or(person.Phone, userOf(jid))
		if name := strings.Join(strings.Fields(person.PushName), " "); name != "" {
			shown += fmt.Sprintf(" (%.*s)", maxProfileName, name)
		}
		renamed["@"+userOf(jid)] = shown
	}
	return replaceMentions(text, renamed)
}

// replaceMentions replaces those mentions in a text that are keys of renamed.
func replaceMentions(text string, renamed map[string]string) string {
	return mentionInText.ReplaceAllStringFunc(text, func(old string) string { return cmp.Or(renamed[old], old) })
}
