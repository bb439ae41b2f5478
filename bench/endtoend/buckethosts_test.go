package endtoend_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	"session-manager/bench/testkit/testbin"
)

func serveBucket(t *testing.T, handler http.HandlerFunc) object {
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	return bucketAt(server.URL + "/files")
}

func refuseUpload(w http.ResponseWriter, status int, code, message string) {
	w.WriteHeader(status)
	fmt.Fprintf(w, `<?xml version="1.0" encoding="UTF-8"?><Error><Code>%s</Code><Message>%s</Message></Error>`, code, message)
}

func TestBucketIsSignedForTheRegionThatItNames(t *testing.T) {
	t.Parallel()
	testbin.Full(t)
	f, _ := startForBucket(t)

	for header, message := range map[string]string{
		"sa-east-1": "", "": "The authorization header is malformed; the region 'us-east-1' is wrong; expecting 'sa-east-1'",
	} {
		hook := f.addBucket(serveBucket(t, func(w http.ResponseWriter, r *http.Request) {
			if !strings.Contains(r.Header.Get("Authorization"), "/sa-east-1/") {
				w.Header().Set("X-Amz-Bucket-Region", header)
				refuseUpload(w, http.StatusBadRequest, "AuthorizationHeaderMalformed", message)
			}
		}))
		f.wantIn("PATCH", hook, object{"s3": object{"region": "eu-west-1"}}, http.StatusOK, `"region":"sa-east-1"`)
		f.hearPDF(f.ana, "received")
		f.waitBody(f.c, hook+"/attempts", `"status":200`)
	}
}

func TestWriteOnceBucketTakesANewKeyAndARepeatedUpload(t *testing.T) {
	t.Parallel()
	testbin.Full(t)
	f, _ := startForBucket(t)

	wanted := make(map[string]int) // the status of the repeated upload, by webhook
	for code, status := range map[string]struct{ refusal, recorded int }{
		"ObjectLockedByBucketPolicy": {409, 204}, "PreconditionFailed": {412, 204}, "AccessDenied": {403, 403}, "OperationAborted": {409, 409},
	} {
		var objects sync.Map
		bucket := serveBucket(t, func(w http.ResponseWriter, r *http.Request) {
			if _, exists := objects.LoadOrStore(r.URL.Path, true); exists {
				refuseUpload(w, status.refusal, code, "")
			} else if strings.HasSuffix(r.URL.Path, ".pdf") {
				w.WriteHeader(http.StatusBadGateway) // a proxy loses the response
			}
		})
		bucket["headers"] = object{"If-None-Match": "*"}

		hook := f.addBucket(bucket)
		f.call("PATCH", hook, object{"s3": object{"key_id": "NEW", "secret": "new"}}, http.StatusOK, nil)
		wanted[hook] = status.recorded
	}

	f.hearPDF(f.ana, "received")
	for hook, status := range wanted {
		f.waitBody(f.c, hook+"/attempts", fmt.Sprintf(`"status":%d`, status))
	}
}
