package account

import (
	"errors"
	"slices"
	"strings"
	"testing"
)

func TestKeywordsMatchWholeMessages(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		keywords  Keywords
		same, not []string
	}{
		{"", nil, []string{"", "stop", "👍"}},
		{"baja\nSTOP",
			[]string{"¡Bája!", "ba\u0301ja", " STOP. ", "stop\n", "ＳＴＯＰ", "*stop*", "S.T.O.P.", "S T O P",
				"🛑 stop 🙅🏽‍♀️", "stop™", "ℹ️stop", "\u200estop", "𝐒𝐓𝐎𝐏"},
			[]string{"", " ", "!", "🛑", "don't stop", "stops", "stop 2", "baja\nSTOP", "rebaja", "st\xffp"}},
		{"no más", []string{"NO  MAS", "no\u00a0más", "no,más", "No... más!", "no\nmas"}, []string{"no"}},
		{"opt-out", []string{"opt out", "optout", "OPT–OUT"}, []string{"opt"}},
		{"opt out", []string{"optout", "opt-out"}, []string{"out"}},
		{"👎\n✋🏻", []string{"👎🏽", "✋", "✋🏿"}, []string{"👍🏽", "🏽"}},
		{"wyłącz", []string{"WYLACZ"}, nil},
		{"dừng", []string{"dung"}, []string{"Đúng"}},
		{"don't", []string{"dont", "Don’t"}, []string{"don"}},
		{"çıkış\niptal", []string{"ÇIKIŞ", "cikis", "İPTAL", "IPTAL"}, nil},
		{"schließen", []string{"SCHLIESSEN", "SCHLIEẞEN"}, []string{"schliesen"}},
		{"τέλος", []string{"ΤΕΛΟΣ"}, nil},
		{"стой\nвсё", []string{"СТОЙ", "стои\u0306", "все"}, []string{"стои"}},
		{"hủy", []string{"HUY"}, nil},
		{"إلغاء", []string{"الغاء", "إِلْغَاء", "إلغـــاء"}, nil},
		{"הסר", []string{"הָסֵר"}, nil},
		{"बंद\nकम", []string{"बंद।"}, []string{"बद", "काम"}},
		{"ไม่", []string{"ไม่!"}, []string{"ไม้", "ไม"}},
		{"バス", []string{"ﾊﾞｽ", "ハ\u3099ス。"}, []string{"ハス", "パス"}},
		{"그만", []string{"그만~"}, []string{"그마"}},
		{"1", []string{"1.", "１", "١", "1️⃣"}, []string{"11", "2"}},
		{"🛑\n✖️", []string{"🛑", " 🛑 ", "✖"}, []string{"", "👍", "!", "🛑👍", "🛑 no"}},
		{"-", []string{"-"}, []string{"", "?", "--", "🛑"}},
	} {
		for _, text := range c.same {
			if !c.keywords.Match(text) {
				t.Errorf("%q doesn't match %q", c.keywords, text)
			}
		}
		for _, text := range c.not {
			if c.keywords.Match(text) {
				t.Errorf("%q matches %q", c.keywords, text)
			}
		}
	}
}

func TestMatchDoesNoWorkWithoutKeywordsOrForLongTexts(t *testing.T) {
	for keywords, text := range map[Keywords]string{"": "¡Bája!", "baja": strings.Repeat("Bája ", 1000)} {
		if allocs := testing.AllocsPerRun(10, func() { keywords.Match(text) }); allocs > 0 {
			t.Errorf("%q: %v allocations for %d bytes", keywords, allocs, len(text))
		}
	}
}

func TestKeywordListsAreChecked(t *testing.T) {
	t.Parallel()
	longest := strings.Repeat("𠮷", 50)
	for _, list := range [][]string{{}, {"Baja", "BAJA", "🛑", "🏽", "no, thanks"}, slices.Repeat([]string{longest}, 50)} {
		k, err := NewKeywords("words", list)
		if err != nil || !slices.Equal(k.List(), list) || len(list) > 0 && !k.Match(list[0]) {
			t.Errorf("%q: got %q, %v", list, k, err)
		}
	}
	if k, err := NewKeywords("words", []string{" no más\n"}); k != "no más" || err != nil {
		t.Errorf("got %q, %v, want the keyword without surrounding white space", k, err)
	}
	for _, list := range [][]string{
		{""}, {"a", " "}, {"\u200b\ufe0f"}, {"a\nb"}, {"a\x00"}, {longest + "a"}, slices.Repeat([]string{"a"}, 51),
	} {
		if _, err := NewKeywords("words", list); !errors.Is(err, ErrInvalidSetting) || !strings.Contains(err.Error(), "words") {
			t.Errorf("%q: got %v", list, err)
		}
	}
}
