package database

import (
	"crypto/sha256"
	"database/sql"
	"encoding/hex"
	"strings"
	"time"
	"unicode/utf8"

	"session-manager/node/ownership"
)

// maxKeyLength is the longest text, in bytes, that an event's identity contains unhashed. A Postgres index entry is
// limited to 2,704 bytes.
const maxKeyLength = 255

// SafeKey returns text in a form that is safe as part of a key: unchanged, or hashed if the database would reject or
// alter it.
func SafeKey(text string) string {
	if len(text) <= maxKeyLength && utf8.ValidString(text) && strings.IndexByte(text, 0) < 0 {
		return text
	}
	sum := sha256.Sum256([]byte(text))
	return "sha256:" + hex.EncodeToString(sum[:])
}

// Micros returns a time as the database stores it: microseconds since 1970, 0 for the zero time.
func Micros(t time.Time) int64 {
	if t.IsZero() {
		return 0
	}
	return t.UnixMicro()
}

// FromMicros is the inverse of Micros. The result is in UTC.
func FromMicros(n int64) time.Time {
	if n == 0 {
		return time.Time{}
	}
	return time.UnixMicro(n).UTC()
}

// RowsAffected returns the number of rows that a call of Exec has written, or its error.
func RowsAffected(result sql.Result, err error) (int64, error) {
	if err != nil {
		return 0, err
	}
	return result.RowsAffected()
}

// ClienteList returns accounts as a list parameter of a statement.
func ClienteList(clientes []ownership.Cliente) []int64 {
	list := make([]int64, len(clientes))
	for i, c := range clientes {
		list[i] = int64(c)
	}
	return list
}
