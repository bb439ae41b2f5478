package account

import (
	"errors"
	"net/url"
	"strconv"
	"strings"
)

// errURL describes a valid URL. It omits the invalid one, which may contain a secret.
var errURL = errors.New("must start with http:// or https:// and have a host; a port must be between 1 and 65535")

// ParseURL parses a URL that a caller wants the nodes to request. It escapes the query like the path, because a space
// would end the URL in the request line.
func ParseURL(text string) (*url.URL, error) {
	u, err := url.Parse(text)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" || u.Port() != "" && !isPort(u.Port()) {
		return nil, errURL
	}
	u.RawQuery = EscapeQuery(u.RawQuery)
	return u, nil
}

func isPort(text string) bool {
	port, err := strconv.ParseUint(text, 10, 16)
	return err == nil && port > 0
}

// EscapeQuery escapes the bytes that a request line can't contain, and nothing else.
func EscapeQuery(query string) string {
	const hex = "0123456789ABCDEF"
	var b strings.Builder
	for i := range len(query) {
		if c := query[i]; c <= ' ' || c >= 0x7f {
			b.Write([]byte{'%', hex[c>>4], hex[c&15]})
		} else {
			b.WriteByte(c)
		}
	}
	return b.String()
}
