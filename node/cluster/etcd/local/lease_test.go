package local

import (
	"slices"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"session-manager/node/lib/bubble"
)

// If leases end together, the keys of each are deleted in a revision of their own.
func TestLeasesEndTogether(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		a := openAuthority(t, t.TempDir())
		w := a.NewWatcher()
		defer w.Close()
		put(t, a, "stays")
		for _, keys := range [][]string{{"a", "c"}, {}, {"b", "d"}} {
			lease, err := a.Grant(t.Context(), 5)
			if err != nil {
				t.Fatal(err)
			}
			for _, key := range keys {
				put(t, a, key, clientv3.WithLease(lease.ID))
			}
		}
		changes := w.Watch(t.Context(), "", clientv3.WithPrefix())
		release := stall(a)
		time.Sleep(5 * time.Second)
		release()
		var got []string
		for range 2 {
			r, ended := <-changes, ""
			for _, e := range r.Events {
				ended += e.Type.String() + string(e.Kv.Key)
			}
			got = append(got, ended)
		}
		slices.Sort(got)
		if want := []string{"DELETEaDELETEc", "DELETEbDELETEd"}; !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
		if r, err := a.Get(t.Context(), "", clientv3.WithPrefix()); err != nil || len(r.Kvs) != 1 {
			t.Errorf("%v, %v", r, err)
		}
	})
}
