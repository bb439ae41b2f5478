// Package search finds an account's messages by their words, chat and time. Start at Index.Search.
//
// The log is cut into blocks of account.SearchBlockSize sequence numbers. Index.Run turns each complete block into a few rows of
// postings, which say at which offsets the hash of a term occurs. A search reads the postings of its terms, loads the candidates, and
// checks each against its current text. Blocks without rows, such as the end of the log, are checked message by message.
//
// The index therefore only saves work. A hash collision or the posting of a replaced text costs one check, and never shows in a result.
// An edit is indexed in its own block with the current text of the message that it changes, so rows are replaced only after an
// erasure, or if an earlier release wrote them. Until then, a block of an earlier release is checked message by message too.
package search
