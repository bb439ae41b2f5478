package send

import "testing"

func TestReactionsAreOneEmoji(t *testing.T) {
	const scotland = "🏴\U000e0067\U000e0062\U000e0073\U000e0063\U000e0074\U000e007f"
	for want, texts := range map[bool][]string{
		true: {"👍", "👍🏽", "❤️", "❤", "❤️\u200d🔥", "👨\u200d👩\u200d👧\u200d👦", "🇦🇷", scotland,
			"1️⃣", "#\u20e3", "©️", "🙂\u200d↔️", "🫩",
			"🧑\u200d🩰", "\U0001faeb"},
		false: {"ok", "a", "1", "1\ufe0f", "é", "漢", "→", " ", "👍 ", "👍👍", "🇦", "🇦🇷🇧🇷",
			":)", ":+1:", "\u200d", "\ufe0f", "👍\u0301", "\xff"},
	} {
		for _, text := range texts {
			if isOneEmoji(text) != want {
				t.Errorf("isOneEmoji(%+q) = %t", text, !want)
			}
		}
	}
}
