package search

import (
	"errors"
	"slices"
	"strings"
	"testing"
)

func TestWhichQueriesMatchAText(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		text            string
		matching, other []string
	}{
		{"¿Está LISTO el pedido de José?", []string{"jose", "ESTA listo", "pedido, José!", "jose ???"}, []string{"ped", "jose maria", "jose-el"}},
		{"factura_0042.pdf", []string{"factura_0042.pdf", "factura", "0042", "pdf factura", "Factura-0042"}, []string{"42", "factura.pdf"}},
		{"Order AB1234 is ready", []string{"ab1234", "1234", "AB-1234"}, []string{"123", "ab12345"}},
		{"Write to ana.gomez@example.com, not bo@test.org", []string{"ana.gomez@example.com", "gomez"}, []string{"bo@example.com"}},
		{"Total: $1.234,50 (+54 11 5555-0100)", []string{"1.234,50", "$1.234", "5555-0100", "+54 11"}, []string{"234.1", "1234"}},
		{"请把发票寄到北京办公室,谢谢Ana", []string{"发票", "北京 发票", "票", "北京办公室", "ana", "谢谢ana"}, []string{"南京", "京北", "发票北京"}},
		{"明日、東京でコーヒーを飲みませんか", []string{"東京", "コーヒー", "ｺｰﾋｰ", "飲み", "を"}, []string{"京都", "コピー", "コービー"}},
		{"내일 서울에서 만나요", []string{"서울", "만나요"}, []string{"부산", "서우"}},
		{"ฉันชอบกินข้าวผัดและน้ำส้ม ๒๕", []string{"ข้าวผัด", "น้ำ", "กิน ส้ม", "25"}, []string{"ข่าว", "ขาว"}},
		{"أَرْسَلْتُ الفاتورة إلى أحمد رقم ٤٢", []string{"ارسلت", "فاتورة", "بالفاتوره", "احمد", "الي", "42", "۴۲"}, []string{"حمد", "4"}},
		{"आपकी किताब कल ज़रूर आएगी। १२", []string{"किताब", "आएगी", "जरूर", "12"}, []string{"कातिब", "किता", "काल"}},
		{"Straße İstanbul Ёлка", []string{"STRASSE", "istanbul", "елка"}, []string{"strase"}},
		{"gracias👍🏽 ❤️ 🇦🇷", []string{"👍", "❤", "gracias", "🇦🇷", "👍 ❤️"}, []string{"👎", "🇷🇦"}},
		{"a\x00b\xff", []string{"a b"}, []string{"ab"}},
	} {
		indexed := slices.Collect(wordsOf(c.text).terms())
		for _, query := range slices.Concat(c.matching, c.other) {
			phrases, err := ParsePhrases(query)
			want := slices.Contains(c.matching, query)
			if got := phrases.match([]string{c.text}); err != nil || got != want {
				t.Errorf("%q in %q: got %v, %v, want %v", query, c.text, got, err, want)
			}
			for _, term := range phrases.terms() {
				if want && !slices.Contains(indexed, term) {
					t.Errorf("%q looks up %q, which the index of %q lacks", query, term, c.text)
				}
			}
		}
	}
}

func TestAPhraseDoesNotSpanTwoTexts(t *testing.T) {
	t.Parallel()
	texts := []string{"here is the", "invoice.pdf"}
	for query, want := range map[string]bool{"the invoice": true, "the-invoice": false} {
		if phrases, _ := ParsePhrases(query); phrases.match(texts) != want {
			t.Errorf("%q: want %v", query, want)
		}
	}
}

func TestQueriesAreLimited(t *testing.T) {
	t.Parallel()
	for query, want := range map[string]error{
		"": nil, "  ": nil, "?!": ErrNoWords, "% _": ErrNoWords, "\u0301": ErrNoWords,
		strings.Repeat("字", maxQueryLength): nil, strings.Repeat("a", maxQueryLength+1): ErrTooLong, "a b c d e f g": nil,
	} {
		if phrases, err := ParsePhrases(query); !errors.Is(err, want) || len(phrases.terms()) > maxTerms {
			t.Errorf("%q: got the terms %q and %v, want %v", query, phrases.terms(), err, want)
		}
	}
}

// The hashes are stored, so they must not change between releases.
func TestHashesNeverChange(t *testing.T) {
	t.Parallel()
	if got, want := hashTerm("factura"), (termHash{bucket: 11, prefix: 0x3b825e00}); got != want {
		t.Errorf("got %#v, want %#v", got, want)
	}
}
