package clients

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// checkGuide runs the examples for generated clients in router/docs/clients.md. Each must succeed at a node, and fail on a proxy's error.
func checkGuide(ctx context.Context, o Options, nodeURL, key string) error {
	page, err := os.ReadFile(filepath.Join(o.Dir, "../../../router/docs/clients.md"))
	if err != nil {
		return err
	}
	python, err := filepath.Abs(filepath.Join(o.Python, "bin", "python"))
	if err != nil {
		return err
	}

	urls := map[int]string{http.StatusOK: nodeURL}
	for _, status := range []int{http.StatusBadGateway, http.StatusServiceUnavailable, http.StatusGatewayTimeout} {
		proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(status)
			fmt.Fprint(w, "<html>")
		}))
		defer proxy.Close()
		urls[status] = proxy.URL
	}

	for _, example := range []struct{ fence, dir, program, flag string }{
		{"py", "python", python, "-B"}, {"ts", "typescript/dist", "node", "--input-type=module"},
	} {
		_, source, _ := strings.Cut(string(page), "```"+example.fence+"\n")
		source, _, _ = strings.Cut(source, "```")

		for status, url := range urls {
			command := exec.CommandContext(ctx, example.program, example.flag)
			command.Dir = filepath.Join(o.Dir, example.dir)
			command.Stdin = strings.NewReader(strings.NewReplacer("http://127.0.0.1:3001", url, "YOUR_API_KEY", key).Replace(source))
			if out, err := command.CombinedOutput(); (err == nil) != (status == http.StatusOK) {
				return fmt.Errorf("the guide's %s example, on status %d: %v\n%s", example.fence, status, err, out)
			}
		}
	}

	fmt.Fprintln(o.Out, "ok      the guide's examples send a text, and fail on a proxy's errors")
	return nil
}
