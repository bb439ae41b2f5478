package crash

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/exec"
	"os/signal"
	"runtime/debug"
	"syscall"
	"time"

	"session-manager/node/ownership"
)

// WatcherConfig is what the node sends to its watcher at startup.
type WatcherConfig struct {
	Report  string            `json:"report"` // path of the report file
	Process ownership.Process `json:"process"`
	Store   string            `json:"store"`
	// StorePasswordFile is the file with the store's password, if Store doesn't contain it.
	StorePasswordFile string `json:"store_password_file,omitempty"`
	LogFormat         string `json:"log_format,omitempty"` // for a parent, which doesn't parse the flags
}

const (
	// restartDelay is the pause before a watcher that exited early is restarted.
	restartDelay = 10 * time.Second
	// storeTimeout is how long the watcher keeps trying to reach the store.
	storeTimeout    = 30 * time.Second
	storeRetryDelay = 200 * time.Millisecond
	// exitTimeout is how long the node waits for its watcher to exit during a clean shutdown.
	exitTimeout = time.Second
)

// Watch keeps a watcher process running until ctx is done. The watcher runs command, receives c on standard input, and
// detects this process's exit by EOF. In a child of [RunChild], Watch only sends c to the parent.
func Watch(ctx context.Context, command []string, c WatcherConfig, log *slog.Logger) {
	if parentPipe != nil {
		if err := json.NewEncoder(parentPipe).Encode(c); err != nil {
			log.Warn("configuring the crash watcher failed", "err", err)
		}
		return
	}

	for ctx.Err() == nil {
		err := superviseWatcher(ctx, command, c)
		if ctx.Err() != nil {
			return
		}
		log.Warn("crash watcher exited; restarting it", "err", err)
		select {
		case <-ctx.Done():
		case <-time.After(restartDelay):
		}
	}
}

// waitScript waits for the node to exit, using a tenth of the memory that the Go watcher would. It starts the Go
// watcher only if there is a report.
const waitScript = `trap '' HUP INT PIPE TERM
IFS= read -r config
while read -r _; do :; done
[ -s "$1" ] || exit 0
shift
printf '%s\n' "$config" | "$@"`

// wrapInShell returns command wrapped in waitScript, or unchanged if there is no shell.
func wrapInShell(command []string, report string) []string {
	shell, err := exec.LookPath("sh")
	if err != nil {
		return command
	}
	return append([]string{shell, "-c", waitScript, "judge", report}, command...)
}

func superviseWatcher(ctx context.Context, command []string, c WatcherConfig) error {
	command = wrapInShell(command, c.Report)
	cmd := exec.Command(command[0], command[1:]...)
	cmd.Stderr = os.Stderr
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // survive a kill of the node's process group
	in, err := cmd.StdinPipe()
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	exited := make(chan error, 1)
	go func() { exited <- cmd.Wait() }()
	err = json.NewEncoder(in).Encode(c)
	select {
	case <-ctx.Done():
		_ = in.Close()
		select {
		case <-exited:
		case <-time.After(exitTimeout):
			_ = cmd.Process.Kill()
			<-exited
		}
		return ctx.Err()
	case waitErr := <-exited:
		if err == nil {
			err = waitErr
		}
		return fmt.Errorf("crash watcher: %w", err)
	}
}

// RunWatcher is the main function of the watcher process. It reads its configuration from in, waits for EOF, which
// means that the node has exited, and handles the report. open connects to the store.
func RunWatcher(in io.Reader, open func(WatcherConfig) (QuarantineStore, error), log *slog.Logger) error {
	signal.Ignore(syscall.SIGINT, syscall.SIGTERM, syscall.SIGHUP, syscall.SIGPIPE) // the watcher must outlive its parent
	var c WatcherConfig
	decoder := json.NewDecoder(in)
	if err := decoder.Decode(&c); err != nil {
		return fmt.Errorf("reading the watcher configuration: %w", err)
	}
	debug.FreeOSMemory() // stay small while waiting
	_, _ = io.Copy(io.Discard, in)
	return HandleExit(c, open, log)
}

// HandleExit handles the report, if any, of a node that has exited. It retries while the store is unavailable, for up to 30 seconds.
func HandleExit(c WatcherConfig, open func(WatcherConfig) (QuarantineStore, error), log *slog.Logger) error {
	// The node is gone, so nothing else would end a watcher that blocks on standard error. Go exits with the same code after a crash.
	defer time.AfterFunc(storeTimeout+exitTimeout, func() { os.Exit(2) }).Stop()
	ctx, cancel := context.WithTimeout(context.Background(), storeTimeout)
	defer cancel()
	if report, _, err := readReport(c.Report); err != nil || report == "" {
		return err
	}
	for {
		err := func() error {
			store, err := open(c)
			if err != nil {
				return err
			}
			if closer, ok := store.(io.Closer); ok {
				defer closer.Close()
			}
			return HandleReport(ctx, c.Report, c.Process, store, log)
		}()
		if err == nil {
			return nil
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("%w; the node retries at its next start", err)
		case <-time.After(storeRetryDelay):
		}
	}
}
