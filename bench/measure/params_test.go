package measure

import (
	"maps"
	"testing"
	"time"
)

func TestParamsAreNamedLikeFlags(t *testing.T) {
	scenario := struct {
		fake
		Stores   []string
		LeaseTTL time.Duration
		AtHand   bool
	}{Stores: []string{"sqlite", "postgres"}, LeaseTTL: 20 * time.Second}

	want := map[string]string{"stores": "sqlite,postgres", "lease-ttl": "20s", "at-hand": "false"}
	if got := Params(&scenario); !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
