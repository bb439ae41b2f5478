// Package account is the vocabulary of one WhatsApp account: the words that all layers of a node use
// for it, so that nothing is translated on its way from an HTTP request to the credential store.
//
//   - router/api answers callers from a Snapshot, and passes a Message on to the session;
//   - node/session drives the State, and stores each Send and each Incoming event;
//   - node/store keeps them, and says with the errors of this package what it could not do;
//   - node/cluster/claims and node/cluster/reconcile decide by State and errors what runs here.
//
// The package holds data, errors and the interface of a session. It imports the standard library only.
package account
