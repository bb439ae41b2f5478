package readme_test

import (
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/process"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
)

// curlConfig makes curl report each status, so that the test sees errors whose body goes into a pipe or a file.
const curlConfig = `silent
show-error
noproxy = "*"
write-out = "%{stderr}\ncurl-status=%{http_code}\n"
`

// shellFunctions are defined on every page. retry hides the output of its attempts, which may be errors.
const shellFunctions = `retry() { until "$@" >/dev/null 2>&1; do sleep 0.05; done; }
`

var (
	failedRequest  = regexp.MustCompile(`curl-status=[45]|"error": ?true`)
	backgroundJob  = regexp.MustCompile(`(?m)(^|[^&])&\s*(#.*)?$`)
	clusterCommand = regexp.MustCompile(`session-manager cluster\b[^#\n]*`)
	pairCommand    = regexp.MustCompile(`session-manager pair 51\b`)
)

// shell runs an sh block.
func (f *fixture) shell(s step) {
	f.t.Helper()
	gate := strings.Split(strings.ReplaceAll(read(f.t, ".ci/run"), " FULL=1", ""), "\n")
	lines := slices.DeleteFunc(strings.SplitAfter(s.code, "\n"), func(line string) bool { // the gate runs these anyway
		command, _, _ := strings.Cut(line, "#")
		return strings.HasPrefix(command, "make ") && slices.Contains(gate, strings.TrimSpace(command))
	})
	s.code = strings.Join(lines, "")
	for _, command := range clusterCommand.FindAllString(s.code, -1) { // a cluster doesn't pass the environment to its nodes
		if !strings.Contains(command, "--emulator") && !strings.Contains(command, "--help") {
			f.t.Fatalf("line %d: %q would connect to the real WhatsApp; fence it as console", s.line, command)
		}
	}
	for {
		before, server, after := cutServer(s.code)
		if server == "" {
			break
		}
		f.run(step{line: s.line, code: before})
		f.serve(server)
		s.code = after
	}
	f.run(s)
}

// optionalProgram matches the programs that pages use, and that a machine may lack.
var optionalProgram = regexp.MustCompile(`(?m)(?:^|[\s(|])(curl|jq|ffmpeg|openssl) `)

// run runs commands to completion, and checks their output.
func (f *fixture) run(s step) {
	f.t.Helper()
	if strings.TrimSpace(s.code) == "" {
		return
	}
	for _, program := range optionalProgram.FindAllStringSubmatch(s.code, -1) {
		testbin.Require(f.t, program[1], program[1])
	}
	if pairCommand.MatchString(s.code) {
		paired, ctx := make(chan error, 1), f.ctx()
		go func() {
			_, err := cluster.Pair(ctx, f.api, f.phones, cliente, cluster.NumberOf(cliente))
			paired <- err
		}()
		defer func() { f.must(<-paired) }()
	}
	dir := f.t.TempDir()
	script := ". " + f.state + "\ncd \"$PWD\"\nset -a\nexec 2>" + dir + "/stderr\n" + f.ports.Replace(s.code) +
		"\n{ export -p; declare -f; } >" + f.state
	shell := process.New(process.Spec{
		Name: "shell", Path: "bash", Args: []string{"-ec", script}, Env: slices.Concat(f.env, f.emulated), Dir: f.dir,
		Log: filepath.Join(dir, "stdout"), Ready: func(context.Context, string) (bool, error) { return true, nil },
	})
	f.t.Cleanup(shell.Kill)
	f.must(shell.Start(f.ctx()))
	if backgroundJob.MatchString(s.code) {
		f.t.Cleanup(func() { _ = syscall.Kill(-shell.PID(), syscall.SIGKILL) }) // fails if the jobs have ended
	}

	ctx, cancel := context.WithTimeout(f.t.Context(), testwait.FileTimeout)
	defer cancel()
	code, err := shell.Wait(ctx)
	stderr, _ := os.ReadFile(filepath.Join(dir, "stderr")) // missing only if bash failed, and then the log says why
	output := shell.Log() + string(stderr)
	f.t.Logf("line %d:\n%s\n%s", s.line, strings.TrimSpace(s.code), output)
	if err != nil || code != 0 || failedRequest.MatchString(output) && !fieldPaths(s.response)[".error"] {
		f.t.Fatalf("the block at line %d failed (exit code %d, error %v). The server's log:\n%s", s.line, code, err, f.serverLog())
	}
	if s.response == "" {
		return
	}
	if first, _, _ := strings.Cut(s.response, "\n"); !json.Valid([]byte(s.response)) && !json.Valid([]byte(first)) {
		f.t.Errorf("the response to the block at line %d is not valid JSON", s.line)
	}
	if missing := missingFields(s.response, shell.Log()); len(missing) > 0 {
		f.t.Errorf("the real response to the block at line %d lacks the documented fields %q", s.line, missing)
	}
}
