package keys

import (
	"session-manager/node/account"
	"session-manager/node/ownership"
)

// ListedAccounts returns the accounts that the keys in the file and the stored keys list, with repetitions. The caller reads the stored
// keys, because this node's copy may lack one that was just created. f may be nil.
func (f *File) ListedAccounts(stored []account.Key) (listed []ownership.Cliente) {
	for _, k := range stored {
		if g, err := parseLine(k.Grants); err == nil {
			listed = append(listed, g.Clientes...)
		}
	}

	if f != nil {
		for _, g := range *f.set.Load() {
			listed = append(listed, g.Clientes...)
		}
	}
	return listed
}
