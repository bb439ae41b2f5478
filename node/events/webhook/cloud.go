package webhook

import (
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"session-manager/node/account"
)

const (
	// minSecret and maxSecret limit the length, in characters, of a secret chosen by the caller.
	minSecret, maxSecret = 16, 256
	// minChallenge and maxChallenge bound the challenge, which some receivers parse as a 32-bit integer.
	minChallenge, maxChallenge = 1_000_000_000, 2_147_483_647
	// challengeTimeout is how long an endpoint may take to echo a challenge. The API caller waits meanwhile.
	challengeTimeout = 10 * time.Second
	// testPhone is a fictitious number, so a bot that replies to a test event doesn't message a real person.
	testPhone = "12025550100"
)

// validateCloud checks the settings that are specific to the cloud format.
func validateCloud(w, old *account.Webhook) error {
	isCloud := w.Format == account.FormatCloud
	unsupported := slices.IndexFunc(w.Events, func(name string) bool { return name != "*" && !slices.Contains(account.CloudEvents, name) })
	switch secret := utf8.RuneCountInString(w.Secret); {
	case old.Format != "" && isCloud != (old.Format == account.FormatCloud):
		return invalid(
			"format can't be changed to or from cloud, which has different secrets and events; create a new webhook and delete this one")
	case !isCloud && w.VerifyToken != "":
		return invalid("verify_token requires format cloud")
	case !isCloud && w.UserIDInFrom:
		return invalid("user_id_in_from requires format cloud")
	case !isCloud && w.Secret != old.Secret:
		return invalid("secret can be set only with format cloud; other formats use a generated Standard Webhooks secret")
	case !isCloud:
		return nil
	case unsupported >= 0:
		return invalid(`events: %s is not available in format cloud; use "*" or %s`,
			w.Events[unsupported], strings.Join(account.CloudEvents, ", "))
	case w.Signature == "standard":
		return invalid("signature must be github or none for format cloud")
	case w.Secret != old.Secret && (secret < minSecret || secret > maxSecret || strings.TrimSpace(w.Secret) != w.Secret):
		return invalid("secret must be %d to %d characters, without leading or trailing spaces", minSecret, maxSecret)
	case utf8.RuneCountInString(w.VerifyToken) > maxText:
		return invalid("verify_token must be at most %d characters", maxText)
	}
	return nil
}

// verify makes the endpoint echo a challenge if the webhook has a verify token and either the token or the URL is new.
// A bucket must accept an object instead. If the endpoint fails, the error wraps account.ErrUnverified.
func (s *Service) verify(ctx context.Context, w, old *account.Webhook) error {
	if w.Format == account.FormatS3 {
		return s.verifyBucket(ctx, w, old)
	}
	if w.VerifyToken == "" || w.VerifyToken == old.VerifyToken && w.URL == old.URL {
		return nil
	}
	h := &hook{Webhook: *w}
	release, err := s.Dispatcher.acquireTestSlot(ctx, h)
	if err != nil {
		return err
	}
	defer release()
	challenge := strconv.Itoa(minChallenge + rand.IntN(maxChallenge-minChallenge))
	if reason := s.Dispatcher.challenge(ctx, h, challenge); reason != "" {
		return s.Dispatcher.unverified(reason)
	}
	return nil
}

// challenge asks the endpoint to echo text, as the Cloud API does. It returns the reason for a failure, or "".
func (d *Dispatcher) challenge(ctx context.Context, h *hook, text string) (reason string) {
	ctx, cancel := context.WithTimeout(ctx, min(h.timeout(d.timing), challengeTimeout))
	defer cancel()
	request, err := h.newRequest(ctx, http.MethodGet, nil)
	if err != nil {
		return result{err: err}.reason()
	}
	query := url.Values{"hub.mode": {"subscribe"}, "hub.verify_token": {h.VerifyToken}, "hub.challenge": {text}}.Encode()
	request.URL.RawQuery = strings.TrimPrefix(request.URL.RawQuery+"&"+query, "&")
	response, err := d.transport.RoundTrip(request)
	if err != nil {
		return result{err: err}.reason()
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return "the endpoint returned " + strconv.Itoa(response.StatusCode) + " instead of 200; check that it expects this verify_token"
	}
	echo, err := io.ReadAll(io.LimitReader(response.Body, int64(len(text))+1))
	if err != nil {
		return result{err: err}.reason()
	}
	if string(echo) != text {
		return "the endpoint returned 200, but the body was not exactly hub.challenge"
	}
	return ""
}

// retireSecret keeps the previous secret of a webhook valid for secretOverlap.
func retireSecret(w *account.Webhook, previous string) {
	w.PreviousSecret, w.PreviousSecretExpires = previous, time.Now().UTC().Add(secretOverlap).Truncate(time.Millisecond)
}

// cloudTestPayload returns the payload of a test message that Cloud API receivers accept. id makes each test a distinct
// message.
func cloudTestPayload(id, phone string) []byte {
	return fmt.Appendf(nil, `{"id":%q,"account_phone":%q,"phone":%q,"name":"session-manager","type":"text","text":"webhook.test"}`,
		id, phone, testPhone)
}
