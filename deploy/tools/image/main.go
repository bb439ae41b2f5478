// Command image writes an image that deploy/Dockerfile describes into an archive for docker load, podman load and ctr image import. It
// needs no daemon, and makes the same bytes of the same programs:
//
//	image --programs DIR --arch arm64 --tag session-manager:1.0.0 FILE
//
// The tag's name says which: that whose entry point has this name.
package main

import (
	"bytes"
	"compress/gzip"
	"flag"
	"fmt"
	"io"
	"os"
	"path"
	"strconv"
	"time"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
)

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "image:", err)
		os.Exit(1)
	}
}

func run(args []string) error {
	flags := flag.NewFlagSet("image", flag.ContinueOnError)
	dockerfile := flags.String("dockerfile", "deploy/Dockerfile", "what describes the images")
	programs := flags.String("programs", "bin", "directory of the programs, static and for --arch")
	arch := flags.String("arch", "amd64", "architecture, as Go names it")
	tag := flags.String("tag", "session-manager:local", "name and version of the image")
	if err := flags.Parse(args); err != nil {
		return err
	}
	if flags.NArg() != 1 {
		return fmt.Errorf("want one file to write")
	}
	reference, err := name.NewTag(*tag)
	if err != nil {
		return err
	}
	text, err := os.ReadFile(*dockerfile)
	if err != nil {
		return err
	}
	stages, err := parse(string(text))
	if err != nil {
		return err
	}
	seconds, _ := strconv.ParseInt(os.Getenv("SOURCE_DATE_EPOCH"), 10, 64) // else 1970
	program := path.Base(reference.Context().RepositoryStr())
	for _, s := range stages {
		if s.program == program {
			image, err := s.build(*programs, *arch, time.Unix(seconds, 0).UTC())
			if err != nil {
				return err
			}
			return tarball.WriteToFile(flags.Arg(0), reference, image)
		}
	}
	return fmt.Errorf("%s has no image that runs %s", *dockerfile, program)
}

// build makes the image of a stage, with one layer.
func (s stage) build(programs, arch string, at time.Time) (v1.Image, error) {
	files, err := pack(s.files, programs, at)
	if err != nil {
		return nil, err
	}
	layer, err := tarball.LayerFromOpener(func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(files)), nil },
		tarball.WithCompressionLevel(gzip.BestCompression), tarball.WithCompressedCaching)
	if err != nil {
		return nil, err
	}
	image, err := mutate.ConfigFile(empty.Image, &v1.ConfigFile{Architecture: arch, OS: "linux", Created: v1.Time{Time: at}, Config: s.config,
		RootFS: v1.RootFS{Type: "layers"}})
	if err != nil {
		return nil, err
	}
	return mutate.Append(image, mutate.Addendum{Layer: layer,
		History: v1.History{Created: v1.Time{Time: at}, CreatedBy: "deploy/Dockerfile"}})
}
