package router

import (
	"os"
	"regexp"
	"testing"

	"gopkg.in/yaml.v3"

	forms "session-manager/router/internal/form"
)

// Generated clients validate a request against the schema before they send it.
func TestSchemaOfFileDataMatchesTheDecoder(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("openapi.yaml")
	if err != nil {
		t.Fatal(err)
	}
	var api struct {
		Components struct {
			Schemas struct {
				FileData struct {
					Properties struct{ Data struct{ Pattern string } }
				} `yaml:"FileData"`
			}
		}
	}
	if err := yaml.Unmarshal(text, &api); err != nil {
		t.Fatal(err)
	}
	pattern := regexp.MustCompile(api.Components.Schemas.FileData.Properties.Data.Pattern)
	for _, data := range []string{
		"QUJD", "QUI=", "QQ==", "QQ", "+/+/", "-_-_", "QUJD\r\nQQ==\n", "data:text/csv;charset=utf-8;base64,QQ==",
		"", "Q", "QUJDR", "QQ==QUJD", "data:text/csv,QUJD", "https://files.example/a",
	} {
		if _, err := forms.DecodeData(data); pattern.MatchString(data) != (err == nil) {
			t.Errorf("%q: the schema accepts it: %t, but decoding returns %v", data, pattern.MatchString(data), err)
		}
	}
}
