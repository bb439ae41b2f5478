package jsonbody

import (
	"errors"
	"slices"
	"strings"
)

// CommaList is a list of values, separated by commas. In JSON it is either that string, or an array of strings and numbers.
type CommaList string

// UnmarshalJSON implements json.Unmarshaler. It rejects an item with a comma, which would count as two.
func (l *CommaList) UnmarshalJSON(data []byte) error {
	if Unmarshal(data, (*string)(l)) {
		return nil
	}

	var items []string
	if !Unmarshal(data, &items) || slices.ContainsFunc(items, func(item string) bool { return item == "" || strings.Contains(item, ",") }) {
		return errors.New("not a list of single values")
	}
	*l = CommaList(strings.Join(items, ","))
	return nil
}
