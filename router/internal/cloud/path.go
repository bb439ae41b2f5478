package cloud

import "bytes"

// Path reports whether a path belongs to the Cloud API, and strips its optional version: /v22.0/51/messages becomes
// /51/messages. Native paths never start with a digit.
func Path(path []byte) (rest []byte, ok bool) {
	if len(path) < 2 {
		return path, false
	}
	first, _, _ := bytes.Cut(path[1:], []byte("/"))
	if isVersion(first) {
		return path[1+len(first):], true
	}
	return path, isDigit(path[1]) || string(path) == "/debug_token"
}

// isVersion reports whether a path segment looks like v22.0.
func isVersion(part []byte) bool {
	if len(part) == 0 || part[0] != 'v' {
		return false
	}
	major, minor, ok := bytes.Cut(part[1:], []byte("."))
	return ok && isNumber(major) && isNumber(minor)
}

func isNumber(text []byte) bool {
	for _, c := range text {
		if !isDigit(c) {
			return false
		}
	}
	return len(text) > 0
}

func isDigit(c byte) bool { return '0' <= c && c <= '9' }
