package mcp

// addNames sets the name of a message's chat, and its sender's name in the address book. A key gets only names that it could list.
func (c *toolCall) addNames(v *message, m *storedMessage) {
	v.ChatName = c.nameAt("GET /chats", m.Chat, "calls", "true")
	if !m.FromMe {
		v.SavedName = c.nameAt("GET /contacts", m.From)
	}
}

// nameAt returns the name that the list of chats or of contacts has for a JID, or "". pairs are further parameters.
func (c *toolCall) nameAt(route, jid string, pairs ...string) string {
	name, ok := c.names[route+jid]
	if ok || jid == "" {
		return name
	}

	var page struct{ Chats, Contacts []struct{ Name string } }
	_ = c.get(route, &page, append(pairs, "q", jid, "limit", "1")...) // the message is useful without the name
	if found := append(page.Chats, page.Contacts...); len(found) > 0 {
		name = shorten(found[0].Name, maxName)
	}

	if c.names == nil {
		c.names = make(map[string]string)
	}
	c.names[route+jid] = name
	return name
}
