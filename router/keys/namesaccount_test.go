package keys

import (
	"testing"

	"session-manager/node/ownership"
)

func TestKeysInTheDatabaseNameAccounts(t *testing.T) {
	t.Parallel()
	f := Admin(Generate())
	f.shared.Store(&Set{{Name: "shop", Clientes: []ownership.Cliente{51}}})

	for c, want := range map[ownership.Cliente]bool{51: true, 52: false} {
		if got := f.NamesAccount(t.Context(), c); got != want {
			t.Errorf("account %s: got %v, want %v", c, got, want)
		}
	}
}
