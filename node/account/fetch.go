package account

// UserAgent identifies the product in HTTP requests to servers other than WhatsApp's. Some hosts block Go's default.
const UserAgent = "session-manager"

// FetchError explains why a file could not be downloaded from a caller's URL. It matches ErrFetchFailed.
type FetchError struct {
	Reason    string // without the URL, which may contain a secret
	NotFound  bool   // the URL returned 404
	Permanent bool   // repeating the request won't help
}

func (e *FetchError) Error() string { return ErrFetchFailed.Error() + ": " + e.Reason }

// Unwrap returns ErrFetchFailed.
func (*FetchError) Unwrap() error { return ErrFetchFailed }
