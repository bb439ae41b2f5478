package cloudapi

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"strconv"
	"strings"

	"session-manager/node/address"
	"session-manager/node/ownership"
)

const (
	messagePrefix = "wamid."
	// userPrefix replaces the country code in Meta's user IDs. A real code would change once the number becomes known.
	userPrefix = "ZZ."
	// phoneMarker follows userPrefix if only the phone number is known. No LID begins with it.
	phoneMarker = "0"
)

// MessageID returns the Cloud API form of a message ID. Some clients decode it to extract WhatsApp's own ID.
func MessageID(id string) string {
	return messagePrefix + base64.StdEncoding.EncodeToString([]byte(id))
}

// ParseMessageID returns WhatsApp's ID for a Cloud API message ID. It returns any other text unchanged.
func ParseMessageID(text string) string {
	encoded, ok := strings.CutPrefix(text, messagePrefix)
	if !ok {
		return text
	}
	id, err := base64.StdEncoding.DecodeString(encoded)
	if err != nil {
		return text
	}
	return string(id)
}

// UserID returns the business-scoped ID of a person. It uses the LID, or the phone number's digits if lid is "".
func UserID(lid, phone string) string {
	if user, _, _ := strings.Cut(lid, "@"); user != "" {
		return userPrefix + user
	}
	return userPrefix + phoneMarker + phone
}

// ParseUserID converts a user ID to a recipient in the form that POST /send accepts.
func ParseUserID(text string) (to string, ok bool) {
	country, digits, ok := strings.Cut(text, ".")
	isCountry := len(country) == len(userPrefix)-1 && strings.Trim(country, "ABCDEFGHIJKLMNOPQRSTUVWXYZ") == ""
	if !ok || !isCountry || digits == "" || strings.Trim(digits, "0123456789") != "" {
		return "", false
	}
	if number, isNumber := strings.CutPrefix(digits, phoneMarker); isNumber {
		return number, number != ""
	}
	return digits + address.LIDSuffix, true
}

// MediaID identifies a file. Its text is the account number followed by 18 digits, so it can't be mistaken for an
// account number, which has at most 16.
type MediaID struct {
	Cliente  ownership.Cliente
	IsUpload bool
	Number   int64 // sequence of the file's event, or random for an upload; at most 17 digits
}

const (
	mediaDigits    = 18
	received       = "0"
	uploaded       = "9"
	maxMediaNumber = 99_999_999_999_999_999
)

// String returns the ID as callers see it.
func (m MediaID) String() string {
	kind := received
	if m.IsUpload {
		kind = uploaded
	}
	return fmt.Sprintf("%d%s%017d", m.Cliente, kind, m.Number)
}

// ParseMediaID parses the result of MediaID.String.
func ParseMediaID(text string) (m MediaID, ok bool) {
	at := len(text) - mediaDigits
	if at < 1 {
		return m, false
	}
	c, err := ownership.ParseCliente(text[:at])
	if err != nil || text[at:at+1] != received && text[at:at+1] != uploaded {
		return m, false
	}
	n, err := strconv.ParseUint(text[at+1:], 10, 63)
	return MediaID{Cliente: c, IsUpload: text[at:at+1] == uploaded, Number: int64(n)}, err == nil && n <= maxMediaNumber
}

// AppSecret derives the secret that signs the webhooks created with an API key. Keys are stored hashed, so they can't
// be used for signing.
func AppSecret(key string) string {
	mac := hmac.New(sha256.New, []byte(key))
	mac.Write([]byte("app secret"))
	return hex.EncodeToString(mac.Sum(nil))
}
