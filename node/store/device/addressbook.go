package device

import (
	"context"
	"slices"

	"go.mau.fi/whatsmeow/appstate"
	wastore "go.mau.fi/whatsmeow/store"

	"session-manager/node/store/database"
	"session-manager/node/store/erased"
	"session-manager/node/store/fence"
)

// addressBook is the name of the collection that has the phone's address book.
const addressBook = string(appstate.WAPatchCriticalUnblockLow)

// PutAllContactNames stores the names of a full fetch, in batches. whatsmeow has stored the collection's version by then, so that version
// is withdrawn until the last batch is stored.
func (s *contactStore) PutAllContactNames(ctx context.Context, contacts []wastore.ContactEntry) error {
	var version uint64 // 0 unless it is withdrawn
	var hash [128]byte
	if len(contacts) > CollectionBatchSize {
		var err error
		if version, hash, err = s.stores.appState.GetAppStateVersion(ctx, addressBook); err != nil {
			return err
		}
		if err := s.guard.Transact(ctx, func(ctx context.Context) error { return s.markPartial(ctx, addressBook, version) }); err != nil {
			return err
		}
	}

	for batch := range slices.Chunk(contacts, CollectionBatchSize) {
		if err := s.putSavedNames(ctx, batch); err != nil {
			return err
		}
	}

	return s.guard.Transact(ctx, func(ctx context.Context) error {
		if version > 0 {
			if err := s.inner.PutAppStateVersion(ctx, addressBook, version, hash); err != nil {
				return err
			}
		}
		_, err := s.guard.DB.Exec(ctx, `UPDATE clientes SET address_book_partial = false, address_book_too_large = false
			WHERE cliente = $1 AND (address_book_partial OR address_book_too_large)`, int64(s.guard.Hold.Cliente()))
		return err
	})
}

// putSavedNames stores one batch of names, except those of erased people.
func (s *contactStore) putSavedNames(ctx context.Context, contacts []wastore.ContactEntry) error {
	defer s.marks.BeginWrite()()
	contacts, err := erased.WithoutAbsent(ctx, s.marks, contacts, func(c wastore.ContactEntry) []string { return plainJIDs(c.JID) })
	if err != nil {
		return err
	}

	return database.PutSkippingRejected(contacts, func(batch []wastore.ContactEntry) error {
		return s.guard.Transact(ctx, func(ctx context.Context) error { return s.inner.PutAllContactNames(ctx, batch) })
	})
}

// HasAddressBook reports whether there are names from the phone's address book, and none are known to be missing.
func (h *History) HasAddressBook(ctx context.Context) (bool, error) {
	s, err := h.container.currentStores()
	if err != nil {
		return false, err
	}
	return fence.Read(ctx, s.guard, func(ctx context.Context) (has bool, err error) {
		err = s.guard.DB.QueryRow(ctx, `SELECT EXISTS (SELECT 1 FROM whatsmeow_contacts
				WHERE our_jid = $1 AND COALESCE(NULLIF(full_name, ''), NULLIF(first_name, '')) IS NOT NULL)
			AND NOT EXISTS (SELECT 1 FROM clientes WHERE cliente = $2 AND (address_book_partial OR address_book_too_large))`,
			s.inner.JID, int64(s.guard.Hold.Cliente())).Scan(&has)
		return has, err
	})
}

// MarkAddressBookTooLarge makes the list of contacts fail on every node, until a full fetch succeeds.
func (h *History) MarkAddressBookTooLarge(ctx context.Context) error {
	guard := h.container.guard
	return guard.Transact(ctx, func(ctx context.Context) error {
		_, err := guard.DB.Exec(ctx, "UPDATE clientes SET address_book_too_large = true WHERE cliente = $1", int64(guard.Hold.Cliente()))
		return err
	})
}
