package webhook

import (
	"context"
	"maps"
	"regexp"
	"slices"
	"strings"

	"session-manager/node/account"
)

var (
	credentialPattern = regexp.MustCompile(`^[ -~]{1,256}$`)
	regionPattern     = regexp.MustCompile(`^[\w.-]{0,64}$`)
	// errorCodePattern finds the code in an error of S3, such as NoSuchBucket. The rest of a private server's response isn't for tenants.
	errorCodePattern = regexp.MustCompile(`<Error> ?<Code>([A-Za-z]+)</Code>`)
)

// validateS3 checks the settings that are specific to the format s3.
func validateS3(w, old *account.Webhook) error {
	isS3 := w.Format == account.FormatS3
	hasNoFile := func(event string) bool { return event != "*" && !slices.Contains(account.S3Events, event) }

	switch {
	case old.Format != "" && isS3 != (old.Format == account.FormatS3):
		return invalid("format can't be changed to or from s3; create a new webhook and delete this one")
	case !isS3 && w.S3 != account.S3{}:
		return invalid("the field s3 requires format s3")
	case !isS3:
		return nil
	case strings.ContainsAny(w.URL, "?#@"):
		return invalid("url must name a bucket and an optional folder, such as https://s3.example.com/my-bucket/whatsapp")
	case !credentialPattern.MatchString(w.S3.KeyID), !credentialPattern.MatchString(w.S3.Secret):
		return invalid("s3: key_id and secret must be 1 to 256 ASCII characters; a new url or new headers need the secret again")
	case !regionPattern.MatchString(w.S3.Region):
		return invalid("s3: region must be a name such as eu-west-1")
	case slices.ContainsFunc(w.Events, hasNoFile):
		return invalid(`events: format s3 takes only "*", %s`, strings.Join(account.S3Events, " and "))
	}
	return nil
}

// verifyBucket writes the test object if the settings for uploads are new. A failure wraps account.ErrUnverified.
func (s *Service) verifyBucket(ctx context.Context, w, old *account.Webhook) error {
	if w.URL == old.URL && w.S3 == old.S3 && maps.Equal(w.Headers, old.Headers) {
		return nil
	}

	h := &hook{Webhook: *w}
	release, err := s.Dispatcher.acquireTestSlot(ctx, h)
	if err != nil {
		return err
	}
	defer release()

	ctx, cancel := context.WithTimeout(ctx, connectTimeout)
	defer cancel()
	res := s3Target{}.test(ctx, s.Dispatcher, request{hook: h}, "")
	if res.outcome == done {
		return nil
	}

	reason := res.reason()
	if code := errorCodePattern.FindStringSubmatch(res.response.Text); code != nil {
		reason += " (" + code[1] + ")"
	}
	return s.Dispatcher.unverified("writing " + testObject + " to the bucket failed: " + reason)
}
