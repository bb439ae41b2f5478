package measure

import (
	"context"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"runtime/debug"
	"strings"
	"time"

	"session-manager/bench/measure/report"
)

// versionTimeout limits how long a program may take to print its version.
const versionTimeout = 5 * time.Second

// Versions returns the versions of the product, of Go, and of the installed software that it is compared with. former
// is the path of another release's program, or empty.
func Versions(ctx context.Context, binDir, former string) map[string]string {
	all := map[string]string{"go": strings.TrimPrefix(runtime.Version(), "go")}
	number := regexp.MustCompile(`\d+(\.\d+)+\S*`)
	word := regexp.MustCompile(`\S+$`)
	postgres, _ := filepath.Glob("/usr/lib/postgresql/*/bin/postgres") // the pattern is valid
	for _, p := range []struct {
		name    string
		pattern *regexp.Regexp
		paths   []string
		flag    string
	}{
		{report.ProductVersion, word, []string{filepath.Join(binDir, "session-manager")}, "version"},
		{report.FormerVersion, word, []string{former}, "version"},
		{"nginx", number, []string{"nginx", "/usr/sbin/nginx"}, "-v"},
		{"haproxy", number, []string{"haproxy", "/usr/sbin/haproxy"}, "-v"},
		{"node", number, []string{"node"}, "--version"},
		{"postgres", number, append(postgres, "postgres"), "--version"},
	} {
		for _, path := range p.paths {
			if v := versionOf(ctx, p.pattern, path, p.flag); v != "" {
				all[p.name] = v
				break
			}
		}
	}
	if raw, err := os.ReadFile("/usr/share/nodejs/express/package.json"); err == nil {
		var about struct{ Version string }
		if json.Unmarshal(raw, &about) == nil && about.Version != "" {
			all["express"] = about.Version
		}
	}
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, m := range info.Deps {
			switch m.Path {
			case "go.mau.fi/whatsmeow", "github.com/valyala/fasthttp", "github.com/buraksezer/consistent":
				all[filepath.Base(m.Path)] = m.Version
			}
		}
	}
	return all
}

// versionOf runs a program and extracts its version. It returns "" on failure.
func versionOf(ctx context.Context, pattern *regexp.Regexp, program, flag string) string {
	ctx, cancel := context.WithTimeout(ctx, versionTimeout)
	defer cancel()
	out, err := exec.CommandContext(ctx, program, flag).CombinedOutput() // nginx prints to standard error
	if err != nil {
		return ""
	}
	for len(out) > 0 && out[len(out)-1] == '\n' {
		out = out[:len(out)-1]
	}
	return string(pattern.Find(out))
}
