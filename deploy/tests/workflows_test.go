package tests_test

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"gopkg.in/yaml.v3"
)

type workflowJob struct {
	Container   any
	Needs       []string
	Permissions map[string]string
	Steps       []struct {
		Uses string
		With map[string]any
		Run  string
	}
}

func (j workflowJob) runs(command string) bool {
	for _, step := range j.Steps {
		if strings.Contains(step.Run, command) {
			return true
		}
	}
	return false
}

func readJobs(t *testing.T, file string) map[string]workflowJob {
	t.Helper()
	var workflow struct{ Jobs map[string]workflowJob }
	must(t, yaml.Unmarshal([]byte(read(t, file)), &workflow))
	return workflow.Jobs
}

func TestWorkflowsRunComposeOutsideOfContainers(t *testing.T) {
	found := false
	for name, job := range readJobs(t, "../../.github/workflows/nightly.yml") {
		usesDocker := job.runs("make compose-test") || job.runs("make test-all") && !job.runs("SKIP=compose-test")
		if usesDocker && job.Container != nil {
			t.Errorf("job %s would use the host's Docker daemon from a container", name)
		}
		found = found || usesDocker
	}
	if !found {
		t.Error("no job runs compose-test")
	}
}

func TestWorkflowsPublishTheImageAfterTheGate(t *testing.T) {
	job := readJobs(t, "../../.github/workflows/release.yml")["images"]
	if !job.runs("docker push") || job.Permissions["packages"] != "write" || !slices.Contains(job.Needs, "gate") {
		t.Errorf("got %+v, want a job that needs the gate and can push", job)
	}
}

// With go-version-file, setup-go installs exactly the minimum version that go.mod names, which lacks all later security fixes.
func TestWorkflowsUseTheLatestPatchReleaseOfGo(t *testing.T) {
	want := regexp.MustCompile(`(?m)^go (\d+\.\d+)`).FindStringSubmatch(read(t, "../../go.mod"))[1] + ".x"
	files, err := filepath.Glob("../../.github/workflows/*.yml")
	must(t, err)
	found := 0
	for _, file := range files {
		for name, job := range readJobs(t, file) {
			for _, step := range job.Steps {
				if !strings.HasPrefix(step.Uses, "actions/setup-go@") {
					continue
				}
				found++
				if step.With["go-version"] != want || step.With["check-latest"] != true {
					t.Errorf("%s, job %s: setup-go has %v, want go-version %s and check-latest", file, name, step.With, want)
				}
			}
		}
	}
	if found == 0 {
		t.Error("no workflow sets up Go")
	}
}
