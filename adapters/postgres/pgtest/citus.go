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

// EnvCitus names the environment variable that, if not empty, lets tests start servers with the
// extension Citus, which must be installed.
const EnvCitus = "MOTCUA_TEST_CITUS"

// EnvCitusDSN names the environment variable with the URL of a database on a coordinator that has
// workers. Tests create the schema motcua in it and drop it again, so it must not have one.
const EnvCitusDSN = "MOTCUA_TEST_CITUS_DSN"

// CitusDatabase returns the owner's URL of a database with Citus and without the schema motcua: the
// one in [EnvCitusDSN], or else that of [OwnCitus].
func CitusDatabase(t testing.TB) string {
	t.Helper()
	skipIfShort(t)

	address := os.Getenv(EnvCitusDSN)
	if address == "" {
		return OwnCitus(t).Address("motcua")
	}

	// This fails if the schema exists, so that the cleanup does not drop cases that were there before the test.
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

// Citus is a throw-away coordinator with its workers. It has the roles motcua, motcua_app and
// motcua_node, and the database motcua, as an administrator would set them up.
type Citus struct {
	Coordinator *Cluster
	Workers     []*Cluster
}

// citusSettings keep the servers small. None of them weakens durability.
var citusSettings = []string{
	"shared_preload_libraries = citus",
	"wal_level = logical",
	"citus.shard_count = 8",
	"citus.node_conninfo = 'sslmode=disable'",
}

// OwnCitus starts a coordinator and two workers for a single test, which may crash or stop them.
// It skips the test under -short, and unless [EnvCitus] is set.
func OwnCitus(t testing.TB, settings ...string) *Citus {
	t.Helper()
	c := OwnCitusServers(t, settings...)
	if err := c.Join(); err != nil {
		t.Fatal(err)
	}
	return c
}

// OwnCitusServers is [OwnCitus] without creating the extension. Until [Citus.Join], the coordinator has a plain
// database.
func OwnCitusServers(t testing.TB, settings ...string) *Citus {
	t.Helper()
	skipIfShort(t)
	// Citus is not part of an ordinary installation of PostgreSQL, so these tests have to be asked for.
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

// startCitusServer starts a server that is ready to join others, and that lasts until the test ends.
func startCitusServer(t testing.TB, settings []string) (*Cluster, error) {
	server, err := NewCluster(settings...)
	if server != nil { // a server that does not answer comes with an error, and must be closed too
		t.Cleanup(func() { _ = server.Close() })
	}
	if err != nil {
		return nil, err
	}
	return server, setUpForCitus(server)
}

// Join creates the extension on all servers, and adds the workers to the coordinator.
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

// setUpForCitus does what every server needs before it joins the others.
func setUpForCitus(c *Cluster) error {
	return errors.Join(
		Exec(c.Address("postgres"), `create role motcua login; create role motcua_app login; grant motcua_app to motcua;
			create role motcua_node login in role motcua_app`),
		Exec(c.Address("postgres"), `create database motcua owner motcua`),
		Exec(c.Address("postgres"), `alter role motcua_node set citus.log_remote_commands = on;
			alter role motcua_node set log_min_messages = notice; alter role motcua_node set client_min_messages = warning`))
}

// Address returns the URL of the database on the coordinator for a role.
func (c *Citus) Address(role string) string {
	return fmt.Sprintf("postgres://%s@%s/motcua?sslmode=disable", role, c.Coordinator.Host())
}

// Exec runs one statement on the coordinator, as the superuser.
func (c *Citus) Exec(statement string, args ...any) error {
	return Exec(c.Address("postgres"), statement, args...)
}

// Host returns the server's address and port, as Citus names a worker.
func (c *Cluster) Host() string { return fmt.Sprintf("127.0.0.1:%d", c.port) }

// log returns all that the server has logged.
func (c *Cluster) log() (string, error) {
	log, err := os.ReadFile(filepath.Join(c.dir, "log"))
	return string(log), err
}

// RemoteCommands returns the commands that any server sent to another on behalf of motcua_node while
// do ran, in order for each server. Their texts end at the first line break.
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

	// setUpForCitus has every server log the commands that it sends for motcua_node.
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
