package offline

import (
	"errors"
	"net"
	"os"
	"syscall"
	"testing"
)

func TestChildHasItsOwnLoopbackAndNothingElse(t *testing.T) {
	const parentAddress = "OFFLINE_TEST_PARENT"
	if Inside() {
		if err := Enter(); err != nil {
			t.Fatal(err)
		}
		// The connection is refused, and not unreachable, only if the child has a working loopback interface of its own.
		if _, err := net.Dial("tcp", os.Getenv(parentAddress)); !errors.Is(err, syscall.ECONNREFUSED) {
			t.Errorf("dialing the parent's listener: %v, want a refused connection", err)
		}
		return
	}

	Require(t)
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	child := Command(t.Context(), "-test.run", "^"+t.Name()+"$")
	child.Env = append(child.Env, parentAddress+"="+listener.Addr().String())
	if out, err := child.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}
