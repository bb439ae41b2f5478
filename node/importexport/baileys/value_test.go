package baileys

import (
	"bytes"
	"encoding/json"
	"testing"
)

func TestFormsOfBytes(t *testing.T) {
	for raw, want := range map[string][]byte{
		`"BREB"`:                           {5, 17, 1},
		`"BRE="`:                           {5, 17},
		`"BRE"`:                            {5, 17},
		`{"type":"Buffer","data":"BRE="}`:  {5, 17},
		`{"type":"Buffer","data":[5,17]}`:  {5, 17},
		`{"type":"Buffer","data":[]}`:      {},
		`{"0":5,"1":17}`:                   {5, 17},
		`null`:                             nil,
		`{"type":"Buffer","data":[5,256]}`: nil,
		`{"0":5,"2":17}`:                   nil,
		`{"type":"Other","data":"BRE="}`:   nil,
		`17`:                               nil,
		`"%"`:                              nil,
	} {
		var got data
		err := json.Unmarshal([]byte(raw), &got)
		if !bytes.Equal(got, want) || (err != nil) != (want == nil && raw != "null") {
			t.Errorf("%s: %v, %v", raw, got, err)
		}
	}
}

func TestFormsOfNumbers(t *testing.T) {
	for raw, want := range map[string]number{
		`1700000000`: 1700000000, `"1700000000000"`: 1700000000000, `{"low":-2,"high":1,"unsigned":false}`: 1<<33 - 2, `null`: 0,
	} {
		var got number
		if err := json.Unmarshal([]byte(raw), &got); err != nil || got != want {
			t.Errorf("%s: %d, %v", raw, got, err)
		}
	}
	if err := json.Unmarshal([]byte(`"soon"`), new(number)); err == nil {
		t.Error("a word was parsed as a number")
	}
}
