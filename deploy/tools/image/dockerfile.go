package main

import (
	"encoding/json"
	"fmt"
	"path"
	"strconv"
	"strings"

	v1 "github.com/google/go-containerregistry/pkg/v1"
)

// stage is one that begins with FROM scratch: what the image has, and how it is run.
type stage struct {
	program string // that the entry point names
	files   []file
	config  v1.Config
}

// file is what a COPY brings: a file of the build stage, or an empty directory of it.
type file struct {
	from, to string
	user     int // its group has the same number
}

// parse returns the stages of a Dockerfile that begin with FROM scratch. Of their instructions it knows those that deploy/Dockerfile
// has, and refuses others.
func parse(dockerfile string) (stages []stage, err error) {
	within := false
	for line := range strings.Lines(strings.ReplaceAll(dockerfile, "\\\n", " ")) {
		instruction, rest, _ := strings.Cut(strings.TrimSpace(line), " ")
		rest = strings.TrimSpace(rest)
		switch {
		case instruction == "FROM":
			if within = strings.HasPrefix(rest, "scratch"); within {
				stages = append(stages, stage{})
			}
		case within && instruction != "" && instruction[0] != '#':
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
		s.config.Labels, err = labels(rest)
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
		return fmt.Errorf("not known to deploy/tools/image")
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

// labels reads NAME="VALUE" NAME="VALUE"…
func labels(rest string) (map[string]string, error) {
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
				return fmt.Errorf("want one number for user and group")
			}
		} else if args[0] != "--from=build" {
			return fmt.Errorf("%s is not known to deploy/tools/image", args[0])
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
