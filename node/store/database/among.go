package database

import (
	"fmt"

	"session-manager/node/ownership"
)

// AmongAccounts returns a condition that limits the column cliente to the given accounts, or is always true for nil. args are the
// statement's other arguments, to which it appends its own. One statement for both cases would get a plan that suits only one.
func AmongAccounts(among []ownership.Cliente, args ...any) (condition string, all []any) {
	if among == nil {
		return "true", args
	}
	return fmt.Sprintf("cliente = ANY ($%d::bigint[])", len(args)+1), append(args, ClienteList(among))
}
