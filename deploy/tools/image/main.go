// Command image builds a scratch stage of deploy/Dockerfile without a Docker daemon, and writes it as an archive for docker
// load, podman load or ctr image import. The output is reproducible:
//
//	image --programs DIR --arch arm64 --tag session-manager:1.0.0 FILE
//
// The name in the tag selects the stage whose entry point has that name. For the node, that is the minimal image, without ffmpeg.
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
	dockerfile := flags.String("dockerfile", "deploy/Dockerfile", "path of the Dockerfile")
	programs := flags.String("programs", "bin", "directory with the static binaries for --arch")
	arch := flags.String("arch", "amd64", "target architecture, as in GOARCH")
	tag := flags.String("tag", "session-manager:local", "name and version of the image")
	if err := flags.Parse(args); err != nil {
		return err
	}
	if flags.NArg() != 1 {
		return fmt.Errorf("expected exactly one output file")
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
	seconds, _ := strconv.ParseInt(os.Getenv("SOURCE_DATE_EPOCH"), 10, 64) // defaults to the Unix epoch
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

// build returns the stage as a single-layer image.
func (s stage) build(programs, arch string, created time.Time) (v1.Image, error) {
	files, err := pack(s.files, programs, created)
	if err != nil {
		return nil, err
	}
	layer, err := tarball.LayerFromOpener(func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(files)), nil },
		tarball.WithCompressionLevel(gzip.BestCompression), tarball.WithCompressedCaching)
	if err != nil {
		return nil, err
	}
	image, err := mutate.ConfigFile(empty.Image, &v1.ConfigFile{Architecture: arch, OS: "linux", Created: v1.Time{Time: created},
		Config: s.config,
		RootFS: v1.RootFS{Type: "layers"}})
	if err != nil {
		return nil, err
	}
	return mutate.Append(image, mutate.Addendum{Layer: layer,
		History: v1.History{Created: v1.Time{Time: created}, CreatedBy: "deploy/Dockerfile"}})
}
