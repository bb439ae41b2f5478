// Package importexport moves accounts between this product and other gateways, with their keys and ratchets, so that nobody scans a code again.
// An account lives in one place: once it is stored at its destination, it is deleted where it was.
//
//	porting.go   what an account and its rows are
//	tables.go    the tables that rows belong to
//	move.go      the way of one account, and how far it has come
//	import.go    another gateway's account comes here
//	export.go    one of ours goes there
package importexport
