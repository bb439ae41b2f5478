package webhook

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"net/http"
	"strconv"
	"strings"
	"time"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"session-manager/node/account"
)

// secretOverlap is how long calls are also signed with the previous secret after a rotation, to leave time for updating
// the receiver.
const secretOverlap = 24 * time.Hour

// newSecret returns a random 24-byte secret in the format of Standard Webhooks.
func newSecret() string {
	secret := make([]byte, 24)
	_, _ = rand.Read(secret) // rand.Read never fails
	return "whsec_" + base64.StdEncoding.EncodeToString(secret)
}

// sign adds the Standard Webhooks headers and the signature header that the webhook is configured for. id is the same
// for every attempt. The cloud format has no Standard Webhooks signature.
func sign(header http.Header, w *account.Webhook, id string, now time.Time, body []byte, tries int) error {
	header["webhook-id"] = []string{id} // lower case as in the specification; receivers ignore case
	header["webhook-timestamp"] = []string{strconv.FormatInt(now.Unix(), 10)}
	if w.Signature == "none" {
		return nil
	}
	secrets := []string{w.Secret}
	if w.PreviousSecret != "" && now.Before(w.PreviousSecretExpires) {
		secrets = append(secrets, w.PreviousSecret)
	}
	if w.Format != account.FormatCloud { // a cloud secret needn't be valid for Standard Webhooks
		signatures := make([]string, len(secrets))
		for i, secret := range secrets {
			signer, err := standardwebhooks.NewWebhook(secret)
			if err != nil {
				return err
			}
			if signatures[i], err = signer.Sign(id, now, body); err != nil {
				return err
			}
		}
		header["webhook-signature"] = []string{strings.Join(signatures, " ")}
	}
	if w.Signature == "github" { // this header holds one signature, so attempts alternate between the secrets
		mac := hmac.New(sha256.New, []byte(secrets[tries%len(secrets)]))
		mac.Write(body)
		header.Set("X-Hub-Signature-256", "sha256="+hex.EncodeToString(mac.Sum(nil)))
	}
	return nil
}
