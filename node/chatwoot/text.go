package chatwoot

import (
	"regexp"
	"strings"
)

const zeroWidthSpace = "\u200b"

// codeOrTag matches the code that Chatwoot itself wraps in a raw block of Liquid, or the start of a Liquid tag.
var codeOrTag = regexp.MustCompile("(?s)`.*?`|\\{[{%]")

// escape keeps Chatwoot from expanding {{…}} in an outgoing message or a note, and from notifying the agents that a text mentions.
func escape(text string) string {
	text = strings.ReplaceAll(text, "mention://", "mention"+zeroWidthSpace+"://")
	return codeOrTag.ReplaceAllStringFunc(text, func(match string) string {
		if match[0] == '`' {
			return strings.ReplaceAll(match, "endraw", "end"+zeroWidthSpace+"raw")
		}
		return "{% raw %}" + match + "{% endraw %}"
	})
}
