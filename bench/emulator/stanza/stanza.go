// Package stanza has stateless helpers to read and build the stanzas of WhatsApp's protocol: nodes, the keys that they
// carry, and their JSON form.
package stanza

import (
	"fmt"
	"maps"
	"strconv"

	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/types"
)

// Node is a stanza or a part of one.
type Node = waBinary.Node

// Attrs holds the attributes of a Node.
type Attrs = waBinary.Attrs

// Text returns an attribute in its wire form, or "" if it is absent or a JID.
func Text(n *Node, key string) string {
	switch v := n.Attrs[key].(type) {
	case string:
		return v
	case nil, types.JID:
		return ""
	default:
		return fmt.Sprint(v) // stanzas from phones are never encoded, so values keep their types
	}
}

// Number parses an integer attribute. It returns 0 if the attribute is absent or invalid.
func Number(n *Node, key string) int {
	i, _ := strconv.Atoi(Text(n, key))
	return i
}

// JID returns a JID attribute, or the empty JID.
func JID(n *Node, key string) types.JID {
	j, _ := n.Attrs[key].(types.JID)
	return j
}

// Child returns the first child with the given tag. Unlike whatsmeow's GetChildByTag, it doesn't return the parent if
// there is none.
func Child(n *Node, tag string) (*Node, bool) {
	children := n.GetChildren()
	for i := range children {
		if children[i].Tag == tag {
			return &children[i], true
		}
	}
	return nil, false
}

// Has reports whether a node has a child with the given tag.
func Has(n *Node, tag string) bool {
	_, ok := Child(n, tag)
	return ok
}

// Bytes returns a node's content if it is bytes or a string, and nil otherwise.
func Bytes(n *Node) []byte {
	if n == nil {
		return nil
	}
	switch content := n.Content.(type) {
	case []byte:
		return content
	case string:
		return []byte(content)
	}
	return nil
}

// ChildBytes returns the content of the first child with the given tag.
func ChildBytes(n *Node, tag string) []byte {
	c, _ := Child(n, tag)
	return Bytes(c)
}

// With returns a copy of n with additional attributes. It doesn't modify n's map, because a stanza may be queued for
// several connections.
func With(n Node, extra Attrs) Node {
	all := maps.Clone(n.Attrs)
	if all == nil {
		all = Attrs{}
	}
	maps.Copy(all, extra)
	n.Attrs = all
	return n
}

// Encodable reports whether a stanza is safe to send to any client. An empty JID crashes the decoders of some clients,
// and an attribute of an unsupported type panics in the encoder.
func Encodable(n *Node) bool {
	for _, value := range n.Attrs {
		switch v := value.(type) {
		case types.JID:
			if v.IsEmpty() {
				return false
			}
		case string, int, int32, int64, uint, uint32, uint64, bool:
		default:
			return false
		}
	}
	switch content := n.Content.(type) {
	case nil, []byte:
		return true
	case []Node:
		for i := range content {
			if !Encodable(&content[i]) {
				return false
			}
		}
		return true
	}
	return false
}

// IsViewOnce reports whether a message stanza declares view-once content.
func IsViewOnce(n *Node) bool {
	for _, meta := range n.GetChildrenByTag("meta") {
		if Text(&meta, "view_once") == "true" {
			return true
		}
	}
	return false
}
