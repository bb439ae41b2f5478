package form

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"io"
	"reflect"
	"strings"
	"testing"
	"testing/iotest"
	"unicode/utf8"
)

// memoryFile is a Storage that can be read back.
type memoryFile struct{ bytes.Buffer }

func (m *memoryFile) ReadAt(b []byte, at int64) (int, error) {
	return bytes.NewReader(m.Bytes()).ReadAt(b, at)
}

// splitData decodes a body with encoding/json, and takes the string file.data out of it.
func splitData(body string) (rest map[string]any, data string, err error) {
	err = json.Unmarshal([]byte(body), &rest)
	file, _ := rest["file"].(map[string]any)
	data, ok := file["data"].(string)
	if ok {
		file["data"] = ""
	}
	return rest, data, err
}

// compareWithEncodingJSON checks that streaming a body gives the same result as decoding it in memory, as small bodies are.
func compareWithEncodingJSON(t *testing.T, body string) {
	wantRest, data, err := splitData(body)
	if err != nil || !utf8.ValidString(body) {
		return
	}
	var want []byte
	var wantType string
	var wantErr error
	if data != "" {
		var decoded *Form
		if decoded, wantErr = DecodeData(data); wantErr == nil {
			want = decoded.storage.(*buffered).Bytes()
			wantType = decoded.File.Mimetype
		}
	}
	for _, from := range []io.Reader{strings.NewReader(body), iotest.OneByteReader(strings.NewReader(body))} {
		var fields bytes.Buffer
		f := Form{Fields: &fields, Open: func() (Storage, error) { return new(memoryFile), nil }}
		if err := f.Read("application/json", from); err != wantErr {
			t.Fatalf("%.200q: got error %v, want %v", body, err, wantErr)
		} else if err != nil {
			continue
		}
		if rest, left, err := splitData(fields.String()); err != nil || left != "" || !reflect.DeepEqual(rest, wantRest) {
			t.Fatalf("%.200q: the other fields became %.200q, %v", body, &fields, err)
		}
		if (f.File != nil) != (want != nil) {
			t.Fatalf("%.200q: got the file %+v, want %.200q", body, f.File, want)
		} else if f.File == nil {
			continue
		}
		got, err := io.ReadAll(io.NewSectionReader(f.File.Content, 0, f.File.Size))
		if err != nil || !bytes.Equal(got, want) || f.File.SHA256 != sha256.Sum256(want) || f.File.Mimetype != wantType {
			t.Fatalf("%.200q: got %.200q of type %q, %v, want %.200q of type %q", body, got, f.File.Mimetype, err, want, wantType)
		}
	}
}

func TestEscapedBase64IsDecoded(t *testing.T) {
	data := base64.StdEncoding.EncodeToString(noise(100_001))
	escaped := strings.NewReplacer("+", `\u002B`, "=", `\u003d`, "/", `\/`).Replace(data) // as .NET, Gson and PHP write it
	compareWithEncodingJSON(t, `{"file":{"data":"`+escaped+`"}}`)
}

func FuzzReadAgreesWithEncodingJSON(f *testing.F) {
	for _, body := range []string{
		`{"file":{"data":"AA\u002BA\/w\u003d\u003D"}}`,
		`{"\u0066\u0069\u006c\u0065":{"d\u0061ta":"AAAA"}}`,
		" {\n\t\"file\" : { \"data\"\r\n:\t\"AA\\r\\nAA\" } } ",
		`{"file":{"data":"AAAA","data":"BBBB"}}`,
		`{"file":{"data":"?\"\\"},"file":{"data":"BBBB"}}`,
		`{"file":{"data":"AAAA"},"file":{"url":"a"}}`,
		`{"file":{"data":"AAAA","data":null,"url":"a"}}`,
		`{"file":{"data":"","url":"a"}}`,
		`{"file":{"data":"data:image\/svg\u002Bxml\u003bname=\u00f1\ud83d\ude00\ud83d\u0041\b;base64\u002cAAAA"}}`,
		`{"file":{"data":"AAAA"},"file\u0000":{"data":"BBBB"},"x":{"file":1,"data":"C"},"y":"file"}`,
		`{"file":{"data":["AAAA"],"x":"data","y":{"data":"BBBB"}},"a\\":"file"}`,
	} {
		f.Add(body)
	}
	f.Fuzz(compareWithEncodingJSON)
}
