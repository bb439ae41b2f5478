package outbox

import _ "embed"

var (
	//go:embed statements/due_items.sql
	dueItemsSQL string
	//go:embed statements/first_due.sql
	firstDueSQL string
	//go:embed statements/needing_owner.sql
	needingOwnerSQL string
	//go:embed statements/status.sql
	statusSQL string
)
