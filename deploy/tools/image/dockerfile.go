package main

import (
	"encoding/json"
	"fmt"
	"path"
	"strconv"
	"strings"

	v1 "github.com/google/go-containerregistry/pkg/v1"
)

// stage is a Dockerfile stage that starts with FROM scratch.
type stage struct {
	program string // base name of the entry point
	files   []file
	config  v1.Config
}

// file is the result of a COPY instruction: a file or an empty directory from the build stage.
type file struct {
	from, to string
	user     int // UID and GID of the owner
}

// parse returns the scratch stages of a Dockerfile. It supports only the instructions that deploy/Dockerfile uses in
// those stages, and returns an error for any other.
func parse(dockerfile string) (stages []stage, err error) {
	inScratch := false
	for line := range strings.Lines(strings.ReplaceAll(dockerfile, "\\\n", " ")) {
		instruction, rest, _ := strings.Cut(strings.TrimSpace(line), " ")
		rest = strings.TrimSpace(rest)
		switch {
		case instruction == "FROM":
			if inScratch = strings.HasPrefix(rest, "scratch"); inScratch {
				stages = append(stages, stage{})
			}
		case inScratch && instruction != "" && instruction[0] != '#':
			if err := stages[len(stages)-1].add(instruction, rest); err != nil {
				return nil, fmt.Errorf("%s %s: %w", instruction, rest, err)
			}
		}
	}
	return stages, nil
}

func (s *stage) add(instruction, rest string) (err error) {
	switch instruction {
	case "LABEL":
		s.config.Labels, err = parseLabels(rest)
	case "COPY":
		err = s.copy(strings.Fields(rest))
	case "USER":
		s.config.User = rest
	case "VOLUME":
		s.config.Volumes = set(strings.Fields(rest), "")
	case "ENV":
		s.config.Env = append(s.config.Env, rest)
	case "EXPOSE":
		s.config.ExposedPorts = set(strings.Fields(rest), "/tcp")
	case "ENTRYPOINT":
		if err = json.Unmarshal([]byte(rest), &s.config.Entrypoint); err == nil {
			s.program = path.Base(s.config.Entrypoint[0])
		}
	case "CMD":
		err = json.Unmarshal([]byte(rest), &s.config.Cmd)
	default:
		return fmt.Errorf("unsupported instruction")
	}
	return err
}

func set(words []string, suffix string) map[string]struct{} {
	all := map[string]struct{}{}
	for _, word := range words {
		all[word+suffix] = struct{}{}
	}
	return all
}

// parseLabels parses a space-separated list of NAME="VALUE" pairs.
func parseLabels(rest string) (map[string]string, error) {
	all := map[string]string{}
	for rest != "" {
		name, value, _ := strings.Cut(rest, "=")
		quoted, err := strconv.QuotedPrefix(value)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		if all[name], err = strconv.Unquote(quoted); err != nil {
			return nil, err
		}
		rest = strings.TrimSpace(value[len(quoted):])
	}
	return all, nil
}

func (s *stage) copy(args []string) error {
	f := file{}
	for len(args) > 2 {
		if owner, ok := strings.CutPrefix(args[0], "--chown="); ok {
			user, group, _ := strings.Cut(owner, ":")
			var err error
			if f.user, err = strconv.Atoi(user); err != nil || user != group {
				return fmt.Errorf("--chown needs the same numeric ID for user and group")
			}
		} else if args[0] != "--from=build" {
			return fmt.Errorf("unsupported option %s", args[0])
		}
		args = args[1:]
	}
	f.from, f.to = args[0], args[1]
	if strings.HasSuffix(f.to, "/") {
		f.to += path.Base(f.from)
	}
	s.files = append(s.files, f)
	return nil
}
