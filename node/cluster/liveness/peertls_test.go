package liveness_test

import (
	"errors"
	"slices"
	"testing"

	"session-manager/node/cluster/etcd"
	"session-manager/node/cluster/liveness"
	"session-manager/node/cluster/liveness/livenesstest"
	"session-manager/node/ownership"
)

func TestTLSMismatchesBySetting(t *testing.T) {
	none, accept, offer, require := etcd.PeerTLSNone, etcd.PeerTLSAccept, etcd.PeerTLSOffer, etcd.PeerTLSRequire
	for name, row := range map[string]struct {
		settings []etcd.PeerTLS // from the oldest process to the youngest
		want     []string
	}{
		"TLS off everywhere":              {[]etcd.PeerTLS{none, none}, nil},
		"all require it":                  {[]etcd.PeerTLS{require, require}, nil},
		"the first step":                  {[]etcd.PeerTLS{none, accept, accept}, nil},
		"the second step":                 {[]etcd.PeerTLS{accept, offer, accept}, nil},
		"the third step":                  {[]etcd.PeerTLS{offer, offer, require}, nil},
		"one of three":                    {[]etcd.PeerTLS{require, none, none}, []string{"a"}},
		"one has none":                    {[]etcd.PeerTLS{require, none, require}, []string{"b"}},
		"a step was skipped":              {[]etcd.PeerTLS{none, none, offer}, []string{"c"}},
		"one of two: the newer one loses": {[]etcd.PeerTLS{none, require}, []string{"b"}},
		"unknown settings are compatible": {[]etcd.PeerTLS{"", "", require}, nil},
		"from a later release":            {[]etcd.PeerTLS{none, "quantum"}, nil},
		"alone":                           {[]etcd.PeerTLS{require}, nil},
		"nobody":                          {nil, nil},
	} {
		t.Run(name, func(t *testing.T) {
			var members []etcd.Member
			for n, s := range row.settings {
				at := string(rune('a' + n))
				members = append(members, etcd.Member{Name: at, Incarnation: at, PeerTLS: s, State: etcd.StateReady})
			}
			slices.Reverse(members)
			var got []string
			for _, m := range liveness.TLSMismatches(members) {
				got = append(got, m.Name)
			}
			if !slices.Equal(got, row.want) {
				t.Errorf("got %q, want %q", got, row.want)
			}
		})
	}
	leaving := []etcd.Member{
		{Name: "a", PeerTLS: none, State: etcd.StateDraining}, {Name: "b", PeerTLS: none, State: etcd.StateDrained},
		{Name: "c", PeerTLS: require, State: etcd.StateReady}}
	if got := liveness.TLSMismatches(leaving); len(got) > 0 {
		t.Errorf("draining nodes displace %v", got)
	}
}

// Nodes need a certificate authority in common. During a rotation they trust two.
func TestTLSMismatchesByAuthority(t *testing.T) {
	for name, row := range map[string]struct {
		trusted []string // by nodes a, b, ..., from the oldest process to the youngest
		want    string
	}{
		"all the same":                 {[]string{"01", "01", "01"}, ""},
		"a change":                     {[]string{"01", "01 02", "01 02"}, ""},
		"end of a rotation":            {[]string{"02", "01 02", "02"}, ""},
		"one trusts another authority": {[]string{"02", "01", "01"}, "a"},
		"one of two":                   {[]string{"02", "01"}, "b"},
	} {
		var members []etcd.Member
		for n, cas := range row.trusted {
			at := string(rune('a' + n))
			members = append(members, etcd.Member{Name: at, Incarnation: at, PeerTLS: etcd.PeerTLSRequire, PeerCAs: cas})
		}
		got := ""
		for _, m := range liveness.TLSMismatches(members) {
			got += m.Name
		}
		if got != row.want {
			t.Errorf("%s: got %q, want %q", name, got, row.want)
		}
	}
}

// A node whose TLS settings differ from the others' takes no accounts, reports why, and resumes once they match.
func TestNodeWithTLSMismatchTakesNothing(t *testing.T) {
	livenesstest.With(t, func(t *testing.T, l *livenesstest.Node) {
		l.Record.PeerTLS = etcd.PeerTLSRequire // l.Record.Incarnation is "now"
		others := []etcd.Member{{Name: "n2", Incarnation: "a", PeerTLS: etcd.PeerTLSNone, State: etcd.StateReady}}
		l.Others.Store(&others)
		l.Publish(t.Context())
		if m, _, _ := l.Etcd.Member(t.Context(), "n1"); m.State != etcd.StateResting {
			t.Errorf("state %q", m.State)
		}
		if _, _, err := l.Keeper.Session(t.Context(), 5, ownership.Urgent); !errors.Is(err, liveness.ErrPeerTLS) {
			t.Errorf("got %v, want ErrPeerTLS", err)
		}
		if err := l.Barred(); !errors.Is(err, liveness.ErrPeerTLS) || !liveness.Unusable(err) || !l.HasTLSMismatch() {
			t.Errorf("Barred() = %v, want an ErrPeerTLS that makes the node unusable", err)
		}
		others = []etcd.Member{{Name: "n2", Incarnation: "a", PeerTLS: etcd.PeerTLSOffer, State: etcd.StateReady}}
		l.Others.Store(&others)
		l.Publish(t.Context())
		l.Own(t, 5)
		if err := l.Barred(); err != nil {
			t.Error(err)
		}
		l.PeerCAs = func() string { return "01" } // the file has changed
		l.Publish(t.Context())
		if m, _, _ := l.Etcd.Member(t.Context(), "n1"); m.PeerCAs != "01" {
			t.Errorf("published PeerCAs = %q, want 01", m.PeerCAs)
		}
	})
}
