package endtoend_test

import (
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"
	"session-manager/bench/testkit/cluster"
)

func TestPinAndUnpin(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.Postgres, 1)
	c := f.accounts[0]
	n, own := f.nonOwner(c), cluster.NumberOf(c)
	group, err := f.Emulator.AddGroup(waitCtx(t), "friends", []string{f.ana, own})
	f.must(err)
	for _, chat := range []string{f.ana, group} {
		id := f.sendVia(n, "POST", "/send", c, object{"to": chat, "message": "the address"})
		path, target := "/messages/"+id+"/pin", "map[id:"+id+" sender:"+own+"@s.whatsapp.net text:<nil>]"

		pin := f.sendIdempotently(n, path, c, object{"chat": chat}, object{"chat": chat, "seconds": 86400})
		f.waitInbox(id, func(m *phone.Message) bool { return m.Pin != nil && *m.Pin == phone.Pin{By: own, Seconds: 604800} })
		f.wantEvent(c, pin, "message.pinned", map[string]string{"pinned": "true", "seconds": "604800", "refers_to": target, "source": "api"})
		unpin := f.sendVia(n, "DELETE", path+"?chat="+chat, c, nil)
		f.waitInbox(id, func(m *phone.Message) bool { return m.Pin == nil })
		f.wantEvent(c, unpin, "message.pinned", map[string]string{"pinned": "false", "refers_to": target})

		pin, err = f.Emulator.Pin(waitCtx(t), f.ana, phone.SendRequest{ID: id, Seconds: 86400})
		f.must(err)
		f.wantEvent(c, pin, "message.pinned", map[string]string{"pinned": "true", "seconds": "86400", "refers_to": target, "phone": f.ana})
		unpin, err = f.Emulator.Unpin(waitCtx(t), f.ana, phone.SendRequest{ID: id})
		f.must(err)
		f.wantEvent(c, unpin, "message.pinned", map[string]string{"pinned": "false", "refers_to": target, "from_me": "false"})

		f.wantRejection(n, path, c, object{"chat": chat, "seconds": 0}, 400, "seconds must be")
		f.wantRejection(n, "/messages/UNKNOWN/pin", c, object{"chat": chat}, 400, "sender is required")
		f.sendVia(n, "DELETE", "/messages/"+id+"?chat="+chat, c, nil)
		f.wantRejection(n, path, c, object{"chat": chat}, 409, "MESSAGE_DELETED")
	}
}

func TestOnlyAdminsPinInALockedGroup(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1)
	c, eva := f.accounts[0], f.addPhone("Eva")
	n, own := f.nonOwner(c), cluster.NumberOf(c)
	group, err := f.Emulator.AddGroup(waitCtx(t), "friends", []string{eva, f.ana, own})
	f.must(err)
	id := f.receive(c, eva, phone.SendRequest{To: group, Text: "the rules"})
	path, body := "/messages/"+id+"/pin", object{"chat": group, "seconds": 2592000}

	_, err = f.Emulator.ChangeGroup(waitCtx(t), group, server.GroupChange{Locked: new(true)})
	f.must(err)
	f.wantRejection(n, path, c, body, 403, "NOT_ADMIN")
	f.mustDo(n, "DELETE", path+"?chat="+group, c, nil, 403, nil)

	_, err = f.Emulator.ChangeGroup(waitCtx(t), group, server.GroupChange{Promote: []string{own}})
	f.must(err)
	f.sendVia(n, "POST", path, c, body)
	f.waitInbox(id, func(m *phone.Message) bool { return m.Pin != nil && m.Pin.Seconds == 2592000 })
}
