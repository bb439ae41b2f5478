package readme_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

const repoRoot = "../.."

func read(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(repoRoot + "/" + file)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

var fenced = regexp.MustCompile("(?ms)^```(\\w+)\n(.*?)^```$")

// TestReadme runs the code blocks of README.md in order, in one directory. It replaces the ports, because the usual
// ones may be in use.
func TestReadme(t *testing.T) {
	text := read(t, "README.md")
	if rest := regexp.MustCompile(`(?m)^(    |\t).+`).FindString(fenced.ReplaceAllString(text, "")); rest != "" {
		t.Errorf("a code block has no fence, so its language is unknown: %q", rest)
	}
	for _, picture := range regexp.MustCompile(`<img src="(.+?)"`).FindAllStringSubmatch(text, -1) {
		read(t, picture[1])
	}
	f := newFixture(t)
	for _, block := range fenced.FindAllStringSubmatch(text, -1) {
		switch language, code := block[1], block[2]; language {
		case "sh":
			f.shell(code)
		case "js":
			f.runReceiver("node", code)
		case "python":
			f.runReceiver("python3", code)
		case "text":
		default:
			t.Errorf("the test can't run a block in the language %s", language)
		}
	}
}

// TestRouterReadmeCommands runs the commands of router/README.md. It skips those that need an operator key, an ID or a
// live endpoint, that run until Ctrl-C, or that need an unpaired account.
func TestRouterReadmeCommands(t *testing.T) {
	f := newFixture(t)
	f.must(os.WriteFile(filepath.Join(f.dir, "invoice.pdf"), []byte("%PDF-1.4\n%%EOF\n"), 0o600))
	f.shell("make run\n")
	f.shell("bin/session-manager pair 51\n")
	skipped := regexp.MustCompile(`\$OPERATOR|/ID/|curl -N|/pairing-code|verify_token`)
	commands := regexp.MustCompile(`(?m)^    (curl (?:.*\\\n)*.*)$`).FindAllStringSubmatch(read(t, "router/README.md"), -1)
	ran := 0
	for _, command := range commands {
		if !skipped.MatchString(command[1]) {
			f.run(command[1])
			ran++
		}
	}
	if ran < 8 {
		t.Errorf("ran %d of %d commands, want at least 8", ran, len(commands))
	}
}

func TestMakeRunPassesFlags(t *testing.T) {
	command := regexp.MustCompile("`make (run ARGS=\"(.+?)\")`").FindStringSubmatch(read(t, "README.md"))
	if command == nil {
		t.Fatal("README.md doesn't mention ARGS")
	}
	dry := exec.Command("sh", "-c", "MAKEFLAGS= make --no-print-directory --dry-run "+command[1])
	dry.Dir = repoRoot
	if out, err := dry.CombinedOutput(); err != nil || !strings.HasSuffix(string(out), " serve --data ./data "+command[2]+"\n") {
		t.Errorf("%v: %s", err, out)
	}
}

func TestReadmeFiguresMatchBenchReadme(t *testing.T) {
	_, table, _ := strings.Cut(read(t, "README.md"), "\n## What it does\n")
	table, _, _ = strings.Cut(table, "\n## ")
	figures := regexp.MustCompile(`[\d.,]*\d (ms|×|GB|cores)`).FindAllString(table, -1)
	if len(figures) < 6 {
		t.Errorf("got the figures %q, want at least 6", figures)
	}
	measured := read(t, "bench/README.md")
	for _, figure := range figures {
		if !strings.Contains(measured, "| "+figure+" |") {
			t.Errorf("%s is not in bench/README.md: use the current figure", figure)
		}
	}
}
