package baileys

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"
)

// data is a byte string. Baileys writes it as base64, as {"type":"Buffer","data":…} with base64 or a list of numbers,
// or as {"0":5,"1":17,…}.
type data []byte

// UnmarshalJSON reads any of the forms.
func (d *data) UnmarshalJSON(raw []byte) error {
	var value any
	if err := json.Unmarshal(raw, &value); err != nil {
		return err
	}
	out, err := bytesOf(value)
	*d = out
	return err
}

func bytesOf(value any) ([]byte, error) {
	switch v := value.(type) {
	case nil:
		return nil, nil
	case string:
		return base64.RawStdEncoding.DecodeString(strings.TrimRight(v, "="))
	case []any:
		out := make([]byte, len(v))
		for i, element := range v {
			n, isNumber := element.(float64)
			if out[i] = byte(n); !isNumber || float64(out[i]) != n {
				return nil, fmt.Errorf("%v is not a byte", element)
			}
		}
		return out, nil
	case map[string]any:
		if v["type"] == "Buffer" {
			return bytesOf(v["data"])
		}
		list := make([]any, len(v))
		for i := range list {
			list[i] = v[strconv.Itoa(i)]
		}
		return bytesOf(list)
	}
	return nil, fmt.Errorf("%v is not a byte array", value)
}

// number is an integer. Baileys writes large ones as text, or as {"low":…,"high":…}.
type number int64

// UnmarshalJSON reads any of the forms.
func (n *number) UnmarshalJSON(raw []byte) error {
	var halves struct {
		Low  int64 `json:"low"`
		High int64 `json:"high"`
	}
	if json.Unmarshal(raw, &halves) == nil {
		*n = number(halves.High<<32 | halves.Low&0xffffffff)
		return nil
	}
	return json.Unmarshal(bytes.Trim(raw, `"`), (*int64)(n))
}

// record is JSON that may be stored as text in a Buffer.
type record[T any] struct{ value T }

// UnmarshalJSON reads either form.
func (r *record[T]) UnmarshalJSON(raw []byte) error {
	var buffer struct {
		Type string `json:"type"`
		Data data   `json:"data"`
	}
	if json.Unmarshal(raw, &buffer) == nil && buffer.Type == "Buffer" {
		raw = buffer.Data
	}
	return json.Unmarshal(raw, &r.value)
}

// members holds the members of a JSON object in their original order.
type members[T any] []member[T]

type member[T any] struct {
	Name  string
	Value T
}

// UnmarshalJSON reads an object.
func (m *members[T]) UnmarshalJSON(raw []byte) error {
	d := json.NewDecoder(bytes.NewReader(raw))
	if begin, err := d.Token(); err != nil || begin != json.Delim('{') {
		return errors.Join(errors.New("not an object"), err)
	}
	for d.More() {
		name, err := d.Token()
		if err != nil {
			return err
		}
		one := member[T]{Name: fmt.Sprint(name)}
		if err := d.Decode(&one.Value); err != nil {
			return fmt.Errorf("%v: %w", name, err)
		}
		*m = append(*m, one)
	}
	return nil
}

// point returns a public key in libsignal's form, prefixed with the type byte 5.
func (d data) point() ([]byte, error) {
	switch {
	case len(d) == 32:
		return append([]byte{5}, d...), nil
	case len(d) == 33 && d[0] == 5:
		return d, nil
	}
	return nil, fmt.Errorf("a public key has %d bytes", len(d))
}

// dataOf decodes base64 text, ignoring errors.
func dataOf(text string) data {
	out, _ := bytesOf(text)
	return out
}
