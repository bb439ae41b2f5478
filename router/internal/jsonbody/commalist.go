package jsonbody

import (
	"encoding/json"
	"errors"
	"reflect"
	"strings"
)

// CommaList is a list of values, separated by commas. In JSON it is either that string, or an array of strings and numbers.
type CommaList string

// UnmarshalJSON implements json.Unmarshaler. It rejects an item with a comma, which would count as two.
func (l *CommaList) UnmarshalJSON(data []byte) error {
	if json.Unmarshal(data, (*string)(l)) == nil {
		return nil
	}
	var items []json.RawMessage
	if json.Unmarshal(data, &items) != nil {
		return &json.UnmarshalTypeError{Value: describe(data), Type: reflect.TypeFor[CommaList]()}
	}
	texts := make([]string, len(items))
	for i, item := range items {
		if describe(item) == "a number" {
			texts[i] = string(item)
		} else if json.Unmarshal(item, &texts[i]) != nil || texts[i] == "" || strings.Contains(texts[i], ",") {
			return errors.New("item is not a single value")
		}
	}
	*l = CommaList(strings.Join(texts, ","))
	return nil
}
