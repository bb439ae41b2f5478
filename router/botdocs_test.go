package router

import (
	"os"
	"regexp"
	"testing"

	"session-manager/bench/testkit/docgen"
)

// The guide shows the main function of the programs that TestGuideBot… in bench/endtoend run.
func TestBotsAreDocumented(t *testing.T) {
	for _, bot := range []struct{ language, file, function string }{
		{"python", "bot.py", `(?ms)^(def answer.*?\n)\n\n`}, {"typescript", "bot.ts", `(?ms)^(async function answer.*?^}\n)`},
	} {
		source, err := os.ReadFile("docs/bot/" + bot.file)
		if err != nil {
			t.Fatal(err)
		}
		function := regexp.MustCompile(bot.function).FindSubmatch(source)[1]
		docgen.Section(t, "docs/bot.md", bot.language, "```"+bot.language+"\n"+string(function)+"```\n")
	}
}
