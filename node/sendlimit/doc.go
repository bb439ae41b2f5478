// Package sendlimit limits the sends that a node works on, so that too many of them wait in one fair line, and not in front of the CPU and
// the database, where they would delay everything else.
//
// An account sends one message at a time. That message needs a slot while the node works on it:
//
//	Enter     the request has arrived; it is rejected if its turn would come too late
//	          upload, pace, and the account's earlier messages
//	Acquire   ─┐ checks
//	Pause     ─┘ a query for the number, devices or keys has left for WhatsApp
//	Resume    ─┐ encryption and the commit
//	Pause     ─┘ the message has left
//	Release   WhatsApp has acknowledged it
//	Leave
//
// Busy accounts take turns, within one share of a fair.Pool. A quiet account has a share of its own, and therefore goes first. An account
// is quiet if it has been idle for as long as it was busy before, so the rule needs no rate that would depend on the machine.
//
// Incoming messages stand in a second such line, through a [Turn]. After an outage, hundreds of accounts would otherwise fill the
// database's queue with their backlogs.
package sendlimit
