package postgres

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"syscall"
	"time"

	"session-manager/bench/testkit/process"
)

const (
	stopTimeout = time.Minute // limit for a graceful shutdown
	killTimeout = time.Minute // limit for killed processes to exit, which usually takes milliseconds
)

// Stop shuts the server down in "fast" mode, which closes connections and keeps the data safe. A paused server is
// resumed first.
func (s *Server) Stop() {
	if !s.Running() {
		return
	}
	_ = s.Resume()
	_ = send(s.PID(), syscall.SIGINT) // if this fails, Kill follows
	ctx, cancel := context.WithTimeout(context.Background(), stopTimeout)
	defer cancel()
	if _, err := s.process.Wait(ctx); err != nil {
		s.Kill()
	}
}

// Kill kills all processes of the server, as a crash would. It waits until they have exited, because one that still
// holds the shared memory would make the next Run fail.
func (s *Server) Kill() {
	if !s.Running() {
		return
	}
	pids, _ := s.signal(syscall.SIGKILL)
	s.process.Kill()
	ctx, cancel := context.WithTimeout(context.Background(), killTimeout)
	defer cancel()
	_ = process.AwaitGone(ctx, pids...) // the next Run reports any survivor
}

// signal sends a signal to the server and all its backends, and returns their process IDs.
func (s *Server) signal(sig syscall.Signal) ([]int, error) {
	if !s.Running() {
		return nil, nil // the process ID may have been reused
	}
	server := s.PID()
	if err := send(server, syscall.SIGSTOP); err != nil { // so that it starts no more backends
		return nil, err
	}
	// Each backend has its own session, so a signal to the process group would miss it.
	var pids []int
	children, _ := os.ReadFile(fmt.Sprintf("/proc/%d/task/%d/children", server, server))
	for field := range strings.FieldsSeq(string(children)) {
		if pid, err := strconv.Atoi(field); err == nil {
			pids = append(pids, pid)
		}
	}
	pids = append(pids, server)
	for _, pid := range pids {
		if err := send(pid, sig); err != nil {
			return nil, err
		}
	}
	return pids, nil
}

// send signals a process, and ignores one that has exited.
func send(pid int, sig syscall.Signal) error {
	if err := syscall.Kill(pid, sig); err != nil && !errors.Is(err, syscall.ESRCH) {
		return err
	}
	return nil
}

// Pause suspends all processes of the server with SIGSTOP.
func (s *Server) Pause() error {
	pids, err := s.signal(syscall.SIGSTOP)
	if err != nil {
		return err
	}
	return process.AwaitStopped(pids...)
}

// Resume continues a paused server.
func (s *Server) Resume() error {
	_, err := s.signal(syscall.SIGCONT)
	return err
}
