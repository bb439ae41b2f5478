package main

import (
	"bytes"
	"strings"
	"testing"
)

func TestErrorsHideThePasswordOfAMisplacedDatabaseURL(t *testing.T) {
	address := freeAddress(t)
	url := "postgres://app:hunter2@" + address + "/db"
	for _, args := range [][]string{
		{url},
		{"migrate", url},
		{"migrate", "postgresql://app:p/@hunter2@" + address + "/db"},
		{"migrate", "postgres://app@" + address + "/db?password=hunter2"},
		{"migrate", "--data", url, "--to", url},
		{"encrypt", "--yes=" + url},
		{"new-generation", "--yes", "--store", "app:hunter2@" + address + "/db"},
		{"new-generation", "--yes", "--store", "host=127.0.0.1 password=hunter2"},
	} {
		var out bytes.Buffer
		if code := run(args, &out, &out); code == 0 || strings.Contains(out.String(), "hunter2") {
			t.Errorf("%v: exit code %d, %q; want an error without the password", args, code, &out)
		}
	}
}
