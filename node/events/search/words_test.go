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
		{"Łódź, Tromsø", []string{"lodz", "ŁÓDŹ", "tromso"}, nil},
		{"CPF 123.456.789-09", []string{"12345678909", "123456789-09", "456789", "cpf12345678909"}, []string{"1234567890", "23456789"}},
		{"12345678909", []string{"123.456.789-09", "123 456 789 09"}, []string{"123.456", "09 123 456 789"}},
		{"+54 11 5555-0100 or 22", []string{"1155550100", "11 55550100", "0100 5555"}, []string{"010022", "545555"}},
		{"DE89 3704 0044 0532 0130 00", []string{"DE89370400440532013000"}, nil},
		{"1234567890.1234567890.1234567890", []string{"1234567890-1234567890-1234567890"}, nil},
		{"Straße İstanbul Ёлка", []string{"STRASSE", "istanbul", "елка"}, []string{"strase"}},
		{"gracias👍🏽 ❤️ 🇦🇷", []string{"👍", "❤", "gracias", "🇦🇷", "👍 ❤️"}, []string{"👎", "🇷🇦"}},
		{"a\x00b\xff", []string{"a b"}, []string{"ab"}},
	} {
		wantMatches(t, c.text, false, c.matching, c.other)
		wantMatches(t, c.text, true, c.matching, nil)
	}
}

// wantMatches checks which queries match a text, and that the index leads to the text for each of those.
func wantMatches(t *testing.T, text string, prefix bool, matching, other []string) {
	t.Helper()
	indexed := make(map[string]bool)
	eachTerm(text, func(term string) { indexed[term] = true })

	for _, query := range slices.Concat(matching, other) {
		m := newMatcher(queryFor(t, query, 1).Phrases, prefix)
		want := slices.Contains(matching, query)
		if got := m.match([]string{text}); got != want {
			t.Errorf("%q in %q: got %v, want %v", query, text, got, want)
		}

		for _, terms := range m.lookups() {
			if want && !slices.ContainsFunc(terms, func(term string) bool { return indexed[term] }) {
				t.Errorf("%q looks up %q, which the index of %q lacks", query, terms, text)
			}
		}
	}
}

func TestAPrefixOfFourLettersMatchesLongerWords(t *testing.T) {
	t.Parallel()
	const text = "Los presupuestos de Москвы: facturas_123456.pdf"
	prefixes := []string{"presupuesto", "PRES los", "москв", "factura_123456.pdf"}

	wantMatches(t, text, true, prefixes, []string{"pre", "мос", "presente", "supuestos", "presupuestoss", "1234", "12345"})
	wantMatches(t, text, false, nil, prefixes)
}

func TestAPhraseDoesNotSpanTwoTexts(t *testing.T) {
	t.Parallel()
	texts := []string{"here is the", "invoice.pdf"}
	for query, want := range map[string]bool{"the invoice": true, "the-invoice": false} {
		if phrases, _ := ParsePhrases(query); newMatcher(phrases, false).match(texts) != want {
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
		phrases, err := ParsePhrases(query)
		if terms := newMatcher(phrases, false).lookups(); !errors.Is(err, want) || len(terms) > maxTerms {
			t.Errorf("%q: got the terms %q and %v, want %v", query, terms, err, want)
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
