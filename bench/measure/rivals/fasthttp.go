package rivals

import (
	"context"
	"os"
	"path/filepath"
)

// Response is the fixed response of Bare.
type Response struct {
	Headers [][2]string // names and values, apart from those that every server sets
	Body    []byte
}

// Bare runs a fasthttp server with a fixed response, as a lower bound for the cost of a request. program is the path of
// bench.
func Bare(ctx context.Context, program, dir string, resp Response) (*Rival, error) {
	body := filepath.Join(dir, "bare.body")
	if err := os.WriteFile(body, resp.Body, 0o644); err != nil {
		return nil, err
	}
	return start(ctx, "bare", dir, nil, func(address string) ([]string, error) {
		argv := []string{program, "rival", "answer", "--listen", address, "--body", body}
		for _, h := range resp.Headers {
			argv = append(argv, "--header", h[0]+"="+h[1])
		}
		return argv, nil
	})
}

// Naive runs a minimal fasthttp proxy, as one would write it on a first attempt.
func Naive(ctx context.Context, program, dir string, routes []Route) (*Rival, error) {
	return start(ctx, "naive", dir, nil, func(address string) ([]string, error) {
		argv := []string{program, "rival", "proxy", "--listen", address}
		for _, r := range routes {
			for _, c := range r.Clientes {
				argv = append(argv, "--route", c+"="+r.Address)
			}
		}
		return argv, nil
	})
}
