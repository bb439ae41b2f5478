// Package purge deletes data. Large deletions run in batches, because one long write would block all others on SQLite
// and exceed its time limit.
//
// Eraser deletes a whole account under its fence, and the rows of devices that were logged out. Account deletes on
// behalf of the owner: the device after a logout or a ban, or everything about one person. Pruner deletes expired rows
// of all accounts and doesn't check the fence, because age doesn't depend on the owner.
//
// The deletion of an account or a person ends with Eraser.Finish, which removes the copies of deleted rows from a SQLite file.
//
// Eraser.PersonData reads what the deletion of a person would remove, so that they can get a copy.
package purge
