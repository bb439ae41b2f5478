// Package confine runs a program that parses untrusted files, such as ffmpeg, so that a file that exploits it gains nothing. Start at Run.
//
// Go can't run code between fork and exec, so Run starts the current executable again as a launcher. This package's init function
// recognizes the launcher by its name, restricts the process, and replaces it with the program. The node itself is never restricted, and
// makes none of the system calls that a service manager might forbid.
//
// The restrictions are independent of each other, and need no privileges or namespaces, so they work in containers and under systemd:
//
//   - Landlock lets the program read itself, the system's programs and libraries, and its input, and write its output. The
//     input and output are open files that need no names. On a kernel without Landlock, this restriction is missing; Check reports that.
//   - A seccomp filter denies sockets of every kind, new processes, and access to other processes. As the program is a single
//     process, its limits can't be multiplied, and killing it leaves nothing behind. A wrapper script must therefore use exec.
//   - Resource limits bound its memory, CPU time and output. It has a low priority, and is the first victim of the
//     out-of-memory killer.
//   - Its environment is empty. It is killed when its context ends, when it hangs, or when the node dies.
//
// On macOS, nothing can be confined, so Run and Check fail.
package confine
