package readme_test

import (
	"io/fs"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"session-manager/bench/testkit/testbin"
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

// TestPages runs the examples of each page, as the package comment describes.
func TestPages(t *testing.T) {
	testbin.Require(t, "curl", "curl")
	testbin.DependOn(t, repoRoot+"/Makefile")

	files, err := fs.Glob(os.DirFS(repoRoot), "router/docs/*.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range append(files, "README.md") {
		p := parsePage(read(t, file))
		if len(p.steps) == 0 {
			continue
		}
		t.Run(strings.TrimPrefix(file, "router/docs/"), func(t *testing.T) {
			t.Parallel()
			f := newFixture(t)
			if !p.ownServer {
				f.startNode(p)
			}
			for _, s := range p.steps {
				switch s.language {
				case "sh":
					f.shell(s)
				case "js":
					f.runReceiver("node", "node", s.code)
				case "python":
					f.runReceiver("python3", "python", s.code)
				}
			}
		})
	}
}

func TestReadmeHasFencedBlocksAndExistingImages(t *testing.T) {
	text := read(t, "README.md")
	if rest := regexp.MustCompile(`(?m)^(    |\t).+`).FindString(element.ReplaceAllString(text, "")); rest != "" {
		t.Errorf("a code block has no fence, so its language is unknown: %q", rest)
	}
	for _, picture := range regexp.MustCompile(`<img src="(.+?)"`).FindAllStringSubmatch(text, -1) {
		read(t, picture[1])
	}
}

func TestManualIndexesLinkToEveryPage(t *testing.T) {
	for _, dir := range []string{"router/docs", "deploy/docs"} {
		index := dir + "/README.md"
		if !strings.Contains(read(t, "README.md"), "]("+index+")") {
			t.Errorf("README.md doesn't link to %s", index)
		}

		files, err := fs.Glob(os.DirFS(repoRoot+"/"+dir), "*.md")
		if err != nil || len(files) == 0 {
			t.Fatalf("%s: got %q, %v", dir, files, err)
		}
		text := read(t, index)
		for _, file := range files {
			if file != "README.md" && !strings.Contains(text, "]("+file+")") {
				t.Errorf("%s doesn't link to %s: add it under the task that it helps with", index, file)
			}
		}
	}
}

func TestMakeRunPassesFlags(t *testing.T) {
	command := regexp.MustCompile("`make (run ARGS=\"(.+?)\")`").FindStringSubmatch(read(t, "README.md"))
	if command == nil {
		t.Fatal("README.md doesn't mention ARGS")
	}

	testbin.DependOn(t, repoRoot+"/Makefile")
	dry := exec.Command("sh", "-c", "MAKEFLAGS= make --no-print-directory --dry-run "+command[1])
	dry.Dir = repoRoot
	if out, err := dry.CombinedOutput(); err != nil || !strings.HasSuffix(string(out), " serve --data ./data "+command[2]+"\n") {
		t.Errorf("%v: %s", err, out)
	}
}

// headlines names the published figures that the README's table shows, in its order.
var headlines = []string{
	"killed process: longest wait of a send",
	"used accounts, killed process: longest wait of a send",
	"frozen machine: longest wait of a send",
	"used accounts, frozen machine: longest wait of a send",
	"rolling restart: longest wait of a send",
	"used accounts, rolling restart: longest wait of a send",
	"30 sends/s: time until all are READY",
	"median phone-to-webhook latency",
	"Postgres, 100 concurrent senders: throughput relative to plain whatsmeow",
	"SQLite: CPU per turn including the database, relative to plain whatsmeow",
	"Postgres: CPU per turn including the database, relative to plain whatsmeow",
}

func TestReadmeRoundsThePublishedFigures(t *testing.T) {
	_, table, _ := strings.Cut(read(t, "README.md"), "\n## Performance\n")
	shown := regexp.MustCompile(`(\d+\.?(\d*)) (ms|s|×) `).FindAllStringSubmatch(table, -1)
	if len(shown) != len(headlines) {
		t.Fatalf("got the figures %q, want %d", shown, len(headlines))
	}

	for i, name := range headlines {
		_, row, _ := strings.Cut(read(t, "bench/README.md"), "| "+name+" | ")
		if strings.Contains(name, "longest") { // the worst round instead of the median
			_, row, _ = strings.Cut(row, " – ")
		}
		measured, _, _ := strings.Cut(row, " ")
		value, err := strconv.ParseFloat(strings.ReplaceAll(measured, ",", ""), 64)
		if shown[i][3] == "s" {
			value /= 1000
		}

		if want := strconv.FormatFloat(value, 'f', len(shown[i][2]), 64); err != nil || shown[i][1] != want {
			t.Errorf("%s: the README has %s, want %s (%v)", name, shown[i][1], want, err)
		}
	}
}
