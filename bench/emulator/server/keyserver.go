package server

import (
	"strconv"

	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/stanza"
)

// handleEncrypt implements the key server, where devices upload their own keys and fetch those of others.
func (s *Server) handleEncrypt(d *device, n *node, set bool) ([]node, *iqError) {
	has := func(tag string) bool { return stanza.Has(n, tag) }
	if !set && has("key") {
		key, _ := stanza.Child(n, "key")
		return s.bundles(key), nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case !set && has("count"):
		count := len(d.keys.oneTime)
		if s.options.FewPrekeys && count == 0 && !d.fewKeys {
			d.fewKeys = true
			count = minOneTime
		}
		return []node{{Tag: "count", Attrs: attrs{"value": count}}}, nil
	case !set && has("digest"):
		if len(d.keys.oneTime) == 0 {
			return nil, errNoItem // prompts the client to upload keys
		}
		return []node{d.keys.digest()}, nil
	case set && has("registration"):
		if err := d.keys.upload(n); err != nil {
			d.record.Record(referee.Event{Kind: referee.KindClientError, Detail: "key upload: " + err.Error()})
			return nil, badRequest(err)
		}
		d.lowKeysNotified = false
		d.record.Record(referee.Event{Kind: referee.KindKeys, Detail: strconv.Itoa(len(d.keys.oneTime)) + " one-time keys"})
		return nil, nil
	case set && has("rotate"):
		rotate, _ := stanza.Child(n, "rotate")
		skey, _ := stanza.Child(rotate, "skey")
		if skey == nil {
			return nil, &iqError{code: 400, text: "bad-request: no skey"}
		}
		signed, err := stanza.ReadSignedKey(d.keys.identity, skey)
		if err != nil {
			return nil, badRequest(err)
		}
		d.keys.signed = signed
		return nil, nil
	}
	return nil, errUnknownIQ
}

// minOneTime is the number of one-time keys below which a device is asked for more (whatsmeow.MinPreKeyCount).
const minOneTime = 5

// bundles returns the prekey bundles of the requested devices.
func (s *Server) bundles(request *node) []node {
	var users []node
	for _, u := range request.GetChildren() {
		j := stanza.JID(&u, "jid")
		if u.Tag != "user" || j.IsEmpty() {
			continue
		}
		users = append(users, s.KeysOf(j))
	}
	return []node{{Tag: "list", Content: users}}
}

// KeysOf returns the prekey bundle of a device or phone, with a one-time key if any is left.
func (s *Server) KeysOf(j types.JID) node {
	s.mu.Lock()
	a, d := s.accountLocked(j), s.deviceLocked(j)
	if d != nil {
		defer s.mu.Unlock()
		return node{Tag: "user", Attrs: attrs{"jid": j}, Content: s.takeKeysLocked(d)}
	}
	s.mu.Unlock()
	if a != nil && j.Device == 0 {
		return node{Tag: "user", Attrs: attrs{"jid": j}, Content: a.phone.Keys()}
	}
	return node{Tag: "user", Attrs: attrs{"jid": j}, Content: []node{{Tag: "error", Attrs: attrs{"code": 404, "text": "item-not-found"}}}}
}

func (s *Server) takeKeysLocked(d *device) []node {
	content := d.keys.longTerm()
	if key, ok := d.keys.take(); ok {
		content = append(content, key.Node())
	}
	if d.identity != nil {
		content = append(content, node{Tag: "device-identity", Content: d.identity})
	}
	if left := len(d.keys.oneTime); left < minOneTime && !d.lowKeysNotified {
		d.lowKeysNotified = true
		s.deliverLocked(d, notification("encrypt", s.nextIDLocked("keys"), attrs{"from": types.ServerJID},
			node{Tag: "count", Attrs: attrs{"value": left}}))
	}
	return content
}
