package pgtest

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"sync"
	"testing"
)

// EnvCitus is the name of the environment variable that enables the tests which start their own Citus servers. Any
// non-empty value enables them. The Citus extension must be installed.
const EnvCitus = "MOTCUA_TEST_CITUS"

// EnvCitusDSN is the name of the environment variable that holds the URL of an existing database on a Citus coordinator
// with workers. Tests create and drop the schema "motcua" there, so the database must not already have that schema.
const EnvCitusDSN = "MOTCUA_TEST_CITUS_DSN"

// CitusDatabase returns a URL for connecting, as its owner, to a Citus database that has no schema "motcua" yet. If
// [EnvCitusDSN] is set, it uses that database, and drops the schema when the test ends. Otherwise it starts new servers
// with [OwnCitus].
func CitusDatabase(t testing.TB) string {
	t.Helper()
	skipIfShort(t)

	address := os.Getenv(EnvCitusDSN)
	if address == "" {
		return OwnCitus(t).Address("motcua")
	}

	// Make sure that the schema does not exist yet, by creating and dropping it. The cleanup below could otherwise drop
	// cases that were there before the test.
	if err := Exec(address, `create schema motcua; drop schema motcua`); err != nil {
		t.Fatalf("%s: %v", EnvCitusDSN, err)
	}
	t.Cleanup(func() {
		if err := Exec(address, `drop schema if exists motcua cascade`); err != nil {
			t.Error(err)
		}
	})
	return address
}

// Citus is a temporary Citus cluster for a test: a coordinator and its workers. Each server has the database motcua and
// the roles motcua, motcua_app and motcua_node, as an administrator would set them up.
type Citus struct {
	Coordinator *Cluster
	Workers     []*Cluster
}

// citusSettings are added to postgresql.conf on every Citus server. They load the extension and keep the cluster small.
// None of them weakens durability.
var citusSettings = []string{
	"shared_preload_libraries = citus",
	"wal_level = logical",
	"citus.shard_count = 8",
	"citus.node_conninfo = 'sslmode=disable'",
}

// OwnCitus starts a Citus coordinator and two workers for a single test, which is free to crash or stop them. The
// settings are extra lines for postgresql.conf. OwnCitus skips the test under -short, or if [EnvCitus] is not set.
func OwnCitus(t testing.TB, settings ...string) *Citus {
	t.Helper()
	c := OwnCitusServers(t, settings...)
	if err := c.Join(); err != nil {
		t.Fatal(err)
	}
	return c
}

// OwnCitusServers is like [OwnCitus], but leaves the three servers as independent, plain PostgreSQL servers. Call
// [Citus.Join] to turn them into a Citus cluster.
func OwnCitusServers(t testing.TB, settings ...string) *Citus {
	t.Helper()
	skipIfShort(t)
	// Citus is not part of an ordinary PostgreSQL installation, so these tests are opt-in.
	if os.Getenv(EnvCitus) == "" {
		t.Skipf("this test starts servers with Citus; install the extension and set %s=1", EnvCitus)
	}

	allSettings := slices.Concat(settings, citusSettings)
	servers := make([]*Cluster, 3)
	errs := make([]error, len(servers))
	var wg sync.WaitGroup
	for i := range servers {
		wg.Go(func() { servers[i], errs[i] = startCitusServer(t, allSettings) })
	}
	wg.Wait()

	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
	return &Citus{Coordinator: servers[0], Workers: servers[1:]}
}

// startCitusServer starts one PostgreSQL server with the roles and the database that it needs to join a Citus cluster.
// The server is removed when the test ends.
func startCitusServer(t testing.TB, settings []string) (*Cluster, error) {
	server, err := NewCluster(settings...)
	if server != nil { // NewCluster can return a server together with an error, and that server must be closed too
		t.Cleanup(func() { _ = server.Close() })
	}
	if err != nil {
		return nil, err
	}
	return server, setUpForCitus(server)
}

// Join turns the servers into a Citus cluster. It creates the extension on every server, and registers the workers with
// the coordinator.
func (c *Citus) Join() error {
	err := errors.Join(
		c.Exec(`create extension citus`),
		c.Exec(`select citus_set_coordinator_host('127.0.0.1', $1)`, c.Coordinator.port))
	for _, worker := range c.Workers {
		err = errors.Join(err,
			Exec(worker.Address("motcua"), `create extension citus`),
			c.Exec(`select citus_add_node('127.0.0.1', $1)`, worker.port))
	}
	return err
}

// setUpForCitus creates the roles and the database that a server needs before it joins a Citus cluster. It also makes
// the server log the commands that it sends to other servers for the role motcua_node, which [Citus.RemoteCommands]
// relies on.
func setUpForCitus(c *Cluster) error {
	return errors.Join(
		Exec(c.Address("postgres"), `create role motcua login; create role motcua_app login; grant motcua_app to motcua;
			create role motcua_node login in role motcua_app`),
		Exec(c.Address("postgres"), `create database motcua owner motcua`),
		Exec(c.Address("postgres"), `alter role motcua_node set citus.log_remote_commands = on;
			alter role motcua_node set log_min_messages = notice; alter role motcua_node set client_min_messages = warning`))
}

// Address returns the URL for connecting to the "motcua" database on the coordinator, as the given role.
func (c *Citus) Address(role string) string {
	return fmt.Sprintf("postgres://%s@%s/motcua?sslmode=disable", role, c.Coordinator.Host())
}

// Exec runs one statement on the coordinator, as the superuser.
func (c *Citus) Exec(statement string, args ...any) error {
	return Exec(c.Address("postgres"), statement, args...)
}

// Host returns the server's address in the form "host:port", which is how Citus identifies a worker.
func (c *Cluster) Host() string { return fmt.Sprintf("127.0.0.1:%d", c.port) }

// log returns the contents of the server's log file.
func (c *Cluster) log() (string, error) {
	log, err := os.ReadFile(filepath.Join(c.dir, "log"))
	return string(log), err
}

// RemoteCommands runs the given function, and returns the SQL commands that the Citus servers sent to each other in the
// meantime. A test can thus check what a call costs across the cluster.
//
// The code under test must log in as motcua_node, because the servers log these commands only for that role. The result
// has the first line of each command, grouped by the sending server and in the order of sending.
func (c *Citus) RemoteCommands(do func() error) ([]string, error) {
	servers := append([]*Cluster{c.Coordinator}, c.Workers...)
	sizesBefore := make([]int, len(servers))
	for i, server := range servers {
		log, err := server.log()
		if err != nil {
			return nil, err
		}
		sizesBefore[i] = len(log)
	}

	if err := do(); err != nil {
		return nil, err
	}

	// setUpForCitus has configured every server to log these commands.
	var commands []string
	for i, server := range servers {
		log, err := server.log()
		if err != nil {
			return nil, err
		}
		added := log[sizesBefore[i]:]
		for _, match := range remoteCommand.FindAllStringSubmatch(added, -1) {
			commands = append(commands, match[1])
		}
	}
	return commands, nil
}

var remoteCommand = regexp.MustCompile(`NOTICE: +issuing (.*)`)
