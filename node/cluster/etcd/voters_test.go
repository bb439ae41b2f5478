package etcd

import (
	"slices"
	"testing"

	"session-manager/node/lib/testwait"
)

func TestVotersNeedNoPermissionAndExcludeLearners(t *testing.T) {
	e := authServer(t, t.TempDir())
	admin := patientClient(t, e.Endpoint()).remote
	if _, err := admin.MemberAddAsLearner(testContext(t), []string{"unix://learner:0"}); err != nil {
		t.Fatal(err)
	}
	enableAuth(t, admin)

	c := userClient(t, e.Endpoint(), "/test/", "secret", patientTiming())
	testwait.Eventually(t, "one healthy voter", func() bool {
		return slices.Equal(c.Voters(t.Context()), []Voter{{Name: "embedded", Healthy: true}})
	})
}
