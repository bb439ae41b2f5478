// Package batches reports what became of outbox items, and predicts when the queued ones will leave. It works on any node.
//
// Nothing is counted while messages are sent or received. Each request reads the items a page at a time, and finds their receipts in the
// event log, their answers in the chat index, and their recipients in the opt-out list. So a summary takes time in proportion to its batch,
// and it covers only what is still stored.
//
// items.go lists items, results.go finds their results, and recipients.go their people. summary.go adds the results up, and forecast.go
// has the prediction. preview.go examines a batch that isn't queued yet.
package batches
