package conn

import (
	"fmt"
	"log/slog"
	"maps"
	"regexp"
	"slices"
	"strings"

	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/types"
)

// maxShape limits a log line, in bytes.
const maxShape = 2000

var (
	// protocolAttrs are the attributes whose values the protocol defines.
	protocolAttrs = []string{"type", "xmlns", "class", "category", "mediatype", "addressing_mode", "edit", "code", "error", "reason"}
	// protocolValue matches words and error codes, but not the invitation that a group's "code" holds.
	protocolValue = regexp.MustCompile(`^[a-z_:.-]{0,40}\d{0,3}$`)
)

// logShape logs a stanza's structure at the debug level, so that a bug report can show how WhatsApp behaved.
func (c *Conn) logShape(message string, n *waBinary.Node) {
	if c.Log.Enabled(c.ctx, slog.LevelDebug) {
		c.Log.Debug(message, "shape", fmt.Sprintf("%.*s", maxShape, shapeOf(n)))
	}
}

// shapeOf describes a stanza without its content, IDs, numbers and keys. Children of the same shape are counted:
//
//	<message id to=@lid type=text <participants <to jid=@lid <enc type=msg v>>*3>>
func shapeOf(n *waBinary.Node) string {
	parts := []string{n.Tag}
	for _, name := range slices.Sorted(maps.Keys(n.Attrs)) {
		value := fmt.Sprint(n.Attrs[name])
		if jid, isJID := n.Attrs[name].(types.JID); isJID {
			name += "=@" + jid.Server
		} else if slices.Contains(protocolAttrs, name) && protocolValue.MatchString(value) {
			name += "=" + value
		}
		parts = append(parts, name)
	}

	counts := make(map[string]int)
	for _, child := range n.GetChildren() {
		shape := shapeOf(&child)
		if counts[shape]++; counts[shape] == 1 {
			parts = append(parts, shape)
		}
	}
	for i, part := range parts {
		if counts[part] > 1 {
			parts[i] = fmt.Sprintf("%s*%d", part, counts[part])
		}
	}
	return "<" + strings.Join(parts, " ") + ">"
}
