// Package importexport moves accounts between this product and other gateways, together with their keys and ratchets,
// so that they needn't be paired again. An account must live in only one place, so it is deleted from its origin once
// it is stored at its destination. Start at Import.Execute and Export.Execute.
//
//	importexport.go  accounts, rows, and the Source and Destination interfaces
//	tables.go        whatsmeow's tables
//	move.go          the persistent state of one import or export
//	import.go        moving an account from another gateway to this one
//	export.go        moving an account from this gateway to another
package importexport
