// Package kubernetes tests the manifests in this directory. It is a separate module to keep Kubernetes out of the product's dependencies.
package kubernetes

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/json"
	"sigs.k8s.io/yaml"
)

// decode parses a manifest and rejects unknown fields.
func decode(manifest []byte) (any, error) {
	var kind metav1.TypeMeta
	if err := yaml.Unmarshal(manifest, &kind); err != nil {
		return nil, err
	}
	into, known := map[string]any{
		"apps/v1 StatefulSet": &appsv1.StatefulSet{}, "policy/v1 PodDisruptionBudget": &policyv1.PodDisruptionBudget{},
		"v1 Service": &corev1.Service{},
	}[kind.APIVersion+" "+kind.Kind]
	if !known {
		return nil, fmt.Errorf("unsupported kind %s %s", kind.APIVersion, kind.Kind)
	}
	text, err := yaml.YAMLToJSONStrict(manifest)
	if err != nil {
		return nil, err
	}
	strict, err := json.UnmarshalStrict(text, into)
	return into, errors.Join(append(strict, err)...)
}

// kustomization holds the fields that kustomization.yaml uses.
type kustomization struct {
	metav1.TypeMeta
	Resources []string
	Images    []struct{ Name, NewName, NewTag string }
	Labels    []struct {
		Pairs                              map[string]string
		IncludeSelectors, IncludeTemplates bool
	}
	ConfigMapGenerator []struct {
		Name string
		Envs []string
	}
	SecretGenerator []struct {
		Name  string
		Files []string
	}
}

// The manifests must contain only fields that Kubernetes knows, and their names and labels must match across files.
func TestManifests(t *testing.T) {
	var k kustomization
	must(t, yaml.UnmarshalStrict(read(t, "kustomization.yaml"), &k))
	var manifests [][]byte
	for _, name := range k.Resources {
		manifests = append(manifests, bytes.Split(read(t, name), []byte("\n---\n"))...)
	}
	services := make(map[string]*corev1.Service)
	var nodes *appsv1.StatefulSet
	var budget *policyv1.PodDisruptionBudget
	for _, manifest := range manifests {
		object, err := decode(manifest)
		if err != nil {
			t.Errorf("%v\n%s", err, manifest)
		}
		switch o := object.(type) {
		case *appsv1.StatefulSet:
			nodes = o
		case *policyv1.PodDisruptionBudget:
			budget = o
		case *corev1.Service:
			services[o.Name] = o
		}
	}
	if nodes == nil || budget == nil || len(services) != 2 {
		t.Fatal("a manifest is missing")
	}
	pod := nodes.Spec.Template
	selectors := []map[string]string{nodes.Spec.Selector.MatchLabels, budget.Spec.Selector.MatchLabels}
	for _, s := range services {
		selectors = append(selectors, s.Spec.Selector)
	}
	for _, selector := range selectors {
		for key, value := range selector {
			if pod.Labels[key] != value {
				t.Errorf("no pod has the label %s=%s", key, value)
			}
		}
	}
	if c := pod.Spec.Containers[0]; c.Image != k.Images[0].Name || c.EnvFrom[0].ConfigMapRef.Name != k.ConfigMapGenerator[0].Name {
		t.Error("the image or config map in kustomization.yaml does not match the pod template")
	}
	if name := pod.Spec.Volumes[0].Secret.SecretName; name != k.SecretGenerator[0].Name {
		t.Errorf("kustomization.yaml does not generate the secret %s", name)
	}
	if s := services[nodes.Spec.ServiceName]; s == nil || s.Spec.ClusterIP != corev1.ClusterIPNone {
		t.Errorf("%q is not a headless service", nodes.Spec.ServiceName)
	}
	if grace := *pod.Spec.TerminationGracePeriodSeconds; grace < 25+10 { // --drain-timeout plus the delay before a forced exit
		t.Errorf("the grace period is %d s, want at least 35", grace)
	}
}

// A misspelled field is an error, even if only its case is wrong.
func TestMisspelledFieldsAreRejected(t *testing.T) {
	text := string(read(t, "node.yaml"))
	for right, wrong := range map[string]string{"readinessProbe:": "readinesProbe:", "httpGet:": "httpget:", "  replicas:": "  replica:"} {
		if _, err := decode([]byte(strings.Replace(text, right, wrong, 1))); err == nil {
			t.Errorf("%s was accepted, want an error", wrong)
		}
	}
}

func read(t *testing.T, name string) []byte {
	t.Helper()
	text, err := os.ReadFile(name)
	must(t, err)
	return text
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
