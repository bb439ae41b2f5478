package app

import (
	"fmt"
	"strings"
	"testing"
)

func TestPolicyFlagsContainNoURL(t *testing.T) {
	const url = "https://user:secret@example.com/secret"
	o := Options{Store: url, Proxy: url, PublicURL: url, CORSOrigins: []string{url}, OAuthCallbacks: []string{url}}
	o.Media.Transcribe.URL = url

	if got := o.policyFlags(); strings.Contains(fmt.Sprint(got), "secret") || got["transcribe-url"] != "set" {
		t.Errorf("got the flags %v", got)
	}
}
