// Command whatsapp-emulator runs an emulator of WhatsApp's server and phones, with a referee that checks the clients. It serves the
// websocket at /ws/chat and the control API on the same port, and prints one line when it is ready:
//
//	ready listen=ADDR root_key=HEX
//
// It exits with code 0 on SIGTERM or SIGINT.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"os"
	"os/signal"
	"syscall"
	"time"

	"session-manager/bench/emulator"
	"session-manager/bench/emulator/control"
)

const usage = `Usage: whatsapp-emulator [flags]

Emulates WhatsApp's servers and phones, for development and tests. Phones and messages are kept in memory.
To run it together with a node, use 'session-manager serve --emulator'.

Flags:
`

func main() { os.Exit(run()) }

func run() int {
	flags := flag.NewFlagSet("whatsapp-emulator", flag.ContinueOnError)
	listen := flags.String("listen", "127.0.0.1:4000", "`address` to listen on; port 0 picks a free port")
	seed := flags.String("root-seed", "", "derive the root key from this `text` (default: a new key at each start)")
	level := flags.String("log-level", "warn", "minimum `level` to log to standard error: debug, info, warn or error")
	few := flags.Bool("few-prekeys", false,
		"link faster: new devices upload 50 one-time keys instead of 812, and get no initial sync from their phone")
	refresh := flags.Bool("refresh-codes", false,
		"reject each device's first scan and make it show a new QR code, as WhatsApp does")
	first := flags.Duration("qr-first", time.Minute, "how long the first QR code is valid")
	next := flags.Duration("qr-next", 20*time.Second, "how long each later QR code is valid")
	files := flags.String("media-dir", "",
		"`directory` for uploaded files, which are deleted on exit (default: the system's temporary directory)")
	flags.Usage = func() {
		fmt.Fprint(flags.Output(), usage)
		flags.PrintDefaults()
		fmt.Fprint(flags.Output(), "\nHTTP API, on the same port:\n\n", control.Calls)
	}
	if err := flags.Parse(os.Args[1:]); errors.Is(err, flag.ErrHelp) {
		return 0
	} else if err != nil {
		return 2
	}
	if *first <= 0 || *next <= 0 {
		fmt.Fprintln(os.Stderr, "whatsapp-emulator: --qr-first and --qr-next must be positive durations, such as 20s")
		return 2
	}
	var threshold slog.Level
	if err := threshold.UnmarshalText([]byte(*level)); err != nil {
		fmt.Fprintln(os.Stderr, "whatsapp-emulator: --log-level:", err)
		return 2
	}
	if flags.NArg() > 0 {
		fmt.Fprintln(os.Stderr, "whatsapp-emulator: unexpected argument:", flags.Arg(0))
		return 2
	}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	e, err := emulator.New(emulator.Options{
		Log:         slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: threshold})),
		RootKeySeed: []byte(*seed),
		FewPrekeys:  *few,
		QRFirst:     *first,
		QRNext:      *next,

		RefreshCodes: *refresh,
		MediaDir:     *files,
	})
	if err == nil {
		err = e.Start(*listen)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "whatsapp-emulator: --listen:", err)
		return 1
	}
	fmt.Printf("ready listen=%s root_key=%s\n", e.Addr(), e.About().RootKey)
	<-ctx.Done()
	if err := e.Close(); err != nil {
		fmt.Fprintln(os.Stderr, "whatsapp-emulator:", err)
		return 1
	}
	return 0
}
