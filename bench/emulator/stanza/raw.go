package stanza

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"

	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/types"
)

// Raw is the JSON form of a node.
type Raw struct {
	Tag string `json:"tag"`
	// Attrs holds strings, integers and booleans. A string with the prefix "jid:" is sent as a JID, such as
	// "jid:s.whatsapp.net" for the server.
	Attrs map[string]any `json:"attrs,omitempty"`
	// Content is a list of nodes, a string, or bytes as {"base64":"…"}.
	Content json.RawMessage `json:"content,omitempty"`
}

// jidPrefix marks an attribute as a JID.
const jidPrefix = "jid:"

// Limits of the wire format, which has 16 bits for the length of a list. An attribute takes two entries, its name and
// its value.
const (
	maxChildren = 1<<16 - 1
	maxAttrs    = 1<<14 - 1
)

// Node converts r to a stanza, and checks that it can be encoded.
func (r Raw) Node() (Node, error) {
	n, err := r.read()
	if err != nil {
		return n, err
	}
	if _, err = waBinary.Marshal(n); err != nil {
		return n, fmt.Errorf("cannot be encoded: %w", err)
	}
	return n, nil
}

func (r Raw) read() (Node, error) {
	n := Node{Tag: r.Tag}
	if r.Tag == "" {
		return n, fmt.Errorf("tag is missing")
	}
	if r.Tag == "0" {
		return n, fmt.Errorf("the tag 0 is encoded as an empty list, which isn't a stanza")
	}
	if len(r.Attrs) > maxAttrs {
		return n, fmt.Errorf("<%s> has %d attributes, the most is %d", r.Tag, len(r.Attrs), maxAttrs)
	}
	if len(r.Attrs) > 0 {
		n.Attrs = make(Attrs, len(r.Attrs))
	}
	for name, value := range r.Attrs {
		v, err := rawAttr(value)
		if err != nil {
			return n, fmt.Errorf("attribute %q of <%s>: %w", name, r.Tag, err)
		}
		n.Attrs[name] = v
	}
	var err error
	if n.Content, err = rawContent(r.Content); err != nil {
		return n, fmt.Errorf("content of <%s>: %w", r.Tag, err)
	}
	return n, nil
}

func rawAttr(value any) (any, error) {
	switch v := value.(type) {
	case bool:
		return v, nil
	case json.Number:
		if _, err := strconv.ParseInt(v.String(), 10, 64); err != nil {
			return nil, fmt.Errorf("%s is no whole number", v)
		}
		return v.String(), nil
	case float64: // from a caller in this process
		if v != float64(int64(v)) {
			return nil, fmt.Errorf("%v is no whole number", v)
		}
		return int64(v), nil
	case int:
		return v, nil
	case string:
		name, isJID := strings.CutPrefix(v, jidPrefix)
		if !isJID {
			return v, nil
		}
		j, err := types.ParseJID(name)
		if err != nil {
			return nil, fmt.Errorf("%q: %w", v, err)
		}
		if j.IsEmpty() {
			return nil, fmt.Errorf("%q is no JID", v)
		}
		return j, nil
	}
	return nil, fmt.Errorf("want a text, a whole number or a boolean, not %T", value)
}

func rawContent(raw json.RawMessage) (any, error) {
	raw = bytes.TrimSpace(raw)
	if len(raw) == 0 || string(raw) == "null" {
		return nil, nil
	}
	switch raw[0] {
	case '"':
		var content string
		err := json.Unmarshal(raw, &content)
		return []byte(content), err
	case '{':
		var content struct {
			Base64 *[]byte `json:"base64"`
		}
		if err := decodeStrictly(raw, &content); err != nil {
			return nil, err
		}
		if content.Base64 == nil {
			return nil, fmt.Errorf("an object without base64")
		}
		return *content.Base64, nil
	case '[':
		var list []Raw
		if err := decodeStrictly(raw, &list); err != nil {
			return nil, err
		}
		if len(list) > maxChildren {
			return nil, fmt.Errorf("%d nodes, the most is %d", len(list), maxChildren)
		}
		children := make([]Node, len(list))
		for i, r := range list {
			var err error
			if children[i], err = r.read(); err != nil {
				return nil, err
			}
		}
		return children, nil
	}
	return nil, fmt.Errorf(`want a list of nodes, a text or {"base64":…}, not %.20s`, raw)
}

// decodeStrictly decodes JSON and rejects unknown fields, since a typo would silently omit part of a stanza. Numbers
// keep their digits.
func decodeStrictly(raw []byte, into any) error {
	d := json.NewDecoder(bytes.NewReader(raw))
	d.DisallowUnknownFields()
	d.UseNumber()
	return d.Decode(into)
}

// UnmarshalJSON decodes a node and rejects unknown fields.
func (r *Raw) UnmarshalJSON(raw []byte) error {
	type plain Raw // avoids recursion
	return decodeStrictly(raw, (*plain)(r))
}
