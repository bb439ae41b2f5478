package router

import (
	"context"
	"net/http"
	"strings"
	"testing"

	"session-manager/node/account"
	"session-manager/node/lib/fair"
)

// holderSession reports the holder of each send.
type holderSession struct {
	*fakeSession
	holders chan fair.Holder
}

func (s holderSession) Do(ctx context.Context, command account.Command) error {
	if _, ok := command.(*account.SendMessage); ok {
		s.holders <- fair.HolderOf(ctx)
	}
	return s.fakeSession.Do(ctx, command)
}

// A request counts against the same shares on the owner, whichever way it gets there. A caller can't name another tenant.
func TestOwnerKnowsTheTenant(t *testing.T) {
	t.Parallel()
	set, all, some := withKeys(t)
	session := holderSession{newFakeSession(account.Snapshot{State: account.Ready}), make(chan fair.Holder, 1)}
	owner := startOwner(t, func(c *Config) { c.Keys = set })
	owner.fixture.session = session
	owner.fixture.move(52, account.OwnerLocation{Owner: "n2", Mine: true})
	other := start(t, newFixture(), func(c *Config) { c.Keys = set })
	other.fixture.move(52, account.OwnerLocation{Owner: "n2", Address: owner.peer})
	upload, uploadType := form([]byte("%PDF-1.4"), "to=5491100000002", "type=document")
	text, textType := `{"to":"5491100000002","message":"hola"}`, "Content-Type: application/json"
	for name, request := range map[string][2]string{
		"frame": {text, textType}, "exchange": {text + strings.Repeat(" ", 100<<10), textType}, "file": {upload, uploadType},
	} {
		for key, want := range map[string]fair.Holder{some: {Key: "front", Account: 52}, all: {Account: 52}} {
			for _, at := range []*testNode{owner, other} {
				got := fetch(t, "POST", "http://"+at.public+"/send?tenant=forged", request[0], request[1], "X-Cliente-Id: 52", "X-API-Key: "+key)
				if got.code != http.StatusOK {
					t.Fatalf("%s: got %d %s, want 200", name, got.code, got.body)
				}
				if holder := <-session.holders; holder != want {
					t.Errorf("%s, forwarded: %v: the send counts against %+v, want %+v", name, at == other, holder, want)
				}
			}
		}
	}
}

// The owner keeps room for other tenants' streams, even if one tenant's come from a node that allows more.
func TestOneKeyCannotTakeAllStreamsOfAnOwner(t *testing.T) {
	t.Parallel()
	owner := startOwner(t, func(c *Config) { c.Limits.MaxPeerConns = 6 }) // four streams
	owner.fixture.events.own(t)
	other, key := startWithAuth(t, func(c *Config) { c.Peers = owner.cfg.Peers })
	other.fixture.move(51, account.OwnerLocation{Owner: "n2", Address: owner.peer})
	for range 3 {
		listen(t, other.public, cliente, "X-API-Key: "+key)
	}
	if got := fetch(t, "HEAD", "http://"+other.public+"/events", "", cliente, "X-API-Key: "+key); got.code != http.StatusServiceUnavailable {
		t.Errorf("the key's fourth stream: got %d, want 503", got.code)
	}
	listen(t, other.trusted, cliente)
}
