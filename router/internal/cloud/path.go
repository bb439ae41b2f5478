package cloud

import "bytes"

// Path reports whether a request's path is of the Cloud API, and returns it without its version: /v22.0/51/messages is /51/messages, as
// software may also write it. The paths of the product's own API never begin with a digit.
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

// isVersion reports whether a part of a path is v, a number, a point and a number.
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
