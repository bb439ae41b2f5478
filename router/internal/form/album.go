package form

import (
	"fmt"
	"io"

	"session-manager/node/account"
)

// The files of an album arrive in form parts named "files", or as base64 in items[].file.data. They are stored back to back, so that the
// request has one attachment, which counts against one size limit and is forwarded like any other.

const errFileAndItems = InvalidError("A request can contain either one file or the files of an album")

// storeItem calls store, which must set f.File, and adds that file to the album.
func (f *Form) storeItem(store func() error) error {
	switch {
	case f.stored != f.albumSize():
		return errFileAndItems
	case len(f.parts) == account.MaxAlbumItems:
		return InvalidError(fmt.Sprintf("An album can have at most %d files", account.MaxAlbumItems))
	}
	if err := store(); err != nil {
		return err
	}
	f.parts, f.File = append(f.parts, account.Part{Size: f.File.Size, SHA256: f.File.SHA256}), nil
	return nil
}

func (f *Form) albumSize() (size int64) {
	for _, part := range f.parts {
		size += part.Size
	}
	return size
}

// joinAlbum sets f.File to the files of the album, if the request has any.
func (f *Form) joinAlbum() error {
	switch {
	case f.parts == nil:
		return nil
	case f.stored != f.albumSize():
		return errFileAndItems
	}
	f.File = &account.File{Content: io.NewSectionReader(f.storage, 0, f.stored), Size: f.stored, Parts: f.parts}
	return nil
}
