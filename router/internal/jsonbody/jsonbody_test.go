package jsonbody

import (
	"bytes"
	"encoding/json"
	"reflect"
	"strings"
	"testing"
	"time"
)

type testBody struct {
	URL     *string           `json:"url"`
	Events  []string          `json:"events"`
	Headers map[string]string `json:"headers"`
	Timeout int               `json:"timeout"`
	Expires *time.Time        `json:"expires_at"`
}

func TestErrorsGiveCausePositionAndField(t *testing.T) {
	for _, row := range []struct{ body, want string }{
		{`{"url":"a",}`, `line 1, column 12, near field "url": trailing comma before }`},
		{"{\r\n  \"events\": [\"ñ\",]\r\n}", `line 2, column 18, near field "events": trailing comma before ]`},
		{"{\"headers\":{\"a\":\"b\nc\"}}", `line 1, column 19, near field "headers.a": a line break`},
		{`{"url":"C:\dir"}`, `column 12, near field "url": invalid escape`},
		{`{"url":"say "hi""}`, `column 14, near field "url": expected a comma or a closing bracket; write a quote`},
		{`{"timeout":1 "url":"a"}`, `column 14, near field "timeout": expected a comma`},
		{`{'url':'a'}`, `line 1, column 2: strings and field names need straight double quotes`},
		{`{"url":“a”}`, `column 8, near field "url": strings and field names need straight`},
		{`{url:"a"}`, `column 2: expected a field name in double quotes`},
		{`{"url" "a"}`, `expected a colon`},
		{`{"url":}`, `a value is missing`},
		{`{"url":hola}`, `column 8, near field "url": expected a string in double quotes`},
		{`{"timeout":011}`, `column 13, near field "timeout": expected a string in double quotes, a number`},
		{`{"events":["a"}`, `column 15, near field "events": } does not match`},
		{`{"url":"a" // b`, `comments are not allowed`},
		{`{"url":"a\"`, `column 12, near field "url": a string has no closing quote`},
		{`{"url":"a"`, `column 11, near field "url": the body ends before`},
		{`{"url":"a"}}`, `column 12: extra text follows`},
		{`url=a`, `column 1: expected an object`},
		{`{"url":` + strings.Repeat("[", 20000), `nested too deeply`},
		{"{\"url\":\"a\xf1o\"}", `Body is not valid UTF-8 at line 1, column 10, near field "url"`},
		{` `, `Body is not a JSON object: it is empty`},
		{`null`, `Body is not a JSON object: it is null`},
		{`[{}]`, `Body is not a JSON object: it is a list`},
		{"{\"url\":\"a\",\n \"event\":[]}", `Unknown field "event" at line 2, column 2`},
		{`{"events":"message"}`, `Field "events" at line 1, column 2 must be a list in which each item is a string, not a string`},
		{`{"headers":{"a":true}}`, `must be an object in which each value is a string`},
		{`{"timeout":1.5}`, `Field "timeout" at line 1, column 2 must be a whole number`},
		{`{"url":7.5}`, `must be a string, not a number`},
		{`{"expires_at":"tomorrow"}`, `Field "expires_at" at line 1, column 2 must be a time with an offset`},
		{`{"expires_at":7}`, `must be a time with an offset`},
	} {
		if err := Decode([]byte(row.body), new(testBody)); err == nil || !strings.Contains(err.Error(), row.want) {
			t.Errorf("%.60s\n got %v\nwant %s", row.body, err, row.want)
		}
	}
}

func TestEmptyListCountsAsEmptyObject(t *testing.T) {
	for body, want := range map[string]testBody{
		`[]`: {}, " [\n] ": {}, `{"headers":[],"events":[]}`: {Headers: map[string]string{}, Events: []string{}},
	} {
		var got testBody
		if err := Decode([]byte(body), &got); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%q: %+v, %v", body, got, err)
		}
	}

	for _, body := range []string{`[`, `[]]`, `[[]]`, `{"headers":["a"]}`, `{"url":[]}`} {
		if Decode([]byte(body), new(testBody)) == nil {
			t.Errorf("%s was accepted", body)
		}
	}
}

func TestDecodeKnownNamesTheOtherFields(t *testing.T) {
	var got testBody
	unknown, err := DecodeKnown([]byte(`{"a":1, "timeout":5, "b":{"url":7}}`), &got)
	if err != nil || got.Timeout != 5 || !reflect.DeepEqual(unknown, []string{"a", "b"}) {
		t.Errorf("%+v, %q, %v", got, unknown, err)
	}
}

// Whatever spelling DecodeKnown accepts, the clean spelling of its result has the same meaning.
func FuzzDecode(f *testing.F) {
	for _, body := range []string{
		`{"URL":"a","events":["b"],"headers":{"c":"d"},"x":null}`, `{"url":"\`, `{"a":[}`, "]\"\xff", `{"timeout":1e99}`,
	} {
		f.Add([]byte(body))
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		var got, again testBody
		if _, err := DecodeKnown(body, &got); err != nil {
			return
		}
		clean, err := json.Marshal(got)
		if err != nil {
			return // a time whose offset RFC 3339 can't express
		}

		err = Decode(clean, &again)
		if repeated, _ := json.Marshal(again); err != nil || !bytes.Equal(repeated, clean) || !json.Valid(body) {
			t.Errorf("%q was read as %s, and that as %s, %v", body, clean, repeated, err)
		}
	})
}

func TestWholeNumbersMayHaveAZeroFraction(t *testing.T) {
	var o testBody
	if err := Decode([]byte(`{"timeout": 10.0 }`), &o); err != nil || o.Timeout != 10 {
		t.Errorf("10.0 is %d, %v", o.Timeout, err)
	}
	if err := Decode([]byte(`{"timeout":10.5}`), &o); err == nil {
		t.Error("10.5 was accepted as a whole number")
	}
}
