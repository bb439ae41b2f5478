// Package chatindex finds the messages of an account by chat and by ID, and lists its chats, without scanning the event log.
//
// The table messages has a row for each message and for each change to one. EntryOf derives that row from an event, and the owner stores
// both in one commit. The row is deleted with its event. Triggers keep the table chats up to date, whichever statement inserts or
// deletes.
//
// Events from before the index existed, and those that are stored without their row, are queued in unindexed_events. Index.Run
// indexes them in the background, and a reader first calls Index.CatchUp for its account.
//
// Migration 00031 documents the columns, and "The index" in node/store/DESIGN.md explains the decisions.
package chatindex
