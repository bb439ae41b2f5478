package main

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/process"
	"session-manager/bench/testkit/testbin"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// unpack unpacks the layer of the node's image, made from the programs in a directory. It returns the command that runs the entry point
// as a container runtime would: in the image's file system, with /proc, as the image's user and with only the image's environment.
func unpack(t *testing.T, programs string) (entryPoint []string) {
	dockerfile, err := os.ReadFile("../../Dockerfile")
	must(t, err)
	stages, err := parse(string(dockerfile))
	must(t, err)
	image := stages[slices.IndexFunc(stages, func(s stage) bool { return s.program == "session-manager" })]
	layer, err := pack(image.files, programs, time.Now())
	must(t, err)
	root := t.TempDir()
	tar := exec.Command("tar", "-x", "--numeric-owner", "-C", root)
	tar.Stdin = bytes.NewReader(layer)
	must(t, tar.Run())
	must(t, os.Chmod(root, 0o755))
	must(t, os.Mkdir(filepath.Join(root, "proc"), 0o755))
	chroot, err := exec.LookPath("chroot")
	must(t, err)
	return slices.Concat(
		[]string{"unshare", "--mount", "sh", "-ec", `mount --rbind /proc "$0/proc"; exec env -i "$@"`, root}, image.config.Env,
		[]string{chroot, "--userspec", image.config.User, root}, image.config.Entrypoint)
}

// The image has no /tmp. SQLite needs temporary storage for the statements of large groups, and import needs it for its private copy.
func TestNodeWorksInTheImageWithItsDefaultStore(t *testing.T) {
	testbin.RequireRoot(t)
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	programs := t.TempDir()
	must(t, testbin.Build(programs))
	entryPoint := unpack(t, programs)
	c, err := cluster.Start(ctx, cluster.Options{BinDir: programs, Dir: t.TempDir(), Embedded: true, Emulator: true, FewPrekeys: true})
	must(t, err)
	defer c.Close()
	about, err := c.Emulator.About(ctx)
	must(t, err)
	node := process.New(process.Spec{
		Name: "node", Path: entryPoint[0], Log: filepath.Join(t.TempDir(), "log"),
		Args: slices.Concat(entryPoint[1:],
			[]string{"serve", "--listen", "127.0.0.1:0", "--whatsapp-endpoint", about.Endpoint, "--whatsapp-root-key", about.RootKey}),
		Ready: func(_ context.Context, out string) (bool, error) {
			return strings.Contains(out, "\nready listen="), nil
		},
	})
	defer node.Kill()
	must(t, node.Start(ctx))
	words, _ := process.ReadyLine(node.Log())
	client := cluster.NewClient("http://" + words["listen"])
	members := []string{cluster.NumberOf(51)}
	_, err = cluster.Pair(ctx, client, c.Emulator, 51, members[0])
	must(t, err)

	for i := range 599 {
		members = append(members, fmt.Sprintf("549112222%04d", i))
		_, err := c.Emulator.AddPhone(ctx, members[i+1], "")
		must(t, err)
	}
	group, err := c.Emulator.AddGroup(ctx, "hundred", members[:100])
	must(t, err)
	for _, text := range []string{"first", "second"} {
		if _, err := client.Send(ctx, 51, cluster.Message{To: group, Text: text}); err != nil {
			t.Fatalf("sending the %s text to a group of 100: %v\n%s", text, err, node.Tail())
		}
	}
	_, err = c.Emulator.AddGroup(ctx, "six hundred", members)
	must(t, err)
	id, err := c.Emulator.SendMessage(ctx, members[1], members[0], "after joining a group of 600")
	must(t, err)
	_, err = c.WaitAcknowledged(ctx, members[0], id, 0)
	must(t, err)
	if devices, err := c.Emulator.Devices(ctx); err != nil || len(devices) != 1 || devices[0].Logins != 1 {
		t.Errorf("the account lost its connection: %+v, %v\n%s", devices, err, node.Tail())
	}

	_, err = node.Terminate(ctx)
	must(t, err)
	list := exec.CommandContext(ctx, entryPoint[0], append(entryPoint[1:], "import", "--from", "sqlite:/data/store.db")...)
	if out, err := list.CombinedOutput(); err != nil || !strings.Contains(string(out), members[0]) {
		t.Errorf("import: %v, %s", err, out)
	}
}
