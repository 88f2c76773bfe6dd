// Package chaos shows that many nodes on one PostgreSQL keep the engine's guarantees while
// nodes are killed, paused and given wrong clocks, the server crashes, connections are
// cut and leases run out. It has only tests.
//
//	MOTCUA_TEST_FULL=1 go test ./engine/internal/test/chaos                              # one storm of half a minute
//	MOTCUA_NODES_TIME=1h … go test -timeout 2h -run TestNodesKeep …         # storm after storm
//	MOTCUA_NODES_SEED=17 … go test -run TestNodesKeep …                     # the storm of that seed again
//
// A storm creates a city whose districts request children of each other, lets three
// nodes serve it through a proxy each, and injects faults in a shuffled order. Then a
// fresh engine finishes what is due. The answers that callers got are compared with the
// logs, and the instants of entries with the server's clock.
//
// A seed repeats the faults and their timing, but not how the processes, the server and
// the network react.
package chaos

import (
	"fmt"
	"os"
	"testing"
)

// These environment variables pass settings from a storm to the nodes that it starts.
const (
	nodeURL   = "MOTCUA_NODES_URL"
	nodeSeed  = "MOTCUA_NODES_RANDOM"
	nodeLease = "MOTCUA_NODES_LEASE"
	nodeBlind = "MOTCUA_NODES_BLIND" // the node uses its own clock
)

// The test binary acts as a node when its environment names a database.
func TestMain(m *testing.M) {
	if os.Getenv(nodeURL) == "" {
		os.Exit(m.Run())
	}
	if err := serve(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}
