package database

import "testing"

func TestCountSynchronous(t *testing.T) {
	standbys := []string{"node2", "Node3", "db-4"}
	for setting, want := range map[string][2]int{
		``:                       {0, 0},
		`*`:                      {1, 3},
		`node1`:                  {1, 0},
		`NODE2, node3`:           {1, 2},
		`ANY 1 (node2,node3)`:    {1, 2},
		`any 2(*)`:               {2, 3},
		`FIRST 2 ("db-4", gone)`: {2, 1},
		`2 (node2, "node3")`:     {2, 2},
		`"a, node2"`:             {1, 0},
	} {
		if required, named := countSynchronous(setting, standbys); [2]int{required, named} != want {
			t.Errorf("%s: got %d required and %d named, want %v", setting, required, named, want)
		}
	}
}
