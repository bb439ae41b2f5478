// Package webhooks stores webhooks and the progress of their deliveries. It delivers nothing itself: package
// node/events/webhook does.
//
// Store has the configuration, which any node may change. Deliveries has each webhook's cursor in each account's log,
// and the dead letters. Owners write those for many accounts in one statement, each row under the fence of its account.
package webhooks
