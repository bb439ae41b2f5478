package measure

import (
	"fmt"
	"reflect"
	"regexp"
	"strings"
)

// wordStart matches the boundary between two words of a Go name.
var wordStart = regexp.MustCompile(`([a-z])([A-Z])`)

// Params returns the values of a scenario's flags by their names, without the scenario's prefix.
func Params(s Scenario) map[string]string {
	params := make(map[string]string)
	for field, value := range reflect.Indirect(reflect.ValueOf(s)).Fields() {
		if !field.IsExported() {
			continue
		}

		text := fmt.Sprint(value)
		if value.Kind() == reflect.Slice {
			text = strings.ReplaceAll(strings.Trim(text, "[]"), " ", ",")
		}
		params[strings.ToLower(wordStart.ReplaceAllString(field.Name, "$1-$2"))] = text
	}
	return params
}
