package webhook

import (
	"strings"
	"testing"

	"session-manager/node/account"
)

func TestUploadIsSignedForTheRegionInItsURL(t *testing.T) {
	for host, region := range map[string]string{
		"my-bucket.s3.sa-east-1.amazonaws.com":             "sa-east-1",
		"s3-media.s3.eu-west-1.amazonaws.com":              "eu-west-1",
		"s3-eu-west-1.s3.amazonaws.com":                    "us-east-1",
		"melbourne.s3-ap-southeast-4.amazonaws.com":        "ap-southeast-4",
		"s3-fips.dualstack.us-gov-west-1.amazonaws.com":    "us-gov-west-1",
		"s3.cn-north-1.amazonaws.com.cn:443":               "cn-north-1",
		"bucket.vpce-1a2b.s3.eu-west-2.vpce.amazonaws.com": "eu-west-2",
		"s3-external-1.amazonaws.com":                      "us-east-1",
		"minio-1.elb.eu-west-1.amazonaws.com":              "us-east-1",
	} {
		h := &hook{Webhook: account.Webhook{URL: "https://" + host + "/files", S3: account.S3{KeyID: "id", Secret: "secret"}}}
		upload, err := h.newUpload(t.Context(), "a", &account.ReceivedFile{ReaderAt: strings.NewReader("")})
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Split(upload.Header.Get("Authorization"), "/")[2]; got != region {
			t.Errorf("%s: got the region %s, want %s", host, got, region)
		}
	}
}
