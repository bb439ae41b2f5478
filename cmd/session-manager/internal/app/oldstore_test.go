package app

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/cluster/etcd"
	"session-manager/node/cluster/liveness/livenesstest"
	"session-manager/node/codes"
	"session-manager/node/ownership"
)

// TestAnOldStoreIsShown checks that a node whose store was replaced by an old copy stops its accounts, and that /readyz, /cluster
// and the list of accounts say which command helps.
func TestAnOldStoreIsShown(t *testing.T) {
	livenesstest.With(t, func(t *testing.T, l *livenesstest.Node) {
		s := l.Own(t, 5)
		p := &assembly{keeper: l.Keeper, leaser: l.Leaser, health: &health{}, reason: l.Reason, view: &etcd.View{}}
		f := &backend{reason: l.Reason}
		f.assembly.Store(p)
		entry := &account.Entry{Cliente: 5, Phone: "+5491100000001", Desired: account.Running}
		if one := p.accounts().(accounts).tell(entry); one.LastError.Code != "" {
			t.Errorf("before: %+v", one.LastError)
		}
		l.Binding.Store(&livenesstest.Binding{Err: fmt.Errorf("%w (a backup)", ownership.ErrOldStore)})
		l.Recheck(t.Context())
		time.Sleep(2 * l.Timing.Renew)
		one := p.accounts().(accounts).tell(entry)
		if s.Runs() || one.LastError.Code != codes.StoreIsOld.Name {
			t.Errorf("runs: %v, %+v", s.Runs(), one.LastError)
		}
		for where, text := range map[string]string{
			"/readyz": fmt.Sprint(f.Ready()), "/cluster": strings.Join(p.troubles(), " "), "/sessions": one.LastError.Message,
		} {
			if !strings.Contains(text, "old copy") || !strings.Contains(text, "accept-backup") {
				t.Errorf("%s says %q", where, text)
			}
		}
	})
}
