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
// It sets the region that it finds, so that no upload has to look for it, and nodes of release 1.1 use it too.
func (s *Service) verifyBucket(ctx context.Context, w, old *account.Webhook) error {
	if w.URL == old.URL && w.S3 == old.S3 && maps.Equal(w.Headers, old.Headers) {
		return nil
	}

	if w.S3.Region == "" || w.S3.Region == amazonRegion(old.URL) && w.S3.Region == old.S3.Region {
		w.S3.Region = amazonRegion(w.URL)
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
	if region := expectedRegion(res); region != "" && region != w.S3.Region {
		w.S3.Region = region
		res = s3Target{}.test(ctx, s.Dispatcher, request{hook: &hook{Webhook: *w}}, "")
	}
	if res.outcome == done {
		return nil
	}

	reason := res.reason()
	if code := submatch(errorCodePattern, res.response.Text); code != "" {
		reason += " (" + code + ")"
	}
	return s.Dispatcher.unverified("writing " + testObject + " to the bucket failed: " + reason)
}
