package webhook

import (
	"cmp"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
)

// This file reads what hosts of S3 say in their URLs and errors.

var (
	// amazonRegionPattern is anchored at the end of the host name, because the start may be a bucket's name.
	amazonRegionPattern = regexp.MustCompile(`\bs3[\w.-]*?[.-]([a-z]{2}(?:-[a-z]+)+-\d+)(?:\.vpce)?\.amazonaws\.com(?:\.cn)?$`)
	// expectedRegionPattern finds the right region in the rejection of a signature. Its quotes may be XML entities.
	expectedRegionPattern = regexp.MustCompile(`(?:expecting (?:'|&#39;|&apos;)|<Region>)([\w.-]{1,64})['&<]`)
	// errorCodePattern finds a code such as NoSuchBucket. The rest of a private server's response isn't for tenants.
	errorCodePattern = regexp.MustCompile(`<Error[^>]*> ?<Code>([A-Za-z]+)</Code>`)
)

// existsCodes are the errors with which write-once buckets refuse an overwrite: those of Cloudflare, Google, IBM and Alibaba.
var existsCodes = []string{"ObjectLockedByBucketPolicy", "RetentionPolicyNotMet", "ObjectAlreadyExists", "FileAlreadyExists"}

// submatch returns the text of a pattern's only group, or "".
func submatch(pattern *regexp.Regexp, text string) string {
	if match := pattern.FindStringSubmatch(text); match != nil {
		return match[1]
	}
	return ""
}

// amazonRegion returns the region in a URL of Amazon S3, or "".
func amazonRegion(bucket string) string {
	u, err := url.Parse(bucket)
	if err != nil {
		return ""
	}
	return submatch(amazonRegionPattern, strings.ToLower(u.Hostname()))
}

// expectedRegion returns the region that a failed upload's response names, or "".
func expectedRegion(res result) string {
	return cmp.Or(regionPattern.FindString(res.header.Get("X-Amz-Bucket-Region")), submatch(expectedRegionPattern, res.response.Text))
}

// objectExists reports whether a refusal proves that the bucket has the object. AccessDenied, or a conflict with another upload, doesn't.
func objectExists(upload *http.Request, res result) bool {
	if res.status == http.StatusPreconditionFailed {
		return upload.Header.Get("If-None-Match") == "*" && upload.Header.Get("If-Match") == ""
	}
	return slices.Contains(existsCodes, submatch(errorCodePattern, res.response.Text))
}
