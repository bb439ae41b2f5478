package readme_test

import (
	"bytes"
	"context"
	"fmt"
	"image"
	"image/jpeg"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"session-manager/bench/emulator/control"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/ports"
	"session-manager/bench/testkit/process"
	"session-manager/bench/testkit/samples"
	"session-manager/node/lib/testwait"
)

const (
	cliente = 51              // the account that the pages use
	ana     = "5491100000001" // the usual recipient of its messages
	ben     = "5491100000002"
	release = "session-manager_1.0.0_linux_amd64" // name of the release archive, and of the directory in it
)

// fixture is the machine of a reader who follows a page.
type fixture struct {
	t        *testing.T
	dir      string            // the reader's home and working directory
	state    string            // file with the variables and functions of the reader's shell
	env      []string          // environment of every command
	emulated []string          // more environment, which points a node at the test's emulator
	ports    *strings.Replacer // replaces the usual ports with free ones
	node     string            // URL of the node
	hook     string            // address of the reader's webhook endpoint
	api      *cluster.Client   // calls the node without a key
	phones   *control.Client
	server   *process.Process // the foreground process in the reader's other terminal, or nil
	stopSink func()           // frees the address of the webhook endpoint
}

func (f *fixture) must(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

func (f *fixture) ctx() context.Context {
	ctx, cancel := context.WithTimeout(f.t.Context(), testwait.Timeout)
	f.t.Cleanup(cancel)
	return ctx
}

func (f *fixture) freePort() string {
	port, err := ports.Reserve(ports.Loopback)
	f.must(err)
	f.t.Cleanup(port.Close)
	return fmt.Sprint(port.Number())
}

func newFixture(t *testing.T) *fixture {
	f := &fixture{t: t, dir: t.TempDir(), state: filepath.Join(t.TempDir(), "state")}
	programs := built.Dir(t)
	f.writeFiles(programs)

	nodePort, hookPort := f.freePort(), f.freePort()
	f.node, f.hook = "http://127.0.0.1:"+nodePort, "127.0.0.1:"+hookPort
	f.ports = strings.NewReplacer("3001", nodePort, "3002", f.freePort(), "8080", hookPort, ":4000", ":"+f.freePort(),
		"https://hub.example", "http://"+f.hook, "https://app.example.com", "http://"+f.hook, "https://app.example", "http://"+f.hook)
	f.api = cluster.NewClient(f.node)
	f.startSink()
	t.Cleanup(func() { f.stopSink() })

	emulator := f.start("emulator", nil, "ready listen=",
		filepath.Join(programs, "whatsapp-emulator"), "--listen", "127.0.0.1:0")
	words, _ := process.ReadyLine(emulator.Log())
	f.phones = control.Dial("http://" + words["listen"])
	t.Cleanup(f.phones.Close)
	for number, name := range map[string]string{ana: "Ana", ben: "Ben"} {
		_, err := f.phones.AddPhone(f.ctx(), number, name)
		f.must(err)
	}
	f.env = []string{
		"PORT=" + nodePort, "SESSION_MANAGER_URL=" + f.node, "EMULATOR=http://" + words["listen"],
		"HOME=" + f.dir, "CURL_HOME=" + f.dir, "PATH=" + programs + ":" + os.Getenv("PATH"),
		"MAKEFLAGS=GO=true VERSION=1.0.0", // the programs are already built
	}
	f.emulated = []string{
		"SESSION_MANAGER_WHATSAPP_ENDPOINT=ws://" + words["listen"] + "/ws/chat", "SESSION_MANAGER_WHATSAPP_ROOT_KEY=" + words["root_key"],
	}
	return f
}

// writeFiles fills the reader's directory with the parts of a clone that make needs, a release archive and sample files.
func (f *fixture) writeFiles(programs string) {
	clone, err := filepath.Abs(repoRoot)
	f.must(err)
	f.must(os.Symlink(programs, filepath.Join(f.dir, "bin")))
	f.must(os.Symlink(filepath.Join(clone, "Makefile"), filepath.Join(f.dir, "Makefile")))
	archive := exec.Command("tar", "czf", release+".tar.gz", "-C", f.fakeRelease(programs), release)
	archive.Dir = f.dir
	if out, err := archive.CombinedOutput(); err != nil {
		f.t.Fatalf("%v: %s", err, out)
	}
	var photo bytes.Buffer
	f.must(jpeg.Encode(&photo, image.NewGray(image.Rect(0, 0, 640, 480)), nil))
	for name, content := range map[string][]byte{
		"photo.jpg": photo.Bytes(), "video.mp4": samples.MP4(640, 480, 3000), "voice.ogg": samples.OggOpus(150, 312),
		"sticker.webp": samples.WebP(512, 512, false, 1000), "invoice.pdf": []byte("%PDF-1.4\n%%EOF\n"), ".curlrc": []byte(curlConfig),
	} {
		f.must(os.WriteFile(filepath.Join(f.dir, name), content, 0o600))
	}
	f.must(os.WriteFile(f.state, []byte(shellFunctions), 0o600))
}

// fakeRelease returns a directory with the contents of a release archive. The programs are symbolic links, because
// compressing them would take seconds.
func (f *fixture) fakeRelease(programs string) string {
	dir := f.t.TempDir()
	f.must(os.Mkdir(filepath.Join(dir, release), 0o700))
	for _, name := range []string{"session-manager", "whatsapp-emulator"} {
		f.must(os.Symlink(filepath.Join(programs, name), filepath.Join(dir, release, name)))
	}
	return dir
}

// start starts a program that runs until the test ends, and waits until its output contains ready.
func (f *fixture) start(name string, env []string, ready string, command ...string) *process.Process {
	f.t.Helper()
	p := process.New(process.Spec{
		Name: name, Path: command[0], Args: command[1:], Env: env, Dir: f.dir, Log: filepath.Join(f.t.TempDir(), name+".log"),
		Ready: func(_ context.Context, out string) (bool, error) { return strings.Contains(out, ready), nil },
	})
	f.t.Cleanup(p.Kill)
	f.must(p.Start(f.ctx()))
	return p
}

// startNode starts the node of a page that doesn't start its own, and links the account.
func (f *fixture) startNode(p page) {
	f.t.Helper()
	flags := p.flags
	if p.keys {
		f.run(step{code: `OPERATOR_KEY=$(session-manager keys make --file .keys --name operator --clientes '*,operator')
			KEY=$(session-manager keys make --file .keys --name backend --clientes '*')`})
		trusted := "127.0.0.1:" + f.freePort()
		f.api = cluster.NewClient("http://" + trusted)
		f.env = append(f.env, "TRUSTED_LISTEN="+trusted) // in the command, its digits might be replaced like a usual port
		flags = append(flags, "--api-keys-file", ".keys", "--trusted-listen", "$TRUSTED_LISTEN", "--webhook-allow-private")
	}
	f.serve("session-manager serve " + strings.Join(flags, " "))
	_, err := cluster.Pair(f.ctx(), f.api, f.phones, cliente, cluster.NumberOf(cliente))
	f.must(err)
	testwait.Eventually(f.t, "the stored state, which lags behind the session's", func() bool {
		stored, err := f.api.Account(f.ctx(), cliente)
		return err == nil && stored.State == "READY"
	})
}

// serve stops the previous server, as Ctrl-C would, and starts another.
func (f *fixture) serve(command string) {
	f.t.Helper()
	if f.server != nil {
		_, err := f.server.Terminate(f.ctx())
		f.must(err)
	}
	env, ready := slices.Concat(f.env, f.emulated), "ready listen="
	if strings.Contains(command, "session-manager cluster") {
		ready = "/calls\n"
	} else if strings.Contains(command, "--emulator") {
		command = strings.Replace(command, "ARGS=--emulator", `ARGS="--emulator"`, 1) // so that the added flag is part of ARGS
		env, command = f.env, strings.Replace(command, "--emulator", "--emulator --emulator-listen 127.0.0.1:4000", 1)
	}
	f.server = f.start("server", env, ready, "bash", "-c", "exec "+f.ports.Replace(command))
	if log := f.server.Log(); strings.Contains(command, "make run") || strings.HasSuffix(strings.TrimSpace(command), " serve") {
		if !strings.Contains(firstLogLine(log), " page="+f.node+"/ ") {
			f.t.Errorf("%s: the first log line lacks the URL of the console:\n%s", command, log)
		}
	}
}

func firstLogLine(log string) string { return regexp.MustCompile(`(?m)^time=.*`).FindString(log) }

func (f *fixture) serverLog() string {
	if f.server == nil {
		return ""
	}
	return f.server.Tail()
}
